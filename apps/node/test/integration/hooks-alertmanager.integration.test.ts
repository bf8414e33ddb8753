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
async function startAlertmanager(
  urls: { webhooks: string[]; slack?: string },
  groupBy = 'alertname',
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-alertmanager-'))
  const [caFile, configFile] = [join(folder, 'ca.pem'), join(folder, 'alertmanager.yml')]
  const common = { send_resolved: true, http_config: { tls_config: { ca_file: caFile } } }
  const receiver = {
    name: 'holdfast',
    webhook_configs: urls.webhooks.map((url) => ({ url, ...common })),
    slack_configs: urls.slack ? [{ api_url: urls.slack, ...common }] : [],
  }
  const route = { receiver: 'holdfast', group_by: [groupBy], group_wait: '0s', group_interval: '1s' }
  const inhibition = {
    source_matchers: ['severity=critical'],
    target_matchers: ['severity=warning'],
    equal: [groupBy],
  }
  writeFileSync(caFile, shared.node.ca)
  writeFileSync(configFile, JSON.stringify({ route, receivers: [receiver], inhibit_rules: [inhibition] }))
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
    webhooks: [native.url, `${alarm.url}?ack=10m`],
    slack: slack.url,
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
  const alarm = await webhook('group')
  const url = await startAlertmanager({ webhooks: [`${alarm.url}?ack=10m`] })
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

test('a group follows inhibition and silences, and its quiet alerts hold no alarm', {
  tags: 'full',
}, async () => {
  const { api } = shared.node.owner
  const { url: hook, channel, source, message } = await webhook('muting')
  await api.equipment.setRules.mutate({ source, presets: ['alertmanager'] })
  const url = await startAlertmanager({ webhooks: [hook] }, 'site')
  const call = async (path: string, method: string, body?: object) => {
    const headers = { 'content-type': 'application/json' }
    const answer = await fetch(`${url}/api/v2/${path}`, { method, headers, body: JSON.stringify(body) })
    expect(answer.status).toBe(200)
    return answer
  }
  /** Each site is a group. An alert is `NAME SEVERITY`. */
  const siteOf = (site: string) => {
    const send = (alert: string, times = {}) => {
      const [alertname, severity] = alert.split(' ')
      return call('alerts', 'POST', [{ labels: { site, alertname, severity }, ...times }])
    }
    return {
      fire: send,
      resolve: (alert: string) => send(alert, { endsAt: new Date().toISOString() }),
      /** Waits until the group's newest alarm has this state, and shows these alerts as firing. */
      shows: (state: string, ...firing: string[]) =>
        eventually(`${site} is ${state} with ${firing}`, async () => {
          const { alarms } = await api.alarms.list.query({ channel, state: 'all' })
          const alarm = alarms
            .filter(({ alarmKey }) => alarmKey?.includes(site))
            .sort((a, b) => b.seq - a.seq)[0]
          const texts = [alarm?.text, ...(alarm?.earlierTexts ?? [])].join('\n')
          const shown = Array.from(texts.matchAll(/\[FIRING\] (\w+)/g), ([, name]) => name)
          return alarm?.state === state && String(shown) === String(firing)
        }),
    }
  }
  const silence = async (alertname: string) => {
    const matchers = [{ name: 'alertname', value: alertname, isRegex: false }]
    const times = { startsAt: new Date(), endsAt: new Date(Date.now() + 3_600_000) }
    const answer = await call('silences', 'POST', { matchers, ...times, createdBy: 'ana', comment: 'Repair' })
    const { silenceID } = (await answer.json()) as { silenceID: string }
    return () => call(`silence/${silenceID}`, 'DELETE')
  }

  const north = siteOf('north')
  await north.fire('DiskLow warning')
  await north.shows('ringing', 'DiskLow')
  await north.fire('DiskFull critical')
  await north.shows('ringing', 'DiskFull')
  await north.resolve('DiskLow warning')
  await north.resolve('DiskFull critical')
  await north.shows('cleared', 'DiskFull')

  const south = siteOf('south')
  await south.fire('PumpHot error')
  await south.fire('FanSlow error')
  await south.shows('ringing', 'FanSlow', 'PumpHot')
  const endSilence = await silence('PumpHot')
  await south.resolve('FanSlow error')
  await south.shows('cleared', 'FanSlow', 'PumpHot')
  // The alert has outlasted its silence, so Alertmanager reports it again.
  await endSilence()
  await south.shows('ringing', 'PumpHot')

  const east = siteOf('east')
  await east.fire('Watchdog none')
  await east.fire('Reboot info')
  await message('Reboot')
  await east.fire('Leak critical')
  await east.fire('Damp error')
  await east.shows('ringing', 'Leak', 'Damp', 'Reboot', 'Watchdog')
  await east.resolve('Leak critical')
  await east.shows('ringing', 'Damp', 'Reboot', 'Watchdog')
  await east.resolve('Damp error')
  await east.shows('cleared', 'Damp', 'Reboot', 'Watchdog')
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
