/** Debian's Alertmanager posts to a node with its default templates, and verifies the node's certificate. PRTG's form follows. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { hookAddress } from '@holdfast/api/contract/tokens'
import { expect, onTestFinished, test } from 'vitest'
import { freePort } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { caFile as caFileOf } from '../terminal.ts'

const shared = sharedFacility()

async function webhook(name: string) {
  const { node } = shared
  const channel = await node.newChannel([])
  const source = uniqueName(name)
  const { token } = await node.owner.api.tokens.create.mutate({
    name: source,
    channels: [channel],
    can: ['post'],
  })
  /** Waits for a message that contains the text. */
  const message = (text: string) =>
    eventually(`${text} by ${name}`, async () => {
      const { entries } = await node.owner.api.messages.page.query({ channel })
      const entry = entries.find(({ body }) => body.includes(text))
      return entry && { body: entry.body, priority: entry.priority }
    })
  return { url: hookAddress(node.url, channel, token), message, channel, source }
}

/** @returns the URL of its API */
async function startAlertmanager(urls: { webhook: string; slack: string; alarm: string }): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-alertmanager-'))
  const [caFile, configFile] = [join(folder, 'ca.pem'), join(folder, 'alertmanager.yml')]
  const common = { send_resolved: true, http_config: { tls_config: { ca_file: caFile } } }
  const receiver = {
    name: 'holdfast',
    webhook_configs: [urls.webhook, urls.alarm].map((url) => ({ url, ...common })),
    slack_configs: [{ api_url: urls.slack, ...common }],
  }
  const route = { receiver: 'holdfast', group_by: ['alertname'], group_wait: '0s', group_interval: '1s' }
  writeFileSync(caFile, shared.node.ca)
  writeFileSync(configFile, JSON.stringify({ route, receivers: [receiver] }))
  const address = `127.0.0.1:${await freePort()}`
  const flags = [
    ...[`--config.file=${configFile}`, `--storage.path=${folder}`, '--cluster.listen-address='],
    ...[`--web.listen-address=${address}`, '--web.external-url=http://am.internal'],
  ]
  const child = spawn('prometheus-alertmanager', flags, { stdio: 'ignore' })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await closed
    rmSync(folder, { recursive: true })
  })
  const url = `http://${address}`
  await eventually('Alertmanager', async () => (await fetch(`${url}/-/ready`).catch(() => null))?.ok)
  return url
}

test('a group fires and resolves, through the webhook, the Slack receiver and a webhook with ack', async () => {
  const [native, slack, alarm] = [await webhook('native'), await webhook('slack'), await webhook('alarm')]
  const url = await startAlertmanager({
    webhook: native.url,
    slack: slack.url,
    alarm: `${alarm.url}?ack=10m`,
  })
  const send = async (times: object) => {
    const alerts = ['3', '4'].map((pump) => ({
      labels: { alertname: 'PumpHot', severity: 'critical', pump },
      annotations: { summary: `Pump ${pump} is > 80 °C` },
      ...times,
    }))
    const post = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts),
    }
    expect((await fetch(`${url}/api/v2/alerts`, post)).status).toBe(200)
  }
  const listed = (state: string) =>
    [
      `[${state}:2] PumpHot`,
      `[${state}] PumpHot: Pump 3 is > 80 °C\nLabels: pump=3, severity=critical`,
      `[${state}] PumpHot: Pump 4 is > 80 °C\nLabels: pump=4, severity=critical`,
    ].join('\n\n')
  const link = 'http://am.internal/#/alerts?receiver=holdfast'

  await send({})
  expect(await native.message('FIRING:2')).toEqual({ body: listed('FIRING'), priority: 'urgent' })
  expect(await slack.message('FIRING:2')).toEqual({
    body: `[FIRING:2] PumpHot (critical)\n${link}`,
    priority: 'urgent',
  })
  const alarms = async () =>
    (await shared.node.owner.api.alarms.list.query({ channel: alarm.channel, state: 'all' })).alarms
  await alarm.message('FIRING:2')
  expect(await alarms()).toMatchObject([
    { priority: 'urgent', ack: { withinMs: 600_000, from: 'any' }, closed: null },
  ])
  await send({ endsAt: new Date().toISOString() })
  expect(await native.message('[RESOLVED:2]')).toEqual({ body: listed('RESOLVED') })
  expect(await alarm.message('[RESOLVED:2]')).toEqual({ body: listed('RESOLVED') })
  expect(await alarms()).toMatchObject([{ closed: { reason: 'all-clear' } }])
  // Alertmanager sends a recovery only if it took the answer to the alert for a success.
  expect(await slack.message('[RESOLVED]')).toEqual({ body: `[RESOLVED] PumpHot (critical)\n${link}` })
  expect(await (await fetch(`${url}/metrics`)).text()).not.toMatch(
    /^alertmanager_notifications_failed_total\S* [1-9]/m,
  )
})

