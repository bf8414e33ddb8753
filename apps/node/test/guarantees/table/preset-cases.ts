/** Senders with a preset, which omit recoveries during their own maintenance, flapping, inhibition or power loss. */
import { acknowledge, type Case, containing, pause, quiet, ring, type Step, wait, withField } from './case.ts'
import { hook, type Input, mail, syslog, trap } from './inputs.ts'

/** An alert is `INSTANCE SEVERITY`, with `resolved` after it if it is over, or `again` if it has started a second time. */
function group(alerts: string[], { monitor = 'am1', query = '', truncatedAlerts = 0 } = {}): Input {
  const listed = alerts.map((each) => {
    const [instance, severity, change] = each.split(' ')
    return {
      status: change === 'resolved' ? 'resolved' : 'firing',
      labels: { alertname: 'Down', instance, severity },
      annotations: { summary: `${instance} is faulty`, rack: `rack of ${instance}` },
      startsAt: `2027-01-02T19:${change === 'again' ? 30 : 10}:00Z`,
    }
  })
  const status = listed.some((each) => each.status === 'firing') ? 'firing' : 'resolved'
  const externalURL = `http://${monitor}:9093`
  return hook({ status, groupKey: '{}:{}', externalURL, truncatedAlerts, alerts: listed }, query)
}

const icinga = (type: string, state: string): Input =>
  mail(
    `[${type}] temp on freezer is ${state}!`,
    ['***** Service Monitoring on icinga-1 *****', 'Service: temp', 'Host:    freezer'].join('\r\n'),
  )
const checkmk = (event: string): Input =>
  mail(`Check_MK: freezer/Temp ${event}`, ['Host: freezer', 'Service: Temp', `Event: ${event}`].join('\r\n'))
const zabbix = (...lines: string[]): Input =>
  mail('Cold chain', [...lines, 'Original problem ID: 501'].join('\r\n'))
const prtg = (status: string): Input =>
  hook(String(new URLSearchParams({ device: 'Core switch', status, sensorid: '2041' })), '')
const kuma = (important: boolean): Input =>
  hook({ heartbeat: { status: 0, important }, monitor: { id: 7, name: 'Gate' }, msg: '[Gate] [Down]' }, '')
const grafana = hook({ state: 'no_data', ruleId: 7, ruleName: 'Too warm' }, '')
const apc = (number: number, text: string): Input =>
  trap(`1.3.6.1.4.1.318.0.${number}`, ['1.3.6.1.4.1.318.2.3.3.0', text])
const upsmon = (text: string): Input => syslog(text, 5, 'upsmon[811]')

const ups = '1.3.6.1.2.1.33'
const onBattery = (seconds: number): Input => trap(`${ups}.2.1`, [`${ups}.1.2.2.0`, seconds])
const upsAlarm = (change: 'added' | 'removed', wellKnown: number): Input =>
  trap(`${ups}.2.${change === 'added' ? 3 : 4}`, [`${ups}.1.6.2.1.2.1`, { oid: `${ups}.1.6.3.${wellKnown}` }])
const selfTest = (result: number): Input => trap(`${ups}.2.2`, [`${ups}.1.7.3.0`, result])

const taken = (input: Input, shows: string): Step[] => [ring('a', input, shows), acknowledge()]
/** An alarm that still rang would remind its recipient within this time. */
const clears = (input: Input): Step => quiet(input, { forS: 70 })

const of = (
  preset: string,
  id: string,
  title: string,
  steps: (Step | Step[])[],
  more: Partial<Case> = {},
): Case => ({
  ...{ id, title, presets: [preset], steps: steps.flat() },
  ...more,
})

const soon = { query: 'ack=40s' }
const escalatesWith = (text: string): Step => ring('c', wait, text, { forS: 25, reminds: 'a' })

