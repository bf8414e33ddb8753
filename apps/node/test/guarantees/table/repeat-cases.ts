/** Readings, repeats, roll calls and delays: the reports that may stay quiet, and those that must not. */
import {
  acknowledge,
  type Case,
  containing,
  outageEnds,
  outageStarts,
  pause,
  quiet,
  ring,
  ringing,
  wait,
  withField,
} from './case.ts'
import { mail, mqtt, syslog, trap } from './inputs.ts'

const rollCall = { ack: { withinMs: 600_000, from: 'all', rollCall: true }, minPriority: 'normal' } as const
const fireRules = [
  containing('FIRE', 'ring', { key: '{after}', priority: 'urgent' }),
  containing('RESTORE', 'clear', { key: '{after}' }),
]
const [boilerFire, icuFire] = [syslog('FIRE Utility plant boiler room'), syslog('FIRE Main building ICU')]
const safe = quiet({ t: 'acknowledge', by: 'a', answer: 'safe' }, { reminds: 'b' })

const panel = '1.3.6.1.4.1.32473.7'
const gas = (text: string) => trap(`${panel}.0.1`, [`${panel}.1.1`, 'Oxygen'], [`${panel}.1.2`, text])
const [reserve, pressure] = [gas('Reserve in use'), gas('Line pressure low')]

const sump = (toState: string) => mqtt('bms/events', { object: 'Sump level', toState })
const [high, normal] = [sump('high-limit'), sump('normal')]
const sumpRules = (delayMs: number) => [
  withField('toState', 'high-limit', 'ring', { key: '{object}', delayMs }),
  withField('toState', 'normal', 'clear', { key: '{object}' }),
]
const chatter = Array.from({ length: 6 }, () => [quiet(high, { forS: 2 }), quiet(normal, { forS: 1 })]).flat()

const doorRules = (more = {}) => [
  containing('open', 'ring', { key: '{before}', delayMs: 30_000, ...more }),
  containing('closed', 'clear', { key: '{before}' }),
]
const [doorOpen, doorClosed] = [syslog('Door 4 open', 4), syslog('Door 4 closed', 6)]

export const repeatCases: Case[] = [
  {
    ...{ id: 'fire_rollcall', title: 'a fire in another building joins the roll call', members: 'ab' },
    ...{ alarmRule: rollCall, rules: fireRules },
    steps: [
      ...[ring('ab', boilerFire, 'boiler room'), safe, ring('ab', icuFire, 'ICU')],
      ...[boilerFire, icuFire].map((repeat) => quiet(repeat, { reminds: 'b' })),
      quiet(syslog('RESTORE Main building ICU', 6), { reminds: 'b' }),
      ring('ab', icuFire, 'ICU'),
    ],
  },
  {
    ...{ id: 'fire_rollcall', title: 'the second fire comes during an outage', members: 'ab' },
    ...{ alarmRule: rollCall, rules: fireRules },
    steps: [
      ...[ring('ab', boilerFire, 'boiler room'), safe, outageStarts({ may: 'b' })],
      ...[ring('ab', icuFire, 'ICU'), outageEnds({ may: 'ab' })],
    ],
  },
  {
    ...{ id: 'rollcall_all', title: 'a second fire after everyone has answered' },
    ...{ alarmRule: rollCall, rules: fireRules },
    steps: [ring('a', boilerFire, 'boiler room'), safe, ring('a', icuFire, 'ICU')],
  },
  {
    ...{ id: 'gas', title: 'a panel repeats 2 taken faults with 1 key in turn' },
    rules: [withField('trap', `${panel}.0.1`, 'ring', { key: `{${panel}.1.1}`, repeats: true })],
    steps: [
      ...[ring('a', reserve, 'Reserve in use'), acknowledge(), quiet(reserve)],
      ...[ring('a', pressure, 'Line pressure low'), quiet(reserve), acknowledge()],
      ...[reserve, pressure, reserve, pressure].map((repeat) => quiet(repeat, { forS: 4 })),
    ],
  },
  {
    ...{ id: 'reading_worse', title: "the sender's severity rises although the rule sets the priority" },
    rules: [containing('Oxygen', 'ring', { key: 'oxygen', priority: 'high', readings: true })],
    steps: [
      ...[ring('a', syslog('Oxygen tank at 20 %', 4), '20 %'), acknowledge()],
      ...[quiet(syslog('Oxygen tank at 18 %', 4)), ring('a', syslog('Oxygen tank at 2 %', 0), '2 %')],
    ],
  },
  {
    ...{ id: 'reading_other', title: 'a reading differs only in its numbers' },
    rules: [containing('Blood fridge', 'ring', { key: 'fridge', readings: true })],
    steps: [
      ...[ring('a', mail('Blood fridge 2: high temperature 9.1 C'), '9.1'), acknowledge()],
      quiet(mail('Blood fridge 2: high temperature 12.4 C')),
      ring('a', mail('Blood fridge 2: mains power failure'), 'mains power failure'),
    ],
  },
  {
    ...{ id: 'bms', title: 'a float switch chatters, and then stays up', rules: sumpRules(10_000) },
    steps: [...chatter, pause(15), quiet(high, { forS: 7 }), ring('a', wait, 'Sump level')],
  },
  {
    ...{ id: 'delay_deadline', title: 'the deadline counts from the end of the delay', escalates: true },
    ...{ alarmRule: ringing(20), rules: doorRules() },
    steps: [
      ...[quiet(doorOpen, { forS: 15 }), quiet(doorOpen, { forS: 12 })],
      ...[
        ring('a', wait, 'Door 4 open', { forS: 18 }),
        ring('c', wait, 'Door 4 open', { forS: 15, reminds: 'a' }),
      ],
    ],
  },
  {
    ...{ id: 'delay_worse', title: 'a rise of severity ends the delay', rules: doorRules() },
    steps: [quiet(doorOpen), ring('a', syslog('Door 4 open', 1), 'Door 4 open')],
  },
  {
    ...{ id: 'delay_latching', title: 'a brief latching fault rings', rules: doorRules({ latching: true }) },
    steps: [quiet(doorOpen), quiet(doorClosed, { forS: 18 }), ring('a', wait, 'Door 4 open')],
  },
  {
    ...{ id: 'delay_outage', title: 'a delay during an outage', rules: doorRules() },
    steps: [
      ...[outageStarts(), quiet(doorOpen), quiet(doorClosed, { forS: 30 }), quiet(doorOpen, { forS: 26 })],
      ...[ring('a', wait, 'Door 4 open', { forS: 12 }), outageEnds({ may: 'a' })],
    ],
  },
]
