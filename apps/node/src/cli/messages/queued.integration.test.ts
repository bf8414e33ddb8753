import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { bodiesAt, courierWith, startEdge } from '../../../test/edge-harness.ts'
import { eventually, startNode } from '../../../test/harness.ts'
import { tempFolder, terminal } from '../../../test/terminal.ts'

test('queued messages are answered, edited, pinned and withdrawn during an outage', async () => {
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const people = await Promise.all(['anna', 'ben', 'cy'].map((name) => core.newPerson({ name })))
  const [annaAtCore, , cyAtCore] = people
  if (!annaAtCore || !cyAtCore) throw new Error('the people were not created')
  const channel = await core.newChannel(people)
  const members = people.map(({ id }) => id)
  const news = await core.owner.api.channels.create.mutate({ name: 'news', kind: 'announcement', members })
  await core.owner.api.messages.post.mutate({ channel: news.id, text: 'Storm warning' })
  await using edge = await startEdge(core)
  const [anna, ben] = [await terminal(edge.node, 'anna'), await terminal(edge.node, 'ben')]
  const cy = await edge.node.signIn('cy')
  const site = await edge.node.connect(cy)
  await anna('send', channel, 'stored')
  await anna('send', channel, 'pinned before')
  await anna('pin', channel, '2')
  const remote = await core.connect(cyAtCore)
  edge.line.cut()
  await site.next('notice', ({ code }) => code === 'home')
  // A session opened during the outage signs its writes.
  await anna.login()

  await expect(ben('edit', channel, '1', 'mine')).rejects.toThrow(/own messages|author/)
  await expect(ben('pin', 'news', '1')).rejects.toThrow(/pin|post/)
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
  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  await expect(anna('send', channel, 'secret', '--id', 'oops')).rejects.toThrow('withdrawn')
  const tail = await ben('tail', channel, '--no-follow')
  expect(tail).toContain('anna (queued valve)  valve 3')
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
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const person = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([person])
  await using edge = await startEdge(core)
  const anna = await terminal(edge.node, 'anna')
  await anna('send', channel, 'before')
  const site = await edge.node.connect(await edge.node.signIn('anna'))
  edge.line.cut()
  await site.next('notice', ({ code }) => code === 'home')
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
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const person = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([person])
  await using edge = await startEdge(core)
  const anna = await terminal(edge.node, 'anna')
  const site = await edge.node.connect(await edge.node.signIn('anna'))
  edge.line.cut()
  await site.next('notice', ({ code }) => code === 'home')
  await anna('logout')
  await anna.login()
  const file = join(tempFolder(), 'leak.txt')
  writeFileSync(file, 'x'.repeat(1024 ** 2))
  for (let i = 0; i < 2; i++) await anna('send', channel, 'the leak', '--file', file, '--id', 'leak')
  expect(readdirSync(join(edge.node.dataDir, 'file-cache', 'files'))).toHaveLength(1)
  edge.line.repair()
  expect(await site.next('entry')).toMatchObject({ body: 'the leak', files: [{ name: 'leak.txt' }] })

  await anna.login()
  await anna('send', channel, 'Fire', '--file', file, '--priority', 'urgent')
  expect(await site.next('entry')).toMatchObject({ seq: 2, body: 'Fire\n\n1 file follows: leak.txt' })
  expect(await site.next('entry')).toMatchObject({ target: 2, files: [{ name: 'leak.txt' }] })
})
