/** People's alarms, second calls and escalation at a node that cannot store anything. */
import {
  type Action,
  acknowledge,
  type Case,
  containing,
  outageEnd,
  outageEnds,
  outageStarts,
  pause,
  quiet,
  ring,
  ringing,
  silence,
  together,
  wait,
} from './case.ts'
import { hook, type Input, mail, mqtt, syslog, trap } from './inputs.ts'

const only: Case['only'] = ['lost quorum', 'full disk']
const key = '{before}'
const rules = [containing('tripped', 'ring', { key, repeats: true }), containing('running', 'clear', { key })]
const [tripped, running] = [syslog('Chiller tripped'), syslog('Chiller running')]
const silenced = quiet({ t: 'silencePager', by: 'a' })
const raise = (text: string, fields: { rollCall?: true; deadlineS?: number | null } = {}): Action => ({
  ...{ t: 'raise', by: 'b', text },
  ...fields,
})

const peopleCases: Case[] = [
  {
    ...{ id: 'quorum_person', title: 'a nurse raises an alarm, which is stored once', members: 'ab', only },
    steps: [
      ...[outageStarts(), ring('a', raise('Cardiac arrest'), 'Cardiac arrest'), silenced],
      ...[ring('a', outageEnd, 'Cardiac arrest'), acknowledge(), pause(70)],
    ],
  },
  {
    ...{ id: 'quorum_person_again', title: 'a person calls again after Silence', members: 'ab', only },
    steps: [
      ...[outageStarts(), ring('a', raise('Help in room 4'), 'room 4'), silenced],
      ...[ring('a', raise('Help in room 4'), 'room 4'), outageEnds({ may: 'a' })],
    ],
  },
  {
    ...{ id: 'quorum_urgent', title: 'an urgent message rings, and does not escalate', members: 'ab' },
    ...{ escalates: true, only },
    steps: [
      ...[outageStarts(), ring('a', raise('Call me about bed 4', { deadlineS: null }), 'bed 4'), silenced],
      outageEnds({ may: 'a' }),
    ],
  },
  {
    ...{ id: 'quorum_roll_call', title: 'a roll call', members: 'ab', only },
    steps: [
      ...[outageStarts(), ring('a', raise('Muster now', { rollCall: true }), 'Muster now')],
      ring('a', outageEnd, 'Muster now'),
    ],
  },
  {
    ...{ id: 'quorum_person_esc', title: 'a person’s alarm escalates', members: 'ab', escalates: true, only },
    steps: [
      ...[outageStarts(), ring('a', raise('Cardiac arrest', { deadlineS: 20 }), 'Cardiac arrest')],
      ...[ring('c', wait, 'Cardiac arrest', { forS: 20, reminds: 'a' }), outageEnds({ may: 'ac' })],
      ...[acknowledge('c', { reminds: 'a' }), pause(30)],
    ],
  },
]

const secondCall = (id: string, call: Input): Case => ({
  ...{ id, title: 'the same patient calls again after Silence', alarmRule: ringing(), only },
  steps: [
    ...[outageStarts(), ring('a', call, 'Room 12'), silenced, pause(10), ring('a', call, 'Room 12')],
    ...[silenced, ring('a', outageEnd, 'Room 12'), acknowledge()],
  ],
})

const maker = '1.3.6.1.4.1.32473'
const protocols = [
  syslog('FIRE Zone 2'),
  trap(`${maker}.0.5`, [`${maker}.1.1`, 'FIRE Zone 2']),
  mail('FIRE Zone 2'),
  mqtt('lifts/1', 'FIRE Zone 2'),
  hook('FIRE Zone 2'),
]

