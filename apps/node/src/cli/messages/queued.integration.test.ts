import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { bodiesAt, connectAtSite, courierWith, cutLink } from '../../../test/edge-harness.ts'
import { eventually } from '../../../test/harness.ts'
import { changeSettings, sharedFacility } from '../../../test/shared-facility.ts'
import { tempFolder, terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()

test('queued messages are answered, edited, pinned and withdrawn during an outage', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [annaAtCore, benAtCore, cyAtCore] = [
    await core.newPerson(),
    await core.newPerson(),
    await core.newPerson(),
  ]
  const people = [annaAtCore, benAtCore, cyAtCore]
  const [channel, news] = [await core.newChannel(people), await core.newChannel(people, 'announcement')]
  await core.owner.api.messages.post.mutate({ channel: news, text: 'Storm warning' })
  const edge = await shared.edge()
  const [anna, ben] = [await terminal(edge.node, annaAtCore.name), await terminal(edge.node, benAtCore.name)]
  const cy = await edge.node.signIn(cyAtCore.name)
  await edge.node.connect(cy)
  await anna('send', channel, 'stored')
  await anna('send', channel, 'pinned before')
  await anna('pin', channel, '2')
  const remote = await core.connect(cyAtCore)
  await cutLink(edge)
  // A session opened during the outage signs its writes.
  await anna.login()

  await expect(ben('edit', channel, '1', 'mine')).rejects.toThrow(/own messages|author/)
  await expect(ben('pin', news, '1')).rejects.toThrow(/pin|post/)
  await expect(ben('pin', channel, '9')).rejects.toThrow('There is no message 9')
  await expect(ben('send', channel, 'hi', '--reply', 'typo')).rejects.toThrow('ID of a queued message')
  await anna('send', channel, 'valve 3', '--id', 'valve')
  await expect(ben('edit', channel, 'valve', 'mine')).rejects.toThrow(/own messages|author/)
  await anna('edit', channel, 'valve', 'valve 4')
  await ben('send', channel, 'on my way', '--reply', 'valve')
  expect(await anna('pin', channel, 'valve')).toContain('Queued at this site')
  await ben('pin', channel, '2', '--remove')
  await cy.api.messages.pin.mutate({ channel, seq: 1, pinned: true })
  expect(await ben('pins', channel)).toMatch(/^.*stored \(pin queued\)\n.*valve 4 \(pin queued\)\n$/)

  await anna('send', channel, 'secret', '--id', 'oops')
  await anna('edit', channel, 'oops', 'secret, edited')
  await anna('delete', channel, 'oops')
  // The message leaves the outbox just after its deletion is confirmed.
  await expect.poll(() => ben('tail', channel, '--no-follow')).not.toContain('secret')
  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  await expect(anna('send', channel, 'secret', '--id', 'oops')).rejects.toThrow('withdrawn')
  const tail = await ben('tail', channel, '--no-follow')
  expect(tail).toContain(`${annaAtCore.name} (queued valve)  valve 3`)
  expect(tail).toContain('(reply to valve) on my way')
  expect(tail).not.toContain('secret')

  edge.line.repair()
  await remote.next('entry', ({ kind }) => kind === 'delete')
  const resent = await annaAtCore.api.messages.post.mutate({ channel, id: 'oops', text: 'secret' })
  expect(resent).toMatchObject({ seq: 6, duplicate: true })
  expect(remote.all('entry').map(({ kind, body, target }) => [kind, body, target])).toEqual([
    ['text', 'valve 3', undefined],
    ['edit', 'valve 4', 3],
    ['text', 'on my way', 3],
    ['text', '', undefined],
    ['delete', '', 6],
  ])
  await eventually('the pins are stored', async () =>
    /^ +1 .*stored\n +3 .*valve 4 \(written .*\)\n$/.test(await ben('pins', channel)),
  )
  expect(await annaAtCore.api.messages.setAside.query()).toEqual([])
})

test('a withdrawn message that a courier has already taken ends as an ordinary deletion', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const person = await core.newPerson()
  const channel = await core.newChannel([person])
  const edge = await shared.edge()
  const anna = await terminal(edge.node, person.name)
  await anna('send', channel, 'before')
  const site = await connectAtSite(edge, person)
  await cutLink(edge)
  await anna('send', channel, 'too late', '--id', 'late')
  const courier = courierWith(join(tempFolder(), 'courier'))
  await courier('export', edge.node)
  await anna('delete', channel, 'late')
  await courier('import', core)
  expect(await bodiesAt(core, person, channel)).toEqual(['1 before', '2 too late'])
  edge.line.repair()
  await site.next('entry', ({ kind }) => kind === 'delete')
  expect(await bodiesAt(core, person, channel)).toEqual(['1 before', '2 '])
})

test('repeating a queued message with a file uploads nothing, and the message is delivered', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const person = await core.newPerson()
  const channel = await core.newChannel([person])
  const edge = await shared.edge()
  const anna = await terminal(edge.node, person.name)
  const site = await connectAtSite(edge, person)
  await cutLink(edge)
  await anna('logout')
  await anna.login()
  const file = join(tempFolder(), 'leak.txt')
  writeFileSync(file, 'x'.repeat(1024 ** 2))
  const cachedFiles = () => globSync(join(edge.node.dataDir, 'file-cache/files/*')).length
  const before = cachedFiles()
  for (let i = 0; i < 2; i++) await anna('send', channel, 'the leak', '--file', file, '--id', 'leak')
  expect(cachedFiles()).toBe(before + 1)
  edge.line.repair()
  expect(await site.next('entry')).toMatchObject({ body: 'the leak', files: [{ name: 'leak.txt' }] })

  await anna.login()
  await anna('send', channel, 'Fire', '--file', file, '--priority', 'urgent')
  expect(await site.next('entry')).toMatchObject({ seq: 2, body: 'Fire\n\n1 file follows: leak.txt' })
  expect(await site.next('entry')).toMatchObject({ target: 2, files: [{ name: 'leak.txt' }] })
})
