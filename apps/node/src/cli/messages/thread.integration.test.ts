import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { cutLink } from '../../../test/edge-harness.ts'
import { changeSettings, sharedFacility } from '../../../test/shared-facility.ts'
import { repoRoot } from '../../../test/source-files.ts'
import { caFile, terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()
const python = `
import holdfast, sys
url, token, ca, channel = sys.argv[1:]
print([message.seq for message in holdfast.Client(url, token, ca).thread(channel, 4)])`

test('the command line and both SDKs read a whole thread, also at an edge node during an outage', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, eve] = [await core.newPerson(), await core.newPerson()]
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

  const program = await connect({ url: core.url, ca: core.ca, token: anna.token })
  onTestFinished(() => program.close())
  expect((await program.thread(channel, 4)).map(({ seq }) => seq)).toEqual(expected)
  const { stdout } = await promisify(execFile)(
    '/usr/bin/python3',
    ['-B', '-c', python, core.url, anna.token, caFile(core), channel],
    { cwd: join(repoRoot, 'packages/api/src/sdk') },
  )
  expect(JSON.parse(stdout)).toEqual(expected)

  const edge = await shared.edge()
  const run = await terminal(edge.node, anna.name)
  await cutLink(edge)
  await run('send', channel, 'On my way', '--reply', '3', '--id', 'way')
  await run('send', channel, 'Me too', '--reply', 'way')
  await run('send', channel, 'Pizza', '--reply', '2')
  const lines = (await run('thread', channel, '4', '--json')).trim().split('\n')
  const entries = lines.map((line) => JSON.parse(line) as { seq?: number })
  expect(entries.map(({ seq }) => seq)).toEqual([...expected, undefined, undefined])
  expect(entries[1]).toMatchObject({ body: 'How hot, exactly?', fromName: anna.name, target: 1 })
  expect(entries.slice(-2)).toMatchObject([{ body: 'On my way', pending: true }, { body: 'Me too' }])
  expect(await run('thread', channel, '2')).toMatch(/^ +2 .*Lunch\?\n.*\(reply to 2\) Pizza\n$/)
})