const equipmentCases: Case[] = [
  secondCall('quorum_call.1', syslog('CALL Room 12')),
  secondCall('quorum_call_webhook', hook({ text: 'CALL Room 12' }, '')),
  ...protocols.map((input, index) => ({
    ...{ id: `quorum_protocols.${index + 1}`, title: 'every protocol rings', only },
    steps: [outageStarts(), ring('a', input, 'FIRE Zone 2'), outageEnds({ may: 'a' })],
  })),
  {
    ...{ id: 'quorum_after.1', title: 'the alarm rings when it is stored, and can be taken', rules, only },
    steps: [outageStarts(), ring('a', tripped, 'Chiller'), ring('a', outageEnd, 'Chiller'), acknowledge()],
  },
  {
    ...{ id: 'quorum_taken.1', title: 'a taken fault is repeated', rules, only },
    steps: [ring('a', tripped, 'Chiller'), acknowledge(), outageStarts(), quiet(tripped), outageEnds()],
  },
  {
    ...{ id: 'quorum_taken.2', title: 'the taken fault stays quiet afterwards', rules, only },
    steps: [
      ...[ring('a', tripped, 'Chiller'), acknowledge(), outageStarts(), quiet(tripped), outageEnds()],
      quiet(tripped),
    ],
  },
  {
    ...{ id: 'quorum_return.1', title: 'a taken repeating fault clears and returns', rules, only },
    steps: [
      ...[ring('a', tripped, 'Chiller'), acknowledge(), outageStarts(), quiet(running)],
      ...[ring('a', tripped, 'Chiller'), outageEnds({ may: 'a' })],
    ],
  },
  {
    ...{ id: 'quorum_repeats', title: 'after Silence, 2 faults repeat in turn, and 1 returns', rules, only },
    steps: [
      ...[outageStarts(), ring('a', together(tripped, syslog('Pump tripped')), 'tripped'), silenced],
      ...[quiet(tripped), quiet(syslog('Pump tripped')), quiet(tripped), quiet(running)],
      ...[ring('a', tripped, 'Chiller'), outageEnds({ may: 'a' })],
    ],
  },
]

const escalating = { escalates: true, alarmRule: ringing(30), only } as const
const oxygen = syslog('Oxygen plant failure')
const escalationCases: Case[] = [
  {
    ...{ id: 'quorum_esc.1', title: 'nobody answers, and the supervisor must ring', ...escalating },
    steps: [
      ...[outageStarts(), ring('a', oxygen, 'Oxygen'), silenced, pause(10)],
      ring('c', wait, ['Oxygen', 'escalation step 1'], { forS: 10 }),
      ...[ring('ac', outageEnd, 'Oxygen'), acknowledge('c', { reminds: 'a' }), pause(40)],
    ],
  },
  {
    ...{ id: 'quorum_esc_stored', title: 'a stored alarm escalates in the outage', ...escalating },
    steps: [
      // The outage starts when the slowest case is ready, and the deadline must not pass before that.
      pause(34),
      ...[ring('a', oxygen, 'Oxygen', { forS: 2 }), outageStarts({ may: 'ac' })],
      ...[
        ring('c', wait, ['Oxygen', 'escalation step 1'], { forS: 25, may: 'a' }),
        outageEnds({ may: 'ac' }),
      ],
      ...[acknowledge('c', { reminds: 'a' }), pause(40)],
    ],
  },
  {
    ...{ id: 'quorum_esc_flap', title: 'a fault that returns keeps its deadline', ...escalating, rules },
    steps: [
      ...[outageStarts(), ring('a', tripped, 'Chiller'), quiet(running), ring('a', tripped, 'Chiller')],
      ...[ring('c', wait, 'Chiller', { forS: 12, reminds: 'a' }), outageEnds({ may: 'ac' })],
    ],
  },
  {
    ...{
      id: 'quorum_esc_cleared',
      title: 'a fault that has cleared does not escalate',
      ...escalating,
      rules,
    },
    steps: [outageStarts(), ring('a', tripped, 'Chiller'), quiet(running, { forS: 40 }), outageEnds()],
  },
  {
    ...{ id: 'quorum_esc_silenced', title: 'nothing escalates during maintenance', ...escalating, rules },
    steps: [silence(), outageStarts(), quiet(tripped, { forS: 40 }), outageEnds()],
  },
]

export const outageRingCases: Case[] = [...peopleCases, ...equipmentCases, ...escalationCases]
