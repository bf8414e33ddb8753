/** Webhooks, monitors and programs. */
import { acknowledge, type Case, endSilence, pause, quiet, ring, silence, wait, withField } from './case.ts'
import { hook, type Input, post } from './inputs.ts'

interface Alert {
  status: 'firing' | 'resolved'
  labels: Record<string, string>
  annotations: Record<string, string>
  startsAt: string
}

export const alert = (instance: string, severity = 'critical', alertname = 'Down'): Alert => ({
  status: 'firing',
  labels: { alertname, instance, severity },
  annotations: { summary: `${instance} is faulty` },
  startsAt: '2027-01-02T19:00:00Z',
})
const resolved = (firing: Alert): Alert => ({ ...firing, status: 'resolved' })

/** A notification of Alertmanager, which groups by alert name. */
export function alertmanager(alerts: Alert[], query = ''): Input {
  const alertname = alerts[0]?.labels.alertname
  const status = alerts.some((each) => each.status === 'firing') ? 'firing' : 'resolved'
  return hook(
    { version: '4', status, groupKey: `{}:{alertname="${alertname}"}`, groupLabels: { alertname }, alerts },
    query,
  )
}

const presets = ['alertmanager']
const [sw1, sw2] = [alert('sw1'), alert('sw2')]

/** Each body must ring with these parts of its content. */
const unknownJson: [id: string, body: object, ...shows: string[]][] = [
  [
    'json_state',
    { device: 'Smoke damper FD-7', state: 'closed', severity: 'critical', message: 'Extract blocked' },
    'FD-7',
    'Extract blocked',
  ],
  ['json_state', { sensor: 'Freezer 4', alarm: true, temperature: -4.5, status: 'OK' }, 'Freezer 4', '-4.5'],
  ['json_state', { text: 'H2S 40 ppm in pit 2', status: 'ok', priority: 'urgent' }, 'H2S 40 ppm'],
  ['json_state', { device: 'Door D9', state: 'open', severity: 'critical' }, 'Door D9'],
  ['json_state', { text: 'Man down', location: 'Tank 14', badge: '0417' }, 'Man down', 'Tank 14', '0417'],
  [
    'json_state2',
    { message: 'Barrier forced while a train approaches', state: 'up', severity: 'emergency' },
    'Barrier forced',
  ],
  ['guessed_recovery', { text: 'Oxygen valve shut', status: 'closed' }, 'Oxygen valve shut'],
  [
    'guessed_recovery',
    { message: 'Fire damper 4 tripped', state: 'closed', severity: 'critical' },
    'Fire damper 4',
  ],
  [
    'guessed_recovery',
    { attachments: [{ color: '#34eb4f', text: 'Storage pool 1 on nas-1 has crashed' }] },
    'Storage pool 1',
  ],
  [
    'guessed_recovery',
    {
      attachments: [
        { color: 'good', text: 'Volume 2 degraded', fields: [{ title: 'Severity', value: 'critical' }] },
      ],
    },
    'Volume 2',
  ],
]

const nurseCall = hook('Nurse call, room 12', 'ack=2m&key=room-12')
const prtg = (status: string, message: string) =>
  hook(`device=Core+switch&sensor=Ping&sensorid=2041&status=${status}&message=${message}`)
const checkmk = (color: string, host: string, state: string) =>
  hook({
    attachments: [
      { color, title: 'Service notification', text: `Host: ${host}\nService: Status\nState: ${state}` },
    ],
  })
const ack = { withinMs: 30_000, from: 'any' }

