import { limits } from '@holdfast/api/contract/limits'
import { type SourceRule, sourceRule } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { decide, outcomeOf, type Source } from '../../src/services/alarms/rules/decide.ts'
import { presets } from '../../src/services/alarms/rules/presets/presets.ts'
import * as send from './senders.ts'

/** `ACTION [PRIORITY] [begins | notice | readings | repeats] [(KEY)]`, or `unknown` if the preset leaves the input to the source's alarm rule. */
type Sample = [input: send.Input, outcome: string]

const group = '({}:{alertname="PumpHot"})'
const rack = 'rack@localhost'
const nas = `nut nas ${rack}`
const ping = '([PRTG] Core switch Ping (Ping))'
const freezer = 'checkmk freezer (IP: 10.0.0.9)'
const { checkmk, icinga, prtg, upsMib, zabbix } = send

// biome-ignore format: a table
const samples: Record<string, Sample[]> = {
  alertmanager: [
    [send.alertmanager('firing info', 'firing critical'), `ring urgent readings ${group}`],
    [send.alertmanager('firing info', 'firing minor'), `ring normal readings ${group}`],
    [send.alertmanager('firing info', 'resolved critical'), 'post'],
    [send.alertmanager('resolved info', 'resolved critical'), `clear ${group}`],
  ],
  'grafana-legacy': [
    [send.grafana('alerting'), 'ring urgent (grafana 7)'],
    [send.grafana('pending'), 'post'],
    [send.grafana('ok'), 'clear (grafana 7)'],
  ],
  'uptime-kuma': [
    [send.kuma(0), 'ring urgent repeats (uptime-kuma 7)'],
    [send.kuma(0, true), 'ring urgent begins (uptime-kuma 7)'],
    [send.kuma(3), 'post'],
    [send.kuma(1), 'clear (uptime-kuma 7)'],
  ],
  icinga: [
    [icinga('PROBLEM', 'freezer!temp', 'WARNING'), 'ring high readings (icinga freezer!temp)'],
    [icinga('PROBLEM', 'freezer!temp', 'CRITICAL'), 'ring urgent readings (icinga freezer!temp)'],
    [icinga('PROBLEM', 'freezer!log', 'UNKNOWN', '[RECOVERY] pump is OK!'), 'ring high readings (icinga freezer!log)'],
    [icinga('ACKNOWLEDGEMENT', 'freezer!temp', 'CRITICAL'), 'ring urgent notice (icinga freezer!temp)'],
    [icinga('RECOVERY', 'printer!temp', 'OK'), 'clear (icinga printer!temp)'],
    [icinga('RECOVERY', 'freezer!temp', 'OK'), 'clear (icinga freezer!temp)'],
    [icinga('PROBLEM', 'freezer', 'DOWN'), 'ring urgent readings (icinga freezer)'],
    [icinga('DOWNTIMESTART', 'freezer', 'DOWN'), 'post'],
    [icinga('DOWNTIMESTART', 'freezer', 'UP'), 'clear (icinga freezer)'],
    [icinga('DOWNTIMEEND', 'freezer', 'DOWN'), 'ring urgent begins (icinga freezer)'],
    [icinga('DOWNTIMECANCELLED', 'freezer', 'UP'), 'clear (icinga freezer)'],
    [icinga('RECOVERY', 'freezer', 'UP'), 'clear (icinga freezer)'],
    [icinga('FLAPPINGSTART', 'freezer', 'UP'), 'ring high begins (icinga freezer)'],
    [icinga('FLAPPINGEND', 'freezer', 'DOWN'), 'ring urgent begins (icinga freezer)'],
    [icinga('FLAPPINGEND', 'freezer', 'UP'), 'clear (icinga freezer)'],
    [icinga('CUSTOM', 'freezer!temp', 'WARNING'), 'ring high begins (icinga freezer!temp)'],
    [icinga('CUSTOM', 'freezer', 'UP'), 'clear (icinga freezer)'],
  ],
  checkmk: [
    [checkmk.mail('freezer/Temp', 'OK -> WARN'), 'ring high begins (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'WARN -> UNKN'), 'ring high begins (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', '? -> CRIT'), 'ring urgent begins (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'CRIT -> CRIT'), 'ring urgent readings (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'CRIT -> WARN'), 'ring high readings (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'Acknowledged (CRIT)'), 'ring urgent notice (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'CRIT -> OK'), 'clear (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'Started Flapping'), 'ring high begins (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'Stopped Flapping (CRIT)'), 'ring urgent begins (checkmk freezer/Temp)'],
    [checkmk.mail('freezer/Temp', 'Stopped Flapping (OK)'), 'clear (checkmk freezer/Temp)'],
    [checkmk.mail('freezer', 'UP -> DOWN'), 'ring urgent begins (checkmk freezer)'],
    [checkmk.mail('freezer', 'Downtime Start (DOWN)'), 'post'],
    [checkmk.mail('freezer', 'Downtime End (UNRE)'), 'ring high begins (checkmk freezer)'],
    [checkmk.mail('freezer', 'Downtime End (UP)'), 'clear (checkmk freezer)'],
    [checkmk.mail('freezer', 'DOWN -> UP'), 'clear (checkmk freezer)'],
    [checkmk.mail('freezer', 'Custom Notification (UP)'), 'clear (checkmk freezer)'],
    [checkmk.mail('freezer', 'Alert Handler Executed (UP)'), 'unknown'],
    [checkmk.bulk(['printer', 'DOWN -> UP'], ['freezer', 'UP -> DOWN']), 'ring high'],
    [checkmk.slack('PROBLEM', 'freezer/Temp', 'CRITICAL', '#EE0000'), `ring urgent readings (${freezer}/Temp)`],
    [checkmk.slack('PROBLEM', 'freezer/Door', 'WARNING', '#FFDD00'), `ring high readings (${freezer}/Door)`],
    [checkmk.slack('RECOVERY', 'freezer/Door', 'OK', '#00CC00'), `clear (${freezer}/Door)`],
    [checkmk.slack('ACKNOWLEDGEMENT', 'freezer/Temp', 'CRITICAL', '#EE0000'), `ring urgent notice (${freezer}/Temp)`],
    [checkmk.slack('FLAPPINGSTART', 'freezer/Temp', 'OK', '#00CC00'), `ring high begins (${freezer}/Temp)`],
    [checkmk.slack('FLAPPINGSTOP', 'freezer/Temp', 'CRITICAL', '#EE0000'), `ring urgent begins (${freezer}/Temp)`],
    [checkmk.slack('PROBLEM', 'freezer', 'DOWN', '#EE0000'), `ring urgent readings (${freezer})`],
    [checkmk.slack('DOWNTIMEEND', 'freezer', 'UP', '#00CC00'), `clear (${freezer})`],
  ],
  zabbix: [
    [zabbix.problem(41, 'High'), 'ring high readings (zabbix 41)'],
    [zabbix.problem(41, 'High', '-2 C'), 'ring high readings (zabbix 41)'],
    [zabbix.problem(42, 'Disaster'), 'ring urgent readings (zabbix 42)'],
    [zabbix.problem(43, 'Information'), 'post'],
    [zabbix.updated, 'post'],
    [zabbix.resolvedAsHtml(41), 'clear (zabbix 41)'],
    [zabbix.service('Service problem started'), 'ring high readings (zabbix 501)'],
    [zabbix.service('Service "Cold chain" has been resolved'), 'clear (zabbix 501)'],
    [zabbix.cancelled('canceled: trigger "Too warm" disabled.'), 'clear (zabbix 41)'],
    [zabbix.cancelled('cancelled: host "freezer" disabled.'), 'clear (zabbix 41)'],
    [zabbix.cancelled("canceled: action 'Mail the host team' disabled."), 'ring high readings (zabbix 41)'],
    [zabbix.discovered, 'unknown'],
  ],
  prtg: [
    [prtg.form(2041, 'Down'), 'ring urgent begins (prtg 2041)'],
    [prtg.form(2041, 'Down (before: Warning)'), 'ring urgent begins (prtg 2041)'],
    [prtg.form(2041, 'Down ESCALATION'), 'ring urgent readings (prtg 2041)'],
    [prtg.form(2041, 'Down (Acknowledged)'), 'ring urgent notice (prtg 2041)'],
    [prtg.form(2041, 'Down ended (now: Paused)'), 'post'],
    [prtg.form(2041, 'Down ended (now: Warning)'), 'ring high readings (prtg 2041)'],
    [prtg.form(2041, 'Warning (before: Down)'), 'ring high readings (prtg 2041)'],
    [prtg.form(2041, 'Down (Partial) (before: Warning)'), 'ring high begins (prtg 2041)'],
    [prtg.form(2041, 'Warning'), 'ring high begins (prtg 2041)'],
    [prtg.form(2041, 'Down ended (now: Up)'), 'clear (prtg 2041)'],
    [prtg.form(2042, 'Up'), 'clear (prtg 2042)'],
    [prtg.form(2042, 'Fehler'), 'ring high (prtg 2042)'],
    [prtg.mail('Core switch', 'Down (before: Warning)'), `ring urgent ${ping}`],
    [prtg.mail('Core switch', 'Down'), `ring urgent ${ping}`],
    [prtg.mail('Core switch', 'Down ESCALATION'), `ring urgent ${ping}`],
    [prtg.mail('Core switch', 'Down (Acknowledged)'), 'post'],
    [prtg.mail('Core switch', 'Down ended (now: Warning)'), `ring high ${ping}`],
    [prtg.mail('Core switch', 'Down ended (now: Up)'), `clear ${ping}`],
    [prtg.mail('Down hall', 'Down'), 'ring urgent ([PRTG] Down hall Ping (Ping))'],
    [prtg.mail('Core switch', 'Unusual'), 'unknown'],
    [prtg.summary, 'ring high'],
  ],
  'ups-mib': [
    [upsMib.onBattery(0), 'ring high readings (ups on battery)'],
    [upsMib.onBattery(60), 'ring high readings (ups on battery)'],
    [upsMib.alarm('added', 3), 'ring urgent (ups low battery)'],
    [upsMib.alarm('removed', 2), 'clear (ups on battery)'],
    [upsMib.alarm('added', 24), 'post'],
    [upsMib.alarm('added', 2), 'ring high (ups on battery)'],
    [send.refusedRequest, 'post'],
    [upsMib.test(1), 'post'],
    [upsMib.test(3), 'ring normal'],
  ],
  nut: [
    [send.upsmon(`UPS ${rack} on battery`), `ring high (${nas} power)`],
    [send.upsmon(`UPS ${rack} battery is low`), `ring urgent (${nas} power)`],
    [send.upsmon(`UPS ${rack}: forced shutdown in progress`), `ring urgent (${nas} power)`],
    [send.upsmon('Executing automatic power-fail shutdown', undefined, 2), 'ring urgent'],
    [send.upsmon('Auto logout and shutdown proceeding'), 'post'],
    [send.upsmon(`UPS ${rack} on line power`, 'nas nut-monitor[97]', 6), `clear (${nas} power)`],
    [send.upsmon(`UPS ${rack} on line power`, 'desk upsmon[811]'), `clear (nut desk ${rack} power)`],
    [send.upsmon('UPS hall@[::1] on line power', 'upsmon'), 'clear (nut upsmon hall@[::1] power)'],
    [send.upsmon(`Poll UPS [${rack}] failed - Data stale`, undefined, 3), `ring high readings (${nas} communication)`],
    [send.upsmon(`Communications with UPS ${rack} lost`), `ring high begins (${nas} communication)`],
    [send.upsmon(`UPS ${rack} is unavailable`), `ring high readings (${nas} communication)`],
    [send.upsmon(`Communications with UPS ${rack} established`), `clear (${nas} communication)`],
    [send.upsmon(`UPS ${rack} battery needs to be replaced`), `ring high repeats (${nas} battery)`],
    [send.upsmon(`UPS ${rack}: on bypass (powered, not protecting)`), `ring high (${nas} on bypass)`],
    [send.upsmon(`UPS ${rack}: no longer on bypass`), `clear (${nas} on bypass)`],
    [send.upsmon(`UPS ${rack}: calibration in progress`), 'post'],
    [send.upsmon(`Login on UPS [${rack}] failed - got [ERR ACCESS-DENIED]`, undefined, 3), 'unknown'],
  ],
  apc: [
    [send.powerNet(5, 'UPS: On battery power in response to an input power problem.'), 'ring high (apc on battery)'],
    [send.powerNet(7, 'Low battery'), 'ring urgent (apc low battery)'],
    [send.powerNet(9, 'UPS: No longer on battery power.'), 'clear (apc on battery)'],
    [send.powerNet(10, 'Self-test passed'), 'post'],
    [send.powerNet(3, 'Self-test failed'), 'ring high'],
    [send.powerNet(18, 'Contact fault', 1), 'ring high (apc contact 1)'],
    [send.powerNet(19, 'Contact fault resolved', 2), 'clear (apc contact 2)'],
    [send.refusedRequest, 'post'],
    [send.powerNet(636, 'Test'), 'unknown'],
    [send.apcupsd(2, 'Power failure.'), 'ring high (apcupsd nas power)'],
    [send.apcupsd(2, 'Running on UPS batteries.'), 'ring high readings (apcupsd nas power)'],
    [send.apcupsd(1, 'Battery charge below low limit.'), 'ring urgent (apcupsd nas power)'],
    [send.apcupsd(1, 'Power is back. UPS running on mains.', 'desk'), 'clear (apcupsd desk power)'],
    [send.apcupsd(2, 'Mains returned. No longer on UPS batteries.'), 'clear (apcupsd nas power)'],
    [send.apcupsd(4, 'UPS Self Test switch to battery.'), 'post'],
    [send.apcupsd(4, 'UPS Self Test completed: Battery OK'), 'post'],
    [send.apcupsd(4, 'UPS Self Test completed: Test failed'), 'ring high'],
    [send.apcupsd(3, 'Unable to create UPS lock file.'), 'unknown'],
  ],
  'link-traps': [
    [send.link('down', 7), 'ring normal (link 7)'],
    [send.refusedRequest, 'post'],
    [send.link('up', 8), 'clear (link 8)'],
  ],
}

const sourceWith = (...names: string[]): Source => ({
  ...{ rules: [], presets: names, keysSpanTopics: false },
  alarmRule: { ack: { withinMs: 600_000, from: 'any' }, minPriority: 'normal', keepsPriority: true },
})

async function outcome(source: Source, input: send.Input): Promise<string> {
  const decision = decide(source, await input())
  const { outcome, rule, priority, key } = outcomeOf(decision)
  if (outcome === 'ring' && rule.origin !== 'preset') return 'unknown'
  const { begins, readings, ringAgainMs } = decision.fault
  const repeats = ringAgainMs === limits.ackDeadlineMs ? 'notice' : readings ? 'readings' : 'repeats'
  const option = begins ? 'begins' : ringAgainMs && repeats
  return [outcome, outcome === 'ring' && priority, option, key && `(${key})`].filter(Boolean).join(' ')
}

test.for(presets)('$name decides about its sender, also beside all other presets', async ({ name }) => {
  const rows = samples[name] ?? []
  expect(rows).not.toEqual([])
  for (const source of [sourceWith(name), sourceWith(...presets.map((each) => each.name))])
    expect(await Promise.all(rows.map(([input]) => outcome(source, input)))).toEqual(
      rows.map(([, each]) => each),
    )
})

test.for(presets)('$name consists of rules that staff could enter', ({ rules }) => {
  const plain = rules.map(({ always: _, begins: __, level: ___, ...rule }): SourceRule => rule)
  expect(plain.map((rule) => sourceRule.parse(rule))).toEqual(plain)
})

test('no preset that a source has not chosen makes it ring', async () => {
  const source = { ...sourceWith(), alarmRule: null }
  for (const [input] of Object.values(samples).flat()) {
    const report = await input()
    expect(decide(source, { ...report, ack: undefined }).action, report.text).not.toBe('ring')
  }
})
