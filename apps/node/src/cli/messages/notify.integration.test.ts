import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { operationKinds } from '@holdfast/api/contract/protocol'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { cutLink } from '../../../test/edge-harness.ts'
import type { Person, TestNode } from '../../../test/harness.ts'
import { changeSettings, sharedFacility } from '../../../test/shared-facility.ts'
import { repoRoot } from '../../../test/source-files.ts'
import { caFile, terminal } from '../../../test/terminal.ts'

const shared = sharedFacility()

/** A connection that names every kind of operation. */
async function device(node: TestNode, { token }: Person) {
  const client = await node.raw()
  client.send({ t: 'auth', token, kinds: operationKinds })
  await client.next('ready')
  return client
}

test('preferences reach every device of their user and nobody else, also during an outage', async () => {
  const core = shared.node
  await changeSettings(core, { deviceApproval: 'auto' })
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const edge = await shared.edge()
  const holdfast = await terminal(edge.node, anna.name)
  const [annaAtSite, benAtSite] = [await edge.node.signIn(anna.name), await edge.node.signIn(ben.name)]
  const [phone, laptop] = [await device(edge.node, annaAtSite), await device(core, anna)]
  const others = [await device(edge.node, benAtSite), await device(core, ben)]
  const level = (client: typeof phone, notify: string) =>
    client.next(
      'channel',
      (frame) => frame.change === 'updated' && frame.channel.preferences?.notify === notify,
    )

  expect(await holdfast('channel', 'notify', channel)).toBe('all\n')
  await expect(holdfast('channel', 'notify', channel, 'loud')).rejects.toThrow('all, mentions, none')
  await holdfast('channel', 'notify', channel, 'mentions')
  const quietHours = { from: '22:00', to: '06:00', timeZone: 'Europe/Berlin' }
  await annaAtSite.api.messages.setQuietHours.mutate({ quietHours })
  for (const client of [phone, laptop]) {
    await level(client, 'mentions')
    expect(await client.next('preferences', (frame) => 'quietHours' in frame)).toMatchObject({ quietHours })
  }

  await cutLink(edge)
  const queued = await holdfast('channel', 'notify', channel, 'none', '--json')
  expect(JSON.parse(queued)).toEqual({ channel, level: 'none', pending: true })
  expect(await phone.next('pending')).toMatchObject({ kind: 'preference', data: { notify: 'none' } })
  expect(await holdfast('channel', 'notify', channel)).toBe('none\n')
  expect(await holdfast('tail', channel, '--no-follow', '--json')).toBe('')
  const late = await device(edge.node, benAtSite)
  await late.history(channel)

  edge.line.repair()
  for (const client of [phone, laptop]) await level(client, 'none')
  await phone.next('pending', ({ applied }) => applied === true)
  for (const client of [...others, late]) {
    await client.ping()
    expect(client.all('pending')).toEqual([])
    expect(JSON.stringify(client.frames)).not.toMatch(/"notify"|quietHours/)
  }
})

test('both SDKs set and read the level', async () => {
  const { node } = shared
  const channel = await node.newChannel([node.owner])
  const ca = caFile(node)
  const { token } = node.owner
  const client = await connect({ url: node.url, token, ca: node.ca })
  onTestFinished(() => client.close())
  expect([
    await client.notify(channel),
    await client.notify(channel, 'none'),
    await client.notify(channel),
  ]).toEqual(['all', 'none', 'none'])
  const program = `import holdfast, os
client, channel = holdfast.Client("${node.url}", token=os.environ["TOKEN"], ca="${ca}"), "${channel}"
print(client.notify(channel), client.notify(channel, "mentions"), client.notify(channel))`
  const env = { TOKEN: token, PYTHONPATH: join(repoRoot, 'packages/api/src/sdk') }
  const { stdout } = await promisify(execFile)('/usr/bin/python3', ['-B', '-c', program], { env })
  expect(stdout).toBe('none mentions mentions\n')
})