export const webhookCases: Case[] = [
  ...unknownJson.map(
    ([id, body, ...shows]): Case => ({
      ...{ id, title: `unknown JSON is no recovery: ${shows[0]}` },
      steps: [
        ring('a', hook(body, id === 'guessed_recovery' ? 'ack=10m&priority=urgent' : 'ack=5m'), shows),
        acknowledge(),
      ],
    }),
  ),
  {
    ...{ id: 'json_id', title: 'an id that names the sensor' },
    steps: [
      ring('a', hook({ id: 'gas-7', text: 'Battery low' }), 'Battery low'),
      ring('a', hook({ id: 'gas-7', text: 'Methane 40 % LEL' }), 'Methane'),
    ],
  },
  {
    ...{ id: 'nurse_call', title: 'a second call with the same key' },
    steps: [ring('a', nurseCall, 'room 12'), acknowledge(), ring('a', nurseCall, 'room 12'), acknowledge()],
  },
  {
    ...{ id: 'keyed_return', title: 'the same event in the next shift', members: 'ab', holder: 'a' },
    steps: [
      ...[ring('a', hook('Person in freezer', 'ack=10m&key=f'), 'Person in freezer'), acknowledge()],
      ring('b', { t: 'takeDuty', by: 'b' }, 'taken and still active', { forS: 60 }),
      ...[ring('b', hook('Person in freezer', 'ack=10m&key=f'), 'Person in freezer'), acknowledge('b')],
      ...[
        ring('b', hook('Bell rung'), 'Bell rung'),
        acknowledge('b'),
        ring('b', hook('Bell rung'), 'Bell rung'),
      ],
    ],
  },
  {
    ...{ id: 'note', title: 'a note does not replace the text that escalates', escalates: true },
    steps: [
      ring('a', post({ text: 'Gas leak in hall 2', alarmKey: 'g', ack }), 'Gas leak'),
      quiet(post({ text: 'Ticket 41 created', alarmKey: 'g' }), { reminds: 'a' }),
      ring('c', wait, 'Gas leak in hall 2', { forS: 25, reminds: 'a' }),
    ],
  },
  {
    ...{
      id: 'am_manual',
      title: 'Alertmanager rings the holder for critical and error',
      members: 'ab',
      holder: 'a',
      presets,
    },
    steps: [
      ...[ring('a', alertmanager([alert('db1')]), 'db1 is faulty'), acknowledge()],
      ...[ring('a', alertmanager([alert('db2', 'error', 'Slow')]), 'db2 is faulty'), acknowledge()],
      ...[
        silence(),
        quiet(alertmanager([alert('crac4', 'critical', 'Cooling')])),
        ring('a', endSilence, 'crac4'),
      ],
    ],
  },
  {
    ...{ id: 'am_wizard', title: 'repeats and a partial recovery of a taken group' },
    steps: [
      ...[ring('a', alertmanager([sw1, sw2], 'ack=5m'), ['sw1', 'sw2']), acknowledge()],
      ...[quiet(alertmanager([sw1, sw2], 'ack=5m')), quiet(alertmanager([resolved(sw1), sw2], 'ack=5m'))],
      ...[
        quiet(alertmanager([sw2], 'ack=5m')),
        ring('a', alertmanager([sw2, alert('sw3')], 'ack=5m'), 'sw3'),
      ],
    ],
  },
  {
    ...{ id: 'am_wizard', title: 'the severity info only posts', presets },
    steps: [quiet(alertmanager([alert('kernel', 'info', 'Reboot')], 'ack=5m'))],
  },
  {
    ...{ id: 'am_sil_host', title: 'another host fails while 1 is shelved', presets },
    steps: [
      ...[ring('a', alertmanager([sw1]), 'sw1'), quiet({ t: 'shelve', by: 'a', forS: 3600 })],
      ...[quiet(alertmanager([sw1]), { forS: 70 }), ring('a', alertmanager([sw1, sw2]), 'sw2')],
    ],
  },
  {
    ...{
      id: 'am_two',
      title: 'the recovery at a second Alertmanager does not stop the escalation',
      escalates: true,
    },
    steps: [
      ring('a', alertmanager([alert('scada1')], 'ack=40s'), 'scada1'),
      ring('a', alertmanager([alert('office1')], 'ack=40s'), 'office1'),
      quiet(alertmanager([resolved(alert('office1'))], 'ack=40s'), { reminds: 'a' }),
      ring('c', wait, 'scada1', { forS: 25, reminds: 'a' }),
    ],
  },
  {
    ...{ id: 'beat_watchdog', title: 'the watchdog of Alertmanager is a beat', presets },
    beats: alertmanager([alert('prometheus', 'none', 'Watchdog')]),
    steps: [pause(30), ring('a', { t: 'stopBeats' }, 'Heartbeat missing', { forS: 16 })],
  },
  {
    ...{ id: 'prtg', title: 'PRTG reports Up' },
    rules: [
      withField('status', 'Up', 'clear', { key: '{sensorid}' }),
      withField('status', 'Down', 'ring', { key: '{sensorid}' }),
    ],
    steps: [
      quiet(prtg('Up', 'OK')),
      ring('a', prtg('Down', 'Timeout'), 'Core switch'),
      quiet(prtg('Up', 'OK'), { forS: 70 }),
    ],
  },
  {
    ...{ id: 'checkmk', title: "a printer's recovery does not clear a freezer", escalates: true },
    rules: [
      withField('State', 'OK', 'clear', { key: '{Host} {Service}' }),
      { when: {}, do: 'ring', key: '{Host} {Service}', ack: { withinMs: 40_000, from: 'any' } },
    ],
    steps: [
      ...[
        ring('a', checkmk('#EE0000', 'freezer', 'CRIT'), 'freezer'),
        ring('a', checkmk('#FFDD00', 'printer', 'WARN'), 'printer'),
      ],
      quiet(checkmk('#00CC00', 'printer', 'OK'), { reminds: 'a' }),
      ring('c', wait, 'freezer', { forS: 25, reminds: 'a' }),
    ],
  },
]
