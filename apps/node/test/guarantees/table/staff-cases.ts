/** Duty, escalation, maintenance and shelving. */
import {
  acknowledge,
  type Case,
  containing,
  endSilence,
  pause,
  quiet,
  ring,
  ringing,
  silence,
  wait,
} from './case.ts'
import { upsAlarm } from './equipment-cases.ts'
import { hook, mqtt, syslog, trap } from './inputs.ts'

const onDuty = { members: 'ab', holder: 'a' } as const
/** These cases change a setting, which needs the core, or wait for a holder, which a disconnected site does not. */
const only: Case['only'] = ['healthy node']
const offline = (forS: number) => quiet({ t: 'disconnect', by: 'a' }, { forS })
const keyed = (text: string, query = 'ack=10m') => hook(text, `${query}&key=k`)
const allClear = hook('Back to normal', 'key=k&clear=true')
const link = (specific: number) => trap(`1.3.6.1.6.3.1.1.5.${specific}`, ['1.3.6.1.2.1.2.2.1.1.7', 7])
const missing = 'Heartbeat missing'

const dutyCases: Case[] = [
  {
    ...{ id: 'tutorial', title: "the tutorial's alarm", members: 'ab', escalates: true },
    steps: [
      ring('ab', hook('Pump 3 is hot', 'ack=15s'), 'Pump 3 is hot'),
      ring('c', wait, 'Pump 3 is hot', { forS: 15, reminds: 'ab' }),
    ],
  },
  {
    ...{ id: 'holder_off', title: "the holder's Wi-Fi drops for 5 s, and then for good", ...onDuty, only },
    steps: [
      ...[
        offline(1),
        quiet(hook('Lift 2 stuck'), { forS: 4 }),
        ring('a', { t: 'connect', by: 'a' }, 'Lift 2'),
        acknowledge(),
      ],
      ...[offline(40), ring('b', hook('Lift 3 stuck'), 'Lift 3', { forS: 35 })],
    ],
  },
  {
    ...{ id: 'fleeting', title: 'the holder is offline, and the fault lasts 20 s', ...onDuty },
    steps: [
      ...[offline(50), ring('b', keyed('CO 200 ppm in garage'), 'CO 200 ppm', { forS: 20, orNext: true })],
      ...[quiet(allClear, { forS: 30 }), pause(70), acknowledge('b')],
    ],
  },
  {
    ...{ id: 'fleeting2', title: 'the holder is offline, and a link is down for 22 s', ...onDuty },
    steps: [
      offline(100),
      ring('b', link(3), 'link down', { forS: 22, orNext: true }),
      quiet(link(4), { forS: 30 }),
    ],
  },
  {
    ...{ id: 'fleeting3', title: 'a fault that cleared unheard rings once when the only member returns' },
    steps: [
      ...[offline(5), quiet(keyed('CO 200 ppm')), quiet(allClear, { forS: 40 })],
      ...[ring('a', { t: 'connect', by: 'a' }, 'CO 200 ppm', { forS: 20 }), pause(70), acknowledge()],
    ],
  },
  {
    ...{
      id: 'flap_off',
      title: 'a flapping fault keeps its deadline while the holder is offline',
      ...onDuty,
      escalates: true,
    },
    steps: [
      offline(5),
      ...[1, 2, 3].flatMap(() => [
        quiet(keyed('Pressure surge', 'ack=1m'), { forS: 9, may: 'b' }),
        quiet(allClear, { forS: 9, may: 'b' }),
      ]),
      ring('bc', keyed('Pressure surge', 'ack=1m'), 'Pressure surge', { forS: 15 }),
    ],
  },
  {
    ...{ id: 'muted', title: 'the holder has muted the channel', ...onDuty, only },
    steps: [
      ...[
        quiet({ t: 'mute', by: 'a' }),
        ring('a', hook('Toner dust high', 'ack=10m&priority=high'), 'Toner dust'),
        acknowledge(),
      ],
      ring('a', hook('Grease low', 'ack=10m&priority=normal'), 'Grease low'),
    ],
  },
  {
    ...{ id: 'override_now', title: 'an override starts and ends while the alarm rings', ...onDuty, only },
    steps: [
      ...[
        ring('a', hook('Autoclave fault'), 'Autoclave'),
        ring('b', { t: 'override', by: 'b', forS: 15 }, 'Autoclave'),
      ],
      ring('a', wait, 'Autoclave', { forS: 15 }),
    ],
  },
  {
    ...{ id: 'removed', title: 'the holder is removed while the alarm rings', ...onDuty, only },
    steps: [
      ring('a', hook('Steam leak'), 'Steam leak'),
      ring('b', { t: 'removeMember', by: 'a' }, 'Steam leak'),
    ],
  },
  {
    ...{
      id: 'role_gone',
      title: 'the holder raises an alarm, and the role is removed while another rings',
      ...onDuty,
      only,
    },
    steps: [
      ...[ring('b', { t: 'raise', by: 'a', text: 'I am trapped in the pit' }, 'trapped'), acknowledge('b')],
      ...[ring('a', hook('Silo blocked'), 'Silo blocked'), ring('b', { t: 'removeRole' }, 'Silo blocked')],
    ],
  },
  {
    ...{
      id: 'repeat',
      title: 'the supervisor is offline during all repeats, and then the text changes',
      ...onDuty,
    },
    escalates: { times: 2, afterMs: 8000 },
    steps: [
      ...[
        quiet({ t: 'disconnect', by: 'c' }),
        ring('ab', keyed('Dam level high', 'ack=8s'), 'Dam level high', { forS: 40 }),
      ],
      ring('c', { t: 'connect', by: 'c' }, 'Dam level high', { may: 'ab' }),
      ring('abc', keyed('Dam overflowing', 'ack=8s'), 'Dam overflowing'),
      ...[acknowledge('c', { forS: 1, may: 'abc' }), pause(30)],
    ],
  },
  {
    ...{
      id: 'roll_new',
      title: 'a missing person escalates a roll call, and comes into range',
      members: 'ab',
      escalates: true,
    },
    steps: [
      quiet({ t: 'disconnect', by: 'b' }),
      ring('c', { t: 'raise', by: 'a', text: 'Evacuate hall 5', rollCall: true }, 'Evacuate hall 5', {
        forS: 28,
      }),
      ring('b', { t: 'connect', by: 'b' }, 'Evacuate hall 5', { reminds: 'c' }),
    ],
  },
  {
    ...{
      id: 'beat_again',
      title: 'a taken heartbeat alarm rings the next holder',
      ...onDuty,
      beats: 'url',
      clearWithinMs: 25_000,
    },
    steps: [
      ...[
        ring('a', { t: 'stopBeats' }, missing, { forS: 16 }),
        acknowledge(),
        ring('b', { t: 'takeDuty', by: 'b' }, ['still active', missing]),
      ],
      ring('b', wait, missing, { forS: 15 }),
    ],
  },
  {
    ...{ id: 'beat_delete', title: 'deleting its alarm does not hide a dead sender', beats: 'url', only },
    steps: [
      ring('a', { t: 'stopBeats' }, missing, { forS: 16 }),
      ring('a', { t: 'deleteMessage' }, missing, { forS: 20 }),
    ],
  },
]

