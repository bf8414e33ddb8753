import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../../test/command.ts'
import { startEdge } from '../../../test/edge-harness.ts'
import { eventually, startNode, testPassword } from '../../../test/harness.ts'
import { repoRoot } from '../../../test/source-files.ts'

const python = `
import holdfast, sys
url, token, ca, channel = sys.argv[1:]
print([message.seq for message in holdfast.Client(url, token, ca).thread(channel, 4)])`

test('the command line and both SDKs read a whole thread, also at an edge node during an outage', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-thread-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const [anna, eve] = [await core.newPerson({ name: 'anna' }), await core.newPerson()]
  const channel = await core.newChannel([anna])
  const client = core.sdk(anna)
  await client.send(channel, 'Pump 3 is hot')
  await client.send(channel, 'Lunch?')
  await client.send(channel, 'How hot?', { reply: 1 })
  // More than one page.
  await Promise.all(Array.from({ length: 201 }, (_, i) => client.send(channel, `${i} °C`, { reply: 3 })))
  await client.edit(channel, 3, 'How hot, exactly?')
  const expected = [1, ...Array.from({ length: 202 }, (_, i) => i + 3)]

  await expect(eve.api.messages.thread.query({ channel, seq: 1 })).rejects.toMatchObject({
    code: 'not-member',
  })
  await expect(anna.api.messages.thread.query({ channel, seq: 999 })).rejects.toThrow(
    'There is no message 999',
  )

  const [password, ca] = [join(folder, 'password'), join(folder, 'ca.pem')]
  writeFileSync(password, testPassword, { mode: 0o600 })
  writeFileSync(ca, core.ca)
  const program = await connect({ url: core.url, ca: core.ca, token: anna.token })
  onTestFinished(() => program.close())
  expect((await program.thread(channel, 4)).map(({ seq }) => seq)).toEqual(expected)
  const { stdout } = await promisify(execFile)(
    '/usr/bin/python3',
    ['-B', '-c', python, core.url, anna.token, ca, channel],
    { cwd: join(repoRoot, 'packages/api/src/sdk') },
  )
  expect(JSON.parse(stdout)).toEqual(expected)

  await using edge = await startEdge(core)
  const run = async (...args: string[]) => {
    const { code, out, err } = await runCommand(args, { env: { XDG_CONFIG_HOME: folder } })
    expect(code, err).toBe(0)
    return out
  }
  await run('login', '--url', edge.node.url, '--ca', ca, '--user', 'anna', '--password-file', password)
  const site = await edge.node.connect(await edge.node.signIn('anna'))
  await eventually(
    'the backfill',
    async () => (await site.history(channel, { before: 2 })).entries.length > 0,
  )
  edge.line.cut()
  await site.next('notice', ({ code }) => code === 'home')
  await run('send', channel, 'On my way', '--reply', '3', '--id', 'way')
  await run('send', channel, 'Me too', '--reply', 'way')
  await run('send', channel, 'Pizza', '--reply', '2')
  const lines = (await run('thread', channel, '4', '--json')).trim().split('\n')
  const entries = lines.map((line) => JSON.parse(line) as { seq?: number })
  expect(entries.map(({ seq }) => seq)).toEqual([...expected, undefined, undefined])
  expect(entries[1]).toMatchObject({ body: 'How hot, exactly?', fromName: 'anna', target: 1 })
  expect(entries.slice(-2)).toMatchObject([{ body: 'On my way', pending: true }, { body: 'Me too' }])
  expect(await run('thread', channel, '2')).toMatch(/^ +2 .*Lunch\?\n.*\(reply to 2\) Pizza\n$/)
})
