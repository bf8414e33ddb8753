import { expect, test } from 'vitest'
import { connectAtSite, cutLink } from '../../../test/edge-harness.ts'
import { eventually } from '../../../test/harness.ts'
import { sharedFacility } from '../../../test/shared-facility.ts'
import { terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()

test('reactions work at the core and during an outage, and are neither unread nor lost', async () => {
  const core = shared.node
  const people = [await core.newPerson(), await core.newPerson()]
  const [annaName, benName] = people.map(({ name }) => name)
  const channel = await core.newChannel(people)
  const edge = await shared.edge()
  const [anna, ben] = [
    await terminal(core, annaName, '--no-device'),
    await terminal(edge.node, benName, '--no-device'),
  ]
  const reactions = async (run) =>
    (await run('reactions', channel, '1', '--json')).split('\n').filter(Boolean).map(JSON.parse)
  await anna('send', channel, 'the pump is running')
  expect(await anna('reactions', channel, '1')).toBe('This message has no reactions.\n')
  await anna('react', channel, '1', '👍')
  await ben('react', channel, '1', ':thumbsup:')
  expect(await ben('reactions', channel, '1')).toBe(`👍  2  ${annaName}, ${benName}\n`)
  await expect(anna('react', channel, '1', 'yes please')).rejects.toThrow('Use one emoji')
  await expect(anna('react', channel, '2', '👍')).rejects.toThrow('There is no message 2')
  await expect(anna('reactions', channel, '9')).rejects.toThrow('There is no message 9')

  const oldClient = await connectAtSite(edge, people[1])
  await cutLink(edge)
  expect(await ben('react', channel, '1', '👀')).toContain('Queued at this site')
  await ben('react', channel, '1', '👍', '--remove')
  await expect(ben('react', channel, '9', '👍')).rejects.toThrow('There is no message 9')
  const expected = [
    { emoji: '👍', count: 1, people: [annaName] },
    { emoji: '👀', count: 1, people: [benName] },
  ]
  expect(await reactions(ben)).toEqual(expected)
  expect(await ben('tail', channel, '--no-follow')).toContain('(queued)  reacted with 👀 to message 1')

  edge.line.repair()
  await oldClient.next('entry', ({ seq }) => seq === 5)
  expect(oldClient.all('pending')).toEqual([])
  expect(oldClient.all('entry').map(({ kind }) => kind)).toEqual(['notice', 'notice'])
  expect(await reactions(anna)).toEqual(expected)
  expect(await reactions(ben)).toEqual(expected)
  const [{ channels }] = (await core.connect(people[0])).all('ready')
  expect(channels).toMatchObject([{ head: 5, unread: 0 }])
  const search = async (text) => await people[0].api.messages.search.query({ text })
  await eventually('the index is current', async () => (await search('pump')).lag === 0)
  expect([(await search('pump')).hits.length, (await search('reacted')).hits.length]).toEqual([1, 0])
})
