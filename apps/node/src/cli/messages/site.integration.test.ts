import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { runCommand } from '../../../test/command.ts'
import { cutLink } from '../../../test/edge-harness.ts'
import { eventually, testPassword } from '../../../test/harness.ts'
import { changeSettings, sharedFacility } from '../../../test/shared-facility.ts'
import { terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()

test('regression: at a site that is cut off a command ends as soon as the node there has the change', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const run = await terminal(edge.node, anna.name, '--no-device')
  const [first, second] = [await run('send', channel, 'one'), await run('send', channel, 'two')]
  await expect(run('send', 'elsewhere', 'one')).rejects.toThrow('only the channels in its invitation')
  await cutLink(edge)
  const waits = 'Queued at this site. It will be sent as soon as the link allows.\n'
  expect(await run('edit', channel, first.trim(), 'one, changed')).toBe(waits)
  expect(JSON.parse(await run('delete', channel, second.trim(), '--json'))).toMatchObject({ pending: true })
  const { code, out: chat } = await runCommand(['chat', channel, '--lines', '0', '--json'], {
    input: 'three\n',
    env: { XDG_CONFIG_HOME: run.configHome },
  })
  expect(code).toBe(0)
  expect(
    chat
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toContainEqual(expect.objectContaining({ body: 'three', fromName: anna.name }))
  // Who comes now sees what waits, behind what is stored.
  const tail = await run('tail', channel, '--no-follow', '--json')
  const shown = tail
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(shown.map(({ body, kind, pending }) => [kind, body, pending])).toEqual([
    ['text', 'one', undefined],
    ['text', 'two', undefined],
    ['edit', 'one, changed', true],
    ['delete', '', true],
    ['text', 'three', true],
  ])
  expect(JSON.parse(await run('search', 'three', '--json'))).toMatchObject({ body: 'three', seq: 0 })
  edge.line.repair()
  const atCore = await core.connect(anna)
  await eventually('home has all of it', async () => {
    const { entries } = await atCore.history(channel)
    const bodies = entries.filter(({ kind }) => kind === 'text').map(({ body }) => body)
    return bodies.join() === 'one, changed,,three'
  })
})

test('regression: who signs in while the site is cut off learns until when, and keeps the session of before', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const run = await terminal(edge.node, anna.name)
  await run('send', channel, 'before')
  const operator = await edge.node.signIn((await core.newPerson({ role: 'operator' })).name)
  const client = await edge.node.connect(operator)
  await cutLink(edge)
  const { expiresAt, isOfSite } = JSON.parse(
    await run('login', '--json', '--password-file', join(run.configHome, 'password')),
  )
  expect(isOfSite).toBe(true)
  expect(expiresAt).toBeLessThanOrEqual(Date.now() + limits.siteSignInMs)
  expect(await operator.api.overview.status.query()).toMatchObject({
    nodeName: 'pier',
    home: { isConnected: false },
  })
  expect(await operator.api.devices.mine.query()).toEqual([])
  edge.line.repair()
  await client.next('notice', ({ code, level }) => code === 'home' && level === 'info')
  expect(await run('send', channel, 'after')).toBe('2\n')
})

test('regression: after a cable is pulled commands do not wait until the line counts as cut', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  // Nothing but this has told the site of her session.
  const run = await terminal(edge.node, anna.name, '--no-device')
  const logLength = edge.node.log.length
  edge.line.pull()
  const { at, pending } = JSON.parse(await run('send', channel, 'one', '--json'))
  expect(pending).toBe(true)
  await run('send', channel, 'two')
  expect(await run('tail', channel, '--no-follow')).toMatch(
    new RegExp(`${anna.name} \\(queued \\S+\\) +one\n.*two`),
  )
  expect(edge.node.log.slice(logLength)).not.toContain('the link to the core is down')
  edge.line.cut()
  edge.line.repair()
  const atCore = await core.connect(anna)
  await eventually('home has both', async () => (await atCore.history(channel)).head === 2)
  expect((await atCore.history(channel)).entries).toMatchObject([
    { body: 'one', writtenAt: at },
    { body: 'two' },
  ])
})

test('regression: the command signs what it sends in a session of the site, which a new password at home makes worthless', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const edge = await shared.edge()
  const [annas, bens] = [await terminal(edge.node, anna.name), await terminal(edge.node, ben.name)]
  for (const run of [annas, bens]) {
    await run('send', channel, 'before')
    await run('logout')
  }
  const client = await edge.node.connect(core.owner)
  await cutLink(edge)
  await core.owner.api.people.setPassword.mutate({ id: ben.id, password: `another ${testPassword}` })
  for (const [name, run] of Object.entries({ anna: annas, ben: bens })) {
    await run.login()
    await run('send', channel, `of ${name}`)
    await run('logout')
  }
  edge.line.repair()
  await client.next('entry', ({ body }) => body === 'of anna')
  await client.next('pending', ({ body, refused }) => body === 'of ben' && refused === true)
})

test('a file is sent and opened during an outage, and a repeated send uploads nothing', async () => {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  const run = await terminal(edge.node, anna.name, '--no-device')
  const send = async (id: string) => {
    const file = join(run.configHome, `${id}.txt`)
    writeFileSync(file, id)
    return JSON.parse(await run('send', channel, '--file', file, '--id', id, '--json'))
  }
  const storedFiles = async () => (await core.owner.api.storedFiles.usage.query()).files
  const before = await storedFiles()
  const stored = await send('first')
  expect(await send('first')).toEqual({ ...stored, duplicate: true })
  expect(await storedFiles()).toBe(before + 1)

  await cutLink(edge)
  expect(await send('first')).toEqual({ ...stored, duplicate: true })
  expect(await send('second')).toMatchObject({ pending: true })
  expect(await run('files', 'list', channel)).toContain('first.txt')
  const tail = await run('tail', channel, '--no-follow')
  const [, id = ''] = /\(queued second\).*\n.*file (\S+).*second\.txt/.exec(tail) ?? []
  expect(await run('files', 'get', id, '--out', '-')).toBe('second')
  edge.line.repair()
  await eventually('the core has the file', async () =>
    (await run('files', 'list', channel).catch(() => '')).includes('second.txt'),
  )
})
