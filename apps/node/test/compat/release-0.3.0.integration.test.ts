/** What this version does beside the nodes of 0.3.0, and with their state. The steps share 1 cluster, which they update. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { CoreProbe } from '../../src/edge/link/core-probe.ts'
import { startCluster } from '../cluster-harness.ts'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { freePorts } from '../free-ports.ts'
import { ownerName, type TestNode } from '../harness.ts'
import { terminal } from '../terminal.ts'
import { receiveWebhook } from '../webhook-receiver.ts'
import { releaseOf, runBy, useRelease } from './built-releases.ts'

const release = useRelease(releaseOf('0.3.0'))
const syslog = (port, text) =>
  promisify(execFile)('logger', ['-n', '127.0.0.1', '-P', port, '-T', '-p', 'user.crit', text])

test('commands, health checks, version gates and subscriptions during the update of a cluster', {
  timeout: 300_000,
}, async () => {
  const [corePort, sitePort] = (await freePorts(2)).map(String)
  await using cluster = await startCluster(2, (name) => ({
    ...runBy(release()),
    env: name === 'node1' ? { HOLDFAST_SYSLOG_PORT: corePort } : {},
  }))
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  await expectCommandsToAskForUpdate(first)
  const expectSubscriptionsClosed = await subscribe(first, corePort, sitePort)

  // Relays, gateways and edge nodes check core nodes that have no `/readyz/writable`.
  const probe = new CoreProbe(() => first.ca, 30_000)
  using _ = { [Symbol.dispose]: () => probe.close() }
  const states = () => Promise.all(cluster.nodes.map(async ({ url }) => (await probe.ask(url))?.state))
  expect(await probe.identify(first.url)).toMatchObject({ version: '0.3.0' })
  await expect.poll(states).toEqual(['writable', 'writable'])
  await second.kill('SIGKILL')
  await expect.poll(states).toEqual(['read-only', 'down'])

  // A command of 0.4.0 waits for the last member.
  second.program = undefined
  await second.startAgain()
  await cluster.whole()
  const heartbeat = { program: 'door-panel', expectEveryMs: 3_600_000 }
  const setHeartbeat = () => cluster.api(second).tokens.setHeartbeat.mutate(heartbeat)
  await expect(setHeartbeat()).rejects.toMatchObject({
    code: 'conflict',
    message: expect.stringContaining('needs version 0.4.0 on every cluster node, but one runs 0.3.0'),
  })
  first.program = undefined
  await first.restart()
  await cluster.allSay(
    'both are updated',
    ({ writable, commonVersion }) => writable && commonVersion !== '0.3.0',
  )
  await setHeartbeat()
  await expectSubscriptionsClosed()
  await cluster.settled()
})

/** The commands for duty roles change nothing at a node that has none. */
async function expectCommandsToAskForUpdate(old: TestNode) {
  const [run, channel] = [await terminal(old, ownerName), await old.newChannel([])]
  const escalation = ['channel', 'escalation', channel]
  for (const args of [
    ['duty', 'list'],
    ['alarms', '--taken'],
    [...escalation, `--step=@${ownerName}`, '--repeat=2'],
    [...escalation, `--step=@${ownerName},%fitter`],
  ])
    await expect(run(...args)).rejects.toThrow('need version 0.4.0')
  expect(await run(...escalation)).toBe(`${channel} has no escalation steps.\n`)
}

/**
 * In 0.3.0, any conversation with a device or an outgoing webhook was a subscription to it.
 * @returns the check that the update has closed these, told the owner, and kept the channels that staff gave
 */
async function subscribe(core: TestNode, corePort: string, sitePort: string) {
  const { api } = core.owner
  const eve = await core.newPerson({ name: 'eve' })
  const helpdesk = await core.newPerson({ role: 'helpdesk' })
  const operator = await core.newPerson({ role: 'operator' })
  const guards = await core.newChannel([])
  const { program } = await api.tokens.create.mutate({
    ...{ name: 'door-panel', channels: [guards], can: ['post', 'device'], networks: ['127.0.0.1'] },
  })
  const withPanel = async (by, name, kind) =>
    (await by.api.channels.create.mutate({ name, kind, members: [program.id] })).id
  const [lounge, gate] = [
    await withPanel(helpdesk, 'lounge', 'open'),
    await withPanel(operator, 'gate', 'group'),
  ]
  const direct = (await eve.api.channels.direct.mutate({ person: program.id })).id
  const forwarded = await receiveWebhook(core, [await core.newChannel([], 'announcement')])
  const hook = (await api.tokens.list.query()).find(({ pushTo }) => pushTo !== null)
  const toHook = (await eve.api.channels.direct.mutate({ person: hook.id })).id
  const has = async (node, person, channel, text) =>
    (await bodiesAt(node, person, channel)).some((body) => body.includes(text))

  await syslog(corePort, 'Door 1 forced')
  await eve.api.messages.post.mutate({ channel: toHook, text: 'Evacuate hall 1' })
  await expect.poll(() => has(core, eve, direct, 'Door 1')).toBe(true)
  await expect.poll(() => forwarded.map(({ text }) => text)).toEqual(['Evacuate hall 1'])

  return async () => {
    const closed = async () =>
      (await api.alerts.list.query()).alerts.find(({ code }) => code === 'subscriptions-closed')
    await expect
      .poll(async () => (await closed())?.message, { timeout: 30_000 })
      .toContain(`: door-panel in lounge, door-panel with eve, ${hook.name} with eve.`)

    await using site = await startEdge(core, { flags: ['--syslog-port', sitePort] })
    await site.node.connect(eve)
    await expect.poll(() => has(site.node, eve, direct, 'Door 1')).toBe(true)
    await syslog(corePort, 'Door 2 forced')
    await syslog(sitePort, 'Door 3 forced')
    await eve.api.messages.post.mutate({ channel: toHook, text: 'Evacuate hall 2' })
    await api.messages.post.mutate({ channel: hook.channels[0].id, text: 'Canteen closed' })
    await expect.poll(() => forwarded.map(({ text }) => text)).toEqual(['Evacuate hall 1', 'Canteen closed'])
    for (const text of ['Door 2', 'Door 3']) {
      await expect.poll(() => has(core, core.owner, guards, text)).toBe(true)
      await expect.poll(() => has(core, operator, gate, text)).toBe(true)
      expect([await has(core, eve, direct, text), await has(core, helpdesk, lounge, text)]).toEqual([
        false,
        false,
      ])
    }
  }
}