const cover = [
  containing('removed', 'ring', { key: '{before}' }),
  containing('fitted', 'clear', { key: '{before}' }),
]

const maintenanceCases: Case[] = [
  {
    ...{ id: 'sil_cancel', title: 'a real alarm 20 s after its cancelled test' },
    steps: [
      ...[silence(), quiet(syslog('Gas in hall 2')), quiet({ t: 'cancel' }), quiet(endSilence, { forS: 12 })],
      ring('a', syslog('Gas in hall 2'), 'Gas in hall 2'),
    ],
  },
  {
    ...{
      id: 'sil_escalated',
      title: 'maintenance starts after the escalation',
      members: 'ab',
      holder: 'a',
      escalates: true,
    },
    steps: [
      ring('abc', keyed('Crane overload', 'ack=8s'), 'Crane overload', { forS: 15 }),
      ...[
        quiet({ t: 'silence', forS: 3600 }, { forS: 1, may: 'abc' }),
        pause(30),
        ring('abc', endSilence, 'Crane overload'),
      ],
    ],
  },
  {
    ...{ id: 'sil_key', title: 'maintenance of an MQTT key' },
    steps: [silence(3600, 'pump-3'), quiet(mqtt('pumps/3', { text: 'Pump 3 dry', key: 'pump-3' }))],
  },
  {
    ...{ id: 'sil_key', title: 'maintenance of the key p1 does not cover p10' },
    steps: [
      silence(3600, 'p1'),
      quiet(hook('P1 hot', 'ack=10m&key=p1')),
      ring('a', hook('P10 hot', 'ack=10m&key=p10'), 'P10 hot'),
    ],
  },
  {
    ...{ id: 'sil_old', title: 'events that were taken before the maintenance' },
    steps: [
      ...['Door open', 'Fan stopped', 'Tank low'].flatMap((text) => [
        ring('a', syslog(text), text),
        acknowledge(),
      ]),
      ...[silence(), quiet(endSilence, { forS: 20 })],
    ],
  },
  {
    ...{ id: 'sil_old', title: 'a fault that the work causes and ends', rules: cover },
    steps: [
      silence(),
      quiet(syslog('Cover removed')),
      quiet(syslog('Cover fitted', 5)),
      quiet(endSilence, { forS: 20 }),
    ],
  },
  {
    ...{ id: 'sil_old', title: 'events during maintenance ring as 1 alarm' },
    steps: [
      ...[silence(), quiet(syslog('Cover removed')), quiet(syslog('Guard open'))],
      ...[ring('a', endSilence, ['Cover removed', 'Guard open'], { forS: 20 }), acknowledge(), pause(70)],
    ],
  },
  {
    ...{ id: 'sil_overlap', title: '2 silences, of which the second ends after a handover', ...onDuty },
    steps: [
      ...[
        silence(),
        quiet({ t: 'silence', forS: 3600, key: 'k', isForEverySource: true }),
        quiet(keyed('Oil pressure low')),
      ],
      ...[quiet(endSilence), quiet({ t: 'takeDuty', by: 'b' }), ring('b', endSilence, 'Oil pressure low')],
    ],
  },
  {
    ...{ id: 'sil_roll', title: 'a detector is tested and reset', members: 'ab' },
    steps: [
      silence(),
      quiet(keyed('FIRE zone 3, evacuate', 'ack=5m&rollCall=true')),
      quiet(allClear),
      quiet(endSilence, { forS: 20 }),
    ],
  },
  {
    ...{ id: 'sil_urgent', title: 'an urgent webhook without a deadline outlasts the maintenance' },
    steps: [silence(), quiet(keyed('Seal leaks', 'priority=urgent')), ring('a', endSilence, 'Seal leaks')],
  },
  {
    ...{
      id: 'sil_urgent',
      title: 'a UPS overload without an alarm rule outlasts the maintenance',
      alarmRule: null,
    },
    steps: [silence(), quiet(upsAlarm(8)), ring('a', endSilence, 'output overload')],
  },
  {
    ...{ id: 'sil_cut', title: 'maintenance expires with an active fault' },
    steps: [silence(30), quiet(keyed('Hydraulic leak')), ring('a', wait, 'Hydraulic leak', { forS: 22 })],
  },
  {
    ...{
      id: 'shelve',
      title: 'a member shelves 1 fault, which rings again afterwards',
      alarmRule: ringing(),
      rules: cover,
    },
    steps: [
      ...[ring('a', syslog('Cover removed'), 'Cover removed'), quiet({ t: 'shelve', by: 'a', forS: 60 })],
      ...[
        quiet(syslog('Cover removed')),
        ring('a', syslog('Guard removed'), 'Guard removed'),
        acknowledge('a', { forS: 25 }),
      ],
      ring('a', wait, 'Cover removed', { forS: 20 }),
    ],
  },
]

export const staffCases: Case[] = [...dutyCases, ...maintenanceCases]
