/** An active fault always has an owner: after a change of people, at a handover, and at the end of shelving or maintenance. */
import {
  acknowledge,
  type Case,
  containing,
  endSilence,
  outageEnd,
  outageEnds,
  outageStarts,
  pause,
  quiet,
  recoveryS,
  ring,
  ringing,
  silence,
  together,
  wait,
  withField,
} from './case.ts'
import { mail, mqtt, syslog } from './inputs.ts'

const onDuty = { members: 'ab', holder: 'a' } as const
/** These cases change a setting, which needs the core. */
const only: Case['only'] = ['healthy node']
const tripping = [
  containing('tripped', 'ring', { key: '{before}' }),
  containing('running', 'clear', { key: '{before}' }),
]
const taken = (text: string) => [ring('a', syslog(text, 3), text), acknowledge()]

const peopleCases: Case[] = [
  {
    ...{ id: 'holder_suspended', title: 'the holder takes a fault and is suspended', ...onDuty, only },
    rules: [containing('high temperature', 'ring', { key: '{before}', readings: true })],
    steps: [
      ...[ring('a', mail('Vaccine fridge high temperature 9.1 C'), '9.1 C'), acknowledge()],
      ring('b', { t: 'suspend', by: 'a' }, 'Vaccine fridge'),
    ],
  },
  {
    ...{ id: 'holder_suspended_ringing', title: 'the holder is suspended while it rings', ...onDuty, only },
    steps: [
      ring('a', syslog('Dialysis water conductivity high', 3), 'Dialysis'),
      ring('b', { t: 'suspend', by: 'a' }, 'Dialysis'),
    ],
  },
  {
    ...{ id: 'taker_removed', title: 'the taker is removed, and there is no duty role', members: 'ab', only },
    rules: tripping,
    steps: [
      ...[ring('ab', syslog('Chiller 1 tripped'), 'Chiller 1'), acknowledge('a', { reminds: 'b' })],
      ...[ring('b', { t: 'removeMember', by: 'a' }, 'Chiller 1'), acknowledge('b'), pause(10)],
    ],
  },
  {
    ...{ id: 'taker_copy', title: 'a supervisor who is no member owns a fault until suspended', only },
    ...{ escalates: true, rules: tripping, alarmRule: ringing(15) },
    steps: [
      ring('ac', syslog('Boiler tripped'), 'Boiler', { forS: 20 }),
      ...[acknowledge('c', { reminds: 'a' }), pause(20), ring('a', { t: 'suspend', by: 'c' }, 'Boiler')],
    ],
  },
  {
    ...{ id: 'forgot', title: 'a taken fault rings again after the time to clear it' },
    ...{ rules: tripping, clearWithinMs: 30_000 },
    steps: [...taken('Sump pump tripped'), ring('a', wait, 'Sump pump', { forS: 30 })],
  },
  {
    ...{ id: 'duty_shift', title: 'the night shift is told of a taken fault, and rung for the others' },
    ...{ ...onDuty, rules: tripping },
    steps: [
      ...[...taken('Chiller 1 tripped'), ring('a', syslog('Chiller 2 tripped', 3), 'Chiller 2')],
      ring('b', { t: 'takeDuty', by: 'b' }, ['taken and still active', 'Chiller 1']),
      ...[acknowledge('b'), ring('b', syslog('Chiller 3 tripped', 3), 'Chiller 3')],
    ],
  },
  {
    ...{ id: 'duty_offline', title: "the holder's phone is out of Wi-Fi", ...onDuty, only },
    steps: [
      ...[...taken('Steriliser 2 cycle aborted'), quiet({ t: 'disconnect', by: 'a' }, { forS: 1 })],
      ring('b', syslog('Boiler 1 lockout', 3), 'Boiler 1', { forS: 35 }),
    ],
  },
]

const fire = [
  containing('RESTORE', 'clear', { key: '{after}' }),
  containing('FIRE', 'ring', { key: '{after}', priority: 'urgent' }),
]
const points = [
  withField('state', 'alarm', 'ring', { key: '{point}' }),
  withField('state', 'normal', 'clear', { key: '{point}' }),
]
const point = (name: string, state: string, more = {}) => mqtt('bms/alarms', { point: name, state, ...more })
const shelve = (forS: number) => ({ t: 'shelve', by: 'a', forS }) as const