test('the alarm of a group shows every firing alert, also in a large group', async () => {
  const [other, alarm] = [await webhook('other'), await webhook('group')]
  const url = await startAlertmanager({ webhook: other.url, slack: other.url, alarm: `${alarm.url}?ack=10m` })
  const send = (pumps: string[], times = {}) => {
    const alerts = pumps.map((pump) => ({
      labels: { alertname: 'Stopped', site: 'north', pump },
      annotations: { summary: `Pump ${pump} stopped`, description: 'Check the breaker. '.repeat(10) },
      ...times,
    }))
    const headers = { 'content-type': 'application/json' }
    return fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(alerts) })
  }
  const textAfter = async (heading: string) => {
    await alarm.message(heading)
    const { alarms } = await shared.node.owner.api.alarms.list.query({ channel: alarm.channel })
    expect(alarms).toHaveLength(1)
    return alarms[0]?.text ?? ''
  }
  await send(['A'])
  await alarm.message('Pump A')
  await send(['B'])
  expect(await textAfter('[FIRING:2]')).toMatch(/Pump A.*Pump B/s)
  await send(['A'], { endsAt: new Date().toISOString() })
  expect(await textAfter('RESOLVED:1]')).toMatch(/\[FIRING\] Stopped: Pump B.*\[RESOLVED\] Stopped: Pump A/s)
  await send(Array.from({ length: 999 }, (_, n) => String(n)))
  expect((await textAfter('[FIRING:1000')).match(/^pump=\w+$/gm)).toHaveLength(1000)
  const { entries } = await shared.node.owner.api.messages.page.query({
    channel: alarm.channel,
    after: 0,
    limit: 3,
  })
  expect(new Set(entries.map(({ data }) => data?.occurrence)).size).toBe(3)
})

test("PRTG's form is posted as it came, until its preset makes it a readable alarm of 1 sensor", async () => {
  const { api } = shared.node.owner
  const { url, message, channel, source } = await webhook('prtg')
  const form = (sensor: number, status: string) => `device=Core+switch&status=${status}&sensorid=${sensor}`
  const post = (body: string) =>
    promisify(execFile)('curl', ['-sSf', '--cacert', caFileOf(shared.node), '-d', body, url])
  await post(form(1, 'Down'))
  expect((await message('Core')).body).toBe(form(1, 'Down'))

  await api.equipment.setRules.mutate({ source, presets: ['prtg'] })
  for (const body of [form(2, 'Down'), form(3, 'Warning'), form(3, 'Warning+ended+%28now%3A+Up%29')])
    await post(body)
  await message('status: Warning ended (now: Up)')
  expect((await api.alarms.list.query({ channel })).alarms).toMatchObject([
    { text: 'device: Core switch\nstatus: Down\nsensorid: 2', alarmKey: 'prtg 2', priority: 'urgent' },
  ])
})
