import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { limits } from '@holdfast/api/contract/limits'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../../test/command.ts'
import { startEdge } from '../../../test/edge-harness.ts'
import { eventually, startNode, testPassword } from '../../../test/harness.ts'

/** Somebody's terminal, with a folder for files and logins. */
function terminal() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-site-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o600 })
    return join(folder, name)
  }
  const run = async (args: string[], input = '') => {
    const { code, out, err } = await runCommand(args, { input, env: { XDG_CONFIG_HOME: folder } })
    expect(code, `${args.join(' ')}: ${err}${out}`).toBe(0)
    return out
  }
  return { file, run }
}

test('regression: at a site that is cut off a command ends as soon as the node there has the change', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const { file, run } = terminal()
  const who = ['--user', 'anna', '--password-file', file('password', testPassword), '--no-device']
  await run(['login', '--url', edge.node.url, '--ca', file('ca.pem', edge.node.ca), ...who])
  const [first, second] = [await run(['send', channel, 'one']), await run(['send', channel, 'two'])]
  await expect(run(['send', 'elsewhere', 'one'])).rejects.toThrow('only the channels in its invitation')
  const client = await edge.node.connect(await edge.node.signIn('anna'))
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  const waits = 'Queued at this site. It will be sent as soon as the link allows.\n'
  expect(await run(['edit', channel, first.trim(), 'one, changed'])).toBe(waits)
  expect(JSON.parse(await run(['delete', channel, second.trim(), '--json']))).toMatchObject({ pending: true })
  const chat = await run(['chat', channel, '--lines', '0', '--json'], 'three\n')
  expect(
    chat
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toContainEqual(expect.objectContaining({ body: 'three', fromName: 'anna' }))
  // Who comes now sees what waits, behind what is stored.
  const tail = await run(['tail', channel, '--no-follow', '--json'])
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
  expect(JSON.parse(await run(['search', 'three', '--json']))).toMatchObject({ body: 'three', seq: 0 })
  edge.line.repair()
  const atHome = await home.connect(anna)
  await eventually('home has all of it', async () => {
    const { entries } = await atHome.history(channel)
    const bodies = entries.filter(({ kind }) => kind === 'text').map(({ body }) => body)
    return bodies.join() === 'one, changed,,three'
  })
  await home.owner.api.edges.remove.mutate({ id: edge.id })
  await client.next('notice', ({ code }) => code === 'quorum')
  await expect(run(['send', channel, 'four'])).rejects.toThrow(
    'The core no longer accepts messages from this site',
  )
})

test('regression: who signs in while the site is cut off learns until when, and keeps the session of before', async () => {
  await using home = await startNode({ policy: { deviceApproval: 'auto' } })
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const { file, run } = terminal()
  const password = ['--password-file', file('password', testPassword)]
  await run([
    'login',
    '--url',
    edge.node.url,
    '--ca',
    file('ca.pem', edge.node.ca),
    '--user',
    'anna',
    ...password,
  ])
  await run(['send', channel, 'before'])
  const owner = await edge.node.signIn(home.owner.name)
  const client = await edge.node.connect(owner)
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  const { expiresAt, isOfSite } = JSON.parse(await run(['login', '--json', ...password]))
  expect(isOfSite).toBe(true)
  expect(expiresAt).toBeLessThanOrEqual(Date.now() + limits.siteSignInMs)
  expect(await owner.api.overview.status.query()).toMatchObject({
    nodeName: 'pier',
    home: { isConnected: false },
  })
  expect(await owner.api.devices.mine.query()).toEqual([])
  edge.line.repair()
  await client.next('notice', ({ code, level }) => code === 'home' && level === 'info')
  expect(await run(['send', channel, 'after'])).toBe('2\n')
})

test('regression: after a cable is pulled commands do not wait until the line counts as cut', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using edge = await startEdge(home)
  const { file, run } = terminal()
  const who = ['--user', 'anna', '--password-file', file('password', testPassword), '--no-device']
  // Nothing but this has told the site of her session.
  await run(['login', '--url', edge.node.url, '--ca', file('ca.pem', edge.node.ca), ...who])
  edge.line.pull()
  const { at, pending } = JSON.parse(await run(['send', channel, 'one', '--json']))
  expect(pending).toBe(true)
  await run(['send', channel, 'two'])
  expect(await run(['tail', channel, '--no-follow'])).toMatch(/anna \(queued \S+\) +one\n.*two/)
  expect(edge.node.log).not.toContain('the link to the core is down')
  edge.line.cut()
  edge.line.repair()
  const atHome = await home.connect(anna)
  await eventually('home has both', async () => (await atHome.history(channel)).head === 2)
  expect((await atHome.history(channel)).entries).toMatchObject([
    { body: 'one', writtenAt: at },
    { body: 'two' },
  ])
})

test('regression: the command signs what it sends in a session of the site, which a new password at home makes worthless', async () => {
  await using home = await startNode({ policy: { deviceApproval: 'auto' } })
  const [anna, ben] = [await home.newPerson({ name: 'anna' }), await home.newPerson({ name: 'ben' })]
  const channel = await home.newChannel([anna, ben])
  await using edge = await startEdge(home)
  const { file, run } = terminal()
  const where = ['--url', edge.node.url, '--ca', file('ca.pem', edge.node.ca)]
  const write = async (name: string, text: string) => {
    await run([
      'login',
      ...where,
      '--profile',
      name,
      '--user',
      name,
      '--password-file',
      file('password', testPassword),
    ])
    await run(['send', channel, text, '--profile', name])
    await run(['logout', '--profile', name])
  }
  for (const { name } of [anna, ben]) await write(name, 'before')
  const client = await edge.node.connect(await edge.node.signIn(home.owner.name))
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  await home.owner.api.people.setPassword.mutate({ id: ben.id, password: `another ${testPassword}` })
  for (const { name } of [anna, ben]) await write(name, `of ${name}`)
  edge.line.repair()
  await client.next('entry', ({ body }) => body === 'of anna')
  await client.next('pending', ({ body, refused }) => body === 'of ben' && refused === true)
})

test('a file is sent and opened during an outage, and a repeated send uploads nothing', async () => {
  await using home = await startNode()
  const channel = await home.newChannel([await home.newPerson({ name: 'anna' })])
  await using edge = await startEdge(home)
  const { file, run } = terminal()
  const who = ['--user', 'anna', '--password-file', file('password', testPassword), '--no-device']
  await run(['login', '--url', edge.node.url, '--ca', file('ca.pem', edge.node.ca), ...who])
  const send = async (id: string) =>
    JSON.parse(await run(['send', channel, '--file', file(`${id}.txt`, id), '--id', id, '--json']))
  const stored = await send('first')
  expect(await send('first')).toEqual({ ...stored, duplicate: true })
  expect((await home.owner.api.storedFiles.usage.query()).files).toBe(1)

  const client = await edge.node.connect(await edge.node.signIn('anna'))
  edge.line.cut()
  await client.next('notice', ({ code }) => code === 'home')
  expect(await send('first')).toEqual({ ...stored, duplicate: true })
  expect(await send('second')).toMatchObject({ pending: true })
  expect(await run(['files', 'list', channel])).toContain('first.txt')
  const tail = await run(['tail', channel, '--no-follow'])
  const [, id = ''] = /\(queued second\).*\n.*file (\S+).*second\.txt/.exec(tail) ?? []
  expect(await run(['files', 'get', id, '--out', '-'])).toBe('second')
  edge.line.repair()
  await eventually('the core has the file', async () =>
    (await run(['files', 'list', channel]).catch(() => '')).includes('second.txt'),
  )
})