const silenceCases: Case[] = [
  {
    ...{ id: 'maintenance', title: 'of 2 tested zones, 1 is still in alarm at the end', rules: fire },
    steps: [
      ...[silence(), quiet(syslog('FIRE Zone 3 Kitchen')), quiet(syslog('RESTORE Zone 3 Kitchen', 5))],
      ...[quiet(syslog('FIRE Zone 4 Laundry')), ring('a', endSilence, 'Laundry'), acknowledge(), pause(20)],
    ],
  },
  {
    ...{ id: 'maintenance', title: 'welding in 1 zone, and a fire in another', rules: fire },
    steps: [
      ...[silence(3600, 'Zone 5 Workshop'), quiet(syslog('FIRE Zone 5 Workshop'))],
      ring('a', syslog('FIRE Zone 6 Pharmacy'), 'Pharmacy'),
    ],
  },
  {
    ...{ id: 'maintenance_case', title: 'the key is typed in another case', rules: tripping },
    steps: [silence(3600, 'PUMP 5'), quiet(syslog('Pump 5 tripped'))],
  },
  {
    ...{ id: 'shelved_worse', title: "the sender's level rises, and the rule sets the priority" },
    rules: [containing('Oxygen', 'ring', { key: 'oxygen', priority: 'urgent' })],
    steps: [
      ...[ring('a', syslog('Oxygen supply low', 4), 'supply low'), quiet(shelve(3600))],
      ...[quiet(syslog('Oxygen supply low', 4)), ring('a', syslog('Oxygen supply empty', 0), 'supply empty')],
    ],
  },
  {
    ...{ id: 'maintenance_event', title: 'a fault without a key escalates after the maintenance' },
    ...{ escalates: true, alarmRule: ringing(20) },
    steps: [
      ...[silence(), quiet(syslog('Freezer 2 compressor failed'), { forS: 30 })],
      ...[ring('a', endSilence, 'compressor'), ring('c', wait, 'compressor', { forS: 20, reminds: 'a' })],
    ],
  },
  {
    ...{ id: 'maintenance_taken', title: 'a fault was taken before the maintenance', rules: tripping },
    steps: [...taken('Fan 1 tripped'), silence(), ring('a', endSilence, 'Fan 1'), acknowledge(), pause(10)],
  },
  {
    ...{ id: 'shelve_taken', title: 'a fault was taken before it was shelved', rules: tripping },
    steps: [
      ...[...taken('Fan 2 tripped'), quiet({ t: 'shelveTaken', by: 'a', forS: 20 }), pause(8)],
      ...[ring('a', wait, 'Fan 2', { forS: 10 }), acknowledge(), pause(10)],
    ],
  },
  {
    ...{ id: 'shelve', title: 'a shelved fault repeats, returns and becomes urgent', rules: points },
    steps: [
      ...[ring('a', point('AHU-1 filter', 'alarm'), 'AHU-1'), quiet(shelve(3600))],
      ...['alarm', 'normal', 'alarm'].map((state) => quiet(point('AHU-1 filter', state))),
      ...[ring('a', point('Theatre 2 pressure', 'alarm'), 'Theatre 2'), acknowledge()],
      ring(
        'a',
        point('AHU-1 filter', 'alarm', { priority: 'urgent', text: 'filter collapsed' }),
        'collapsed',
      ),
    ],
  },
  {
    ...{ id: 'shelve', title: 'shelving ends while the fault is active', rules: points },
    steps: [
      ...[ring('a', point('AHU-9 frost', 'alarm'), 'AHU-9'), quiet(shelve(20))],
      ring('a', wait, 'AHU-9', { forS: 20 }),
    ],
  },
]

const many = (count: number, text: string, severity: number) =>
  Array.from({ length: count }, (_, index) => syslog(`${text} ${index}`, severity))