const groupCases: Case[] = [
  of('alertmanager', 'am', 'a group grows, shrinks, resolves and returns', [
    taken(group(['pacs1 critical']), 'pacs1'),
    quiet(group(['pacs1 critical'])),
    taken(group(['pacs1 critical', 'pacs2 critical']), 'pacs2'),
    quiet(group(['pacs1 critical resolved', 'pacs2 critical'])),
    quiet(group(['pacs2 critical resolved'])),
    taken(group(['pacs1 critical again']), 'pacs1'),
    quiet(group(['watchdog none'])),
    ring('a', group(['engine']), 'engine'),
  ]),
  of('alertmanager', 'am_inhibit', 'a warning ends while a critical alert inhibits it', [
    ring('a', group(['db1 warning']), 'db1'),
    ring('a', group(['db2 critical']), 'db2'),
    clears(group(['db2 critical resolved'])),
    ring('a', group(['db1 warning']), 'db1'),
  ]),
  of('alertmanager', 'am_info', 'alerts that never ring neither ring nor hold an alarm', [
    taken(group(['pump critical', 'watchdog none']), 'pump'),
    quiet(group(['pump critical', 'watchdog none', 'kernel info'])),
    ring('a', group(['pump critical again', 'watchdog none', 'kernel info']), 'pump'),
    clears(group(['pump critical resolved', 'watchdog none', 'kernel info'])),
    ring('a', group(['fan critical', 'watchdog none']), 'fan'),
    clears(group(['watchdog none'])),
  ]),
  {
    ...{ id: 'am_info', title: 'without the preset, a new info alert rings if the URL asks for it' },
    steps: [
      ...taken(group(['pump critical'], soon), 'pump'),
      ring('a', group(['pump critical', 'kernel info'], soon), 'kernel'),
    ],
  },
  ...[
    containing('testlab01', 'ignore'),
    withField('instance', 'testlab01', 'ignore'),
    withField('rack', 'rack of testlab01', 'ignore'),
  ].map((rule) =>
    of(
      'alertmanager',
      'am_ignore',
      'an ignored test host shares a group with the PACS server',
      [ring('a', group(['testlab01 critical', 'pacs warning']), 'pacs')],
      { rules: [rule] },
    ),
  ),
  of(
    'alertmanager',
    'am_ignore',
    'an ignored test host neither rings nor holds the alarm of its group',
    [
      taken(group(['pacs warning']), 'pacs'),
      quiet(group(['pacs warning', 'testlab01 critical'])),
      ring('a', group(['pacs warning again', 'testlab01 critical']), 'pacs'),
      clears(group(['pacs warning resolved', 'testlab01 critical'])),
    ],
    { rules: [withField('instance', 'testlab01', 'ignore')] },
  ),
  of(
    'alertmanager',
    'am_two',
    'a second Alertmanager reports and resolves another host',
    [
      ring('a', group(['pacs critical'], soon), 'pacs'),
      ring('a', group(['clinic critical'], { ...soon, monitor: 'am2' }), 'clinic'),
      quiet(group(['clinic critical resolved'], { ...soon, monitor: 'am2' }), { reminds: 'a' }),
      escalatesWith('pacs'),
    ],
    { escalates: true },
  ),
  of(
    'alertmanager',
    'am_two',
    'a second Alertmanager of the same name resolves another host',
    [
      ring('a', group(['pacs critical'], soon), 'pacs'),
      quiet(group(['clinic critical resolved'], soon), { reminds: 'a' }),
      pause(8, { reminds: 'a' }),
      escalatesWith('pacs'),
    ],
    { escalates: true },
  ),
  of(
    'alertmanager',
    'am_truncated',
    'a truncated list may hide the alert that rings',
    [
      ring('a', group(['pacs critical'], soon), 'pacs'),
      ring('a', group(['kernel info'], { ...soon, truncatedAlerts: 1 }), 'kernel'),
      pause(8, { reminds: 'a' }),
      escalatesWith('pacs'),
    ],
    { escalates: true },
  ),
]

