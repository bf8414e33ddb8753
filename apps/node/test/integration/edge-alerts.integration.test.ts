/** An edge node's own alerts while its link is down or over its quota. */

import { randomBytes } from 'node:crypto'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { perform } from '../../src/services/alarms/runtime/runtime-fixture.ts'
import { partsOf } from '../../src/state/references/text-parts.ts'
import { cutLink, startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { Phone } from '../pager-client.ts'
import { Volume } from '../volume.ts'
import { beat, create, events, untilView } from './heartbeat-steps.ts'

/** 2 ringing rules: for the channel `local`, which the site replicates, and for `central`. */
async function startSite(options: { dataDir?: string } = {}) {
  await using stack = new AsyncDisposableStack()
  const core = stack.use(await startNode({ policy: { deviceApproval: 'auto' } }))
  const person = await core.newPerson()
  const [local, central] = [await core.newChannel([person]), await core.newChannel([])]
  for (const [version, channel] of [local, central].entries()) {
    const rule = { name: 'On call', minLevel: 'info', delaySeconds: 0, ackWithinMs: 600_000 } as const
    await core.owner.api.alerts.saveRule.mutate({
      version,
      rule: { ...rule, target: { kind: 'channel', channel } },
    })
  }
  const edge = stack.use(await startEdge(core, { ...options, channels: [local] }))
  const anna = await edge.node.signIn(person.name)
  const client = await edge.node.connect(anna)
  const openAlarm = async (node: TestNode, code: string) =>
    (await node.api(anna.token).alarms.list.query({})).alarms.find(({ text }) => text.includes(`: ${code}`))
  /** The first word of each stored notification about an alert of the site. */
  const posts = async (channel: string, code: string) =>
    (await core.owner.api.messages.page.query({ channel })).entries.flatMap(
      ({ body }) => new RegExp(`^(\\w+): ${code} on pier`).exec(body)?.[1] ?? [],
    )
  return Object.assign(stack.move(), { core, edge, person, client, local, central, openAlarm, posts })
}

test('a full disk rings at a disconnected site and is stored once; a quota delays no alert', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), 640)
  await using site = await startSite({ dataDir: volume.dataDir })
  const { core, edge, client, local, central, posts } = site
  const severe = async (channel: string) =>
    (await posts(channel, 'disk')).filter((word) => word !== 'Warning')
  const job = await create(core, 'job', [local], 600_000)
  const pump = await create(core, 'pump', [local])
  for (const token of [job, pump]) await expect.poll(() => beat(edge.node, token)).toBe(200)
  // Until the site has reported the first beats, the core counts the silence as well.
  for (const name of ['job', 'pump']) await untilView(core, core.owner, name, 'healthy')
  await cutLink(edge)
  volume.fill(0)
  await client.next('alarm', ({ alarm }) => alarm.text.startsWith('Alert: disk on pier'))
  expect(await beat(edge.node, job, '/fail')).toBe(507)
  for (const word of ['failed: job', 'missing: pump'])
    await client.next('unstored', (frame) => JSON.stringify(frame).includes(word))
  edge.line.repair()
  await expect.poll(() => severe(central)).toEqual(['Alert'])
  volume.clear()
  await expect.poll(() => severe(local)).toEqual(['Alert', 'Resolved'])
  expect(await site.openAlarm(core, 'disk')).toBeUndefined()
  expect((await events(core, core.owner, local, 2)).sort()).toEqual(['failed job', 'missing pump'])
  // The ID and values pass through the site's spool and outbox.
  const stored = async () => (await core.owner.api.messages.page.query({ channel: local })).entries
  const failed = (await stored()).find(({ body }) => body.startsWith('Heartbeat failed'))!
  expect(JSON.stringify(failed.data?.nodeText)).toContain('Heartbeat failed: {0} has reported a failure.')
  expect(inEnglish(failed.data!.nodeText!)).toBe(failed.body)

  const { edges, nodeLogs } = core.owner.api
  await client.say(local, randomBytes(3000).toString('hex'))
  // Node calls count as receipts, in both directions.
  await eventually('1 KB of node calls', async () => {
    await nodeLogs.read.query({ node: 'pier' })
    await nodeLogs.read.query({ node: 'pier', search: randomBytes(150).toString('base64') })
    return ((await edges.list.query())[0]?.sent?.marks ?? 0) > 1024
  })
  await edges.line.mutate({ id: edge.id, line: { hourlyKb: { text: 1, marks: 1 } } })
  await edge.node.http().call('/metrics', {})
  for (const channel of [central, local])
    await expect.poll(() => posts(channel, 'metrics-refused')).toHaveLength(1)
  expect(await severe(local)).toEqual(['Alert', 'Resolved'])

  // The ID reaches the API and both the site's post and the core's.
  const id = 'A scraper on this machine was refused at /metrics.'
  const { alerts } = await core.owner.api.alerts.list.query()
  expect(alerts.find(({ code }) => code === 'metrics-refused')?.text?.values).toContainEqual({ id })
  for (const channel of [central, local]) {
    const { entries } = await core.owner.api.messages.page.query({ channel })
    const post = entries.find(({ body }) => body.includes('metrics-refused'))
    expect(partsOf(post?.data?.nodeText ?? '')).toContainEqual({ id })
  }
})

test('an outage rings on both sides, and neither a restart nor the merge repeats an alarm', {
  tags: 'full',
}, async () => {
  await using site = await startSite()
  const { core, edge, person, client, local, central, posts, openAlarm } = site
  await person.api.auth.setLanguage.mutate({ language: 'de' })
  const pager = await new Phone(core, await person.api.pagers.add.mutate({ name: 'Phone' })).stream()
  const outage = 'site-disconnected'
  const rings = (node: TestNode) =>
    expect.poll(() => openAlarm(node, outage), { timeout: 90_000 }).toBeDefined()
  await cutLink(edge)
  await edge.node.http().call('/metrics', {})
  for (const node of [edge.node, core]) await rings(node)
  // Regression: this alarm was English in every language.
  const page = await pager.until(({ message = '' }) => message.includes(outage))
  expect(page.message).toMatch(/^Systemalarm: site-disconnected auf pier\n.*Verbindung/)
  for (const code of [outage, 'metrics-refused']) {
    perform(client, 'acknowledge', await eventually(code, () => openAlarm(edge.node, code)))
    await expect.poll(() => openAlarm(edge.node, code)).toBeUndefined()
  }
  // The alert returns with another start time.
  await edge.node.restart()
  await edge.node.http().call('/metrics', {})
  edge.line.repair()
  await expect.poll(() => posts(central, 'metrics-refused')).toHaveLength(1)
  await expect.poll(() => posts(local, outage)).toEqual(['Alert', 'Resolved'])
  await expect.poll(() => openAlarm(core, 'metrics-refused')).toBeUndefined()

  // A stopped core posts nothing, so the site also posts the all-clear.
  await core.stop()
  await rings(edge.node)
  await core.startAgain()
  await expect.poll(() => posts(local, outage)).toEqual(['Alert', 'Resolved', 'Alert', 'Resolved'])
  expect(await posts(local, 'metrics-refused')).toHaveLength(1)
})