const callCases: Case[] = [
  {
    ...{ id: 'staff', title: 'a nurse calls a team in which everyone must acknowledge', members: 'ab' },
    steps: [ring('b', { t: 'raise', by: 'a', text: 'Cardiac arrest, bed 4', isForEveryone: true }, 'bed 4')],
  },
  {
    ...{
      id: 'heartbeat',
      title: 'a logger that reports by mail falls silent',
      beats: mail('Logger is running'),
      only,
    },
    rules: [containing('Logger is running', 'ignore')],
    steps: [
      quiet(mail('Logger is running')),
      ring('a', { t: 'stopBeats' }, 'Heartbeat missing', { forS: 16 }),
    ],
  },
  {
    ...{ id: 'flood', title: 'an emergency follows 300 warnings', only },
    steps: [
      ring(
        'a',
        together(...many(300, 'Filter warning', 4), syslog('Oxygen plant emergency', 0)),
        'Oxygen plant',
      ),
    ],
  },
  {
    ...{ id: 'storm', title: "a call follows 1,300 posted lines, above the source's rate limit", only },
    rules: [containing('trend', 'post'), containing('CALL', 'ring', { key: '{after}' })],
    steps: [ring('a', together(...many(1300, 'trend', 5), syslog('CALL Room 5', 5)), 'Room 5')],
  },
  {
    ...{ id: 'nurse_mail', title: 'a cord is pulled again 3 s after its acknowledgement' },
    steps: [
      ...[ring('a', mail('Emergency call WC Ward 2'), 'WC Ward 2'), acknowledge('a', { forS: 3 })],
      ring('a', mail('Emergency call WC Ward 2'), 'WC Ward 2'),
    ],
  },
]

const cutLink: Case['only'] = ['cut link']
const repeating = [containing('tripped', 'ring', { key: '{before}', repeats: true }), ...tripping.slice(1)]

const edgeCases: Case[] = [
  {
    ...{ id: 'edge_up', title: 'an alarm of the site rings the core', atCore: 'a', only: cutLink },
    steps: [
      ring('a', mail('Clinic vaccine fridge 9 C'), 'vaccine fridge'),
      acknowledge(),
      outageStarts(),
      outageEnds(),
    ],
  },
  {
    ...{ id: 'edge_duty', title: 'the link has just failed, and the holder is at the core' },
    ...{ ...onDuty, atCore: 'a', only: cutLink },
    steps: [
      ...[outageStarts({ forS: 0 }), ring('b', syslog('Clinic oxygen low'), 'oxygen low', { forS: 35 })],
      ...[acknowledge('b'), outageEnds()],
    ],
  },
  {
    ...{
      id: 'edge_gone',
      title: 'a fault comes and goes at an empty site',
      atCore: 'a',
      rules: tripping,
      only: cutLink,
    },
    steps: [
      ...[outageStarts(), quiet(syslog('Alarm loop tripped')), quiet(syslog('Alarm loop running', 5))],
      ring('a', outageEnd, 'Alarm loop', { forS: recoveryS }),
    ],
  },
  {
    ...{ id: 'edge_human', title: 'a nurse raises an alarm during the outage', members: 'ab', only: cutLink },
    steps: [ring('b', { t: 'raise', by: 'a', text: 'Collapse in waiting room' }, 'Collapse')],
  },
  {
    ...{
      id: 'edge_taken',
      title: 'the site takes a fault, and the core sleeps on',
      members: 'ab',
      atCore: 'b',
    },
    ...{ rules: tripping, only: cutLink },
    steps: [outageStarts(), ...taken('Pump tripped'), outageEnds()],
  },
  {
    ...{
      id: 'edge_coreesc',
      title: 'a fault that the core took gets another text',
      members: 'ab',
      atCore: 'b',
    },
    ...{ rules: tripping, only: cutLink },
    steps: [
      ...[ring('ab', syslog('Freezer tripped', 3), 'Freezer'), acknowledge('b'), outageStarts()],
      ...[ring('a', syslog('Freezer tripped again, -10 C', 3), '-10 C'), acknowledge(), outageEnds()],
    ],
  },
  {
    ...{
      id: 'edge_return',
      title: 'a taken fault repeats, clears and returns',
      rules: repeating,
      only: cutLink,
    },
    steps: [
      ...[
        ...taken('Chiller tripped'),
        quiet(syslog('Chiller tripped', 3)),
        quiet(syslog('Chiller running', 5)),
      ],
      ring('a', syslog('Chiller tripped', 3), 'Chiller'),
    ],
  },
]

export const ownerCases: Case[] = [...peopleCases, ...silenceCases, ...callCases, ...edgeCases]