const monitorCases: Case[] = [
  of('uptime-kuma', 'kuma_maintenance', 'a second outage after a recovery during maintenance', [
    taken(kuma(true), 'Gate'),
    quiet(kuma(false)),
    ring('a', kuma(true), 'Gate'),
  ]),
  of('grafana-legacy', 'grafana_pause', 'a second outage after a recovery during a pause', [
    taken(grafana, 'Too warm'),
    ring('a', grafana, 'Too warm'),
  ]),
  of('icinga', 'icinga_flapping', 'a service flaps, and settles as critical', [
    ring('a', icinga('PROBLEM', 'CRITICAL'), 'CRITICAL'),
    quiet(icinga('RECOVERY', 'OK')),
    taken(icinga('FLAPPINGSTART', 'CRITICAL'), 'FLAPPINGSTART'),
    ring('a', icinga('FLAPPINGEND', 'CRITICAL'), 'CRITICAL'),
  ]),
  of('icinga', 'icinga_flapping', 'a service flaps, settles as OK, and fails', [
    ring('a', icinga('PROBLEM', 'CRITICAL'), 'CRITICAL'),
    quiet(icinga('FLAPPINGSTART', 'OK'), { may: 'a' }),
    clears(icinga('FLAPPINGEND', 'OK')),
    ring('a', icinga('PROBLEM', 'CRITICAL'), 'CRITICAL'),
  ]),
  of('icinga', 'icinga_downtime', 'notices name the state of a taken fault', [
    taken(icinga('PROBLEM', 'CRITICAL'), 'CRITICAL'),
    ...['PROBLEM', 'ACKNOWLEDGEMENT', 'DOWNTIMESTART'].map((type) => quiet(icinga(type, 'CRITICAL'))),
    taken(icinga('DOWNTIMEEND', 'CRITICAL'), 'CRITICAL'),
    quiet(icinga('DOWNTIMESTART', 'CRITICAL')),
    quiet(icinga('DOWNTIMEEND', 'OK')),
    ring('a', icinga('PROBLEM', 'CRITICAL'), 'CRITICAL'),
  ]),
  of('icinga', 'icinga_unknown', 'a worse state of the same priority', [
    taken(icinga('PROBLEM', 'WARNING'), 'WARNING'),
    taken(icinga('PROBLEM', 'UNKNOWN'), 'UNKNOWN'),
    quiet(icinga('PROBLEM', 'WARNING')),
  ]),
  of('checkmk', 'checkmk_downtime', 'a second outage after a recovery during a downtime', [
    taken(checkmk('OK -> CRIT'), 'CRIT'),
    quiet(checkmk('Downtime Start (CRIT)')),
    quiet(checkmk('Downtime End (OK)')),
    taken(checkmk('OK -> CRIT'), 'CRIT'),
    quiet(checkmk('CRIT -> CRIT')),
    ring('a', checkmk('OK -> CRIT'), 'CRIT'),
  ]),
  of('checkmk', 'checkmk_flapping', 'a service flaps, and settles as critical', [
    ring('a', checkmk('OK -> CRIT'), 'CRIT'),
    quiet(checkmk('CRIT -> OK')),
    taken(checkmk('Started Flapping'), 'Flapping'),
    ring('a', checkmk('Stopped Flapping (CRIT)'), 'CRIT'),
  ]),
  of('prtg', 'prtg_pause', 'a second outage after a recovery during a pause', [
    taken(prtg('Warning'), 'Warning'),
    taken(prtg('Down (before: Warning)'), 'Down'),
    ...['Down ESCALATION', 'Down (Acknowledged)', 'Down ended (now: Paused)'].map((each) =>
      quiet(prtg(each)),
    ),
    ring('a', prtg('Down'), 'Down'),
  ]),
  of('zabbix', 'zabbix_service', "a service's recovery and a cancelled escalation", [
    ring('a', zabbix('Service problem started at 19:10:00 on 2027.01.02'), 'Cold chain'),
    clears(zabbix('Service "Cold chain" has been resolved at 19:15:00 on 2027.01.02')),
    ring('a', zabbix('Problem started at 19:20:00 on 2027.01.02'), 'Cold chain'),
    clears(
      zabbix(
        'NOTE: Escalation canceled: host "freezer" disabled.',
        'Problem started at 19:20:00 on 2027.01.02',
      ),
    ),
  ]),
]

const powerCases: Case[] = [
  of('ups-mib', 'ups', 'a power cut, self-tests and a network scan', [
    taken(onBattery(1), 'on battery'),
    quiet(onBattery(61)),
    taken(upsAlarm('added', 3), 'low battery'),
    quiet(upsAlarm('removed', 2)),
    taken(onBattery(1), 'on battery'),
    quiet(selfTest(1)),
    taken(selfTest(3), 'doneError'),
    quiet(trap('1.3.6.1.6.3.1.1.5.5')),
  ]),
  of('ups-mib', 'ups_counter', 'a second power cut after a lost all-clear', [
    taken(onBattery(600), 'on battery'),
    taken(onBattery(0), 'on battery'),
    pause(120),
    ring('a', onBattery(1), 'on battery'),
  ]),
  of('apc', 'apc', 'an overload during a power cut', [
    taken(apc(5, 'On battery power'), 'On battery'),
    taken(apc(2, 'The load exceeds 100%'), 'The load'),
    quiet(apc(9, 'No longer on battery power')),
    quiet(apc(10, 'Passed a self-test')),
  ]),
  of('nut', 'nut', 'a power cut, and lost communication after a restart of upsmon', [
    ring('a', upsmon('UPS pacs@localhost on battery'), 'on battery'),
    clears(upsmon('UPS pacs@localhost on line power')),
    taken(upsmon('Communications with UPS pacs@localhost lost'), 'lost'),
    quiet(upsmon('UPS pacs@localhost is unavailable')),
    ring('a', upsmon('Communications with UPS pacs@localhost lost'), 'lost'),
  ]),
]

export const presetCases: Case[] = [...groupCases, ...monitorCases, ...powerCases]
