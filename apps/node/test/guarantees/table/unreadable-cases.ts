/** Input that is damaged, invalid or from a new address. */
import { acknowledge, type Case, containing, quiet, ring, ringing } from './case.ts'
import { hook, type Input, mail, mqtt, ntfy, syslog } from './inputs.ts'

const rawHook = (body: string | Buffer, type = 'application/json'): Input => ({
  protocol: 'webhook',
  body,
  type,
  query: '',
})
/** Cut in the middle of a letter, as by a fixed buffer. */
const cut = Buffer.from('Störung Kühlraum 2: Tü').subarray(0, -1)
const call = hook({ id: 'room-12', text: 'Call Room 12' }, '')
const moved: Input = {
  protocol: 'syslog',
  line: '<26>Jan  2 19:10:00 freezer-8 plc: Freezer 8 too warm',
  from: '127.250.0.8',
}

const cutInputs: [id: string, input: Input][] = [
  ['cut_hook', rawHook(cut, 'text/plain; charset=utf-8')],
  ['cut_mqtt', { protocol: 'mqtt', topic: 'cold/2', payload: cut }],
  ['cut_syslog', { protocol: 'syslog', line: Buffer.concat([Buffer.from('<29>'), cut]) }],
]

export const unreadableCases: Case[] = [
  ...cutInputs.map(
    ([id, input]): Case => ({
      id,
      title: 'A letter that is cut in half keeps no rule from matching',
      alarmRule: null,
      rules: [containing('Störung', 'ring')],
      steps: [ring('a', input, 'Störung Kühlraum 2')],
    }),
  ),
  {
    id: 'latin1',
    title: 'Text in another encoding rings although it misses its rule',
    alarmRule: null,
    rules: [containing('Störung', 'ring')],
    steps: [
      ring('a', rawHook(Buffer.from('Störung 2', 'latin1'), 'text/plain'), ['rung 2', 'encoding setting']),
    ],
  },
  {
    id: 'hook_critical',
    title: 'A source that rings takes a severity word, invalid JSON and a second call with the same id',
    alarmRule: ringing(),
    steps: [
      ring('a', hook({ text: 'Theatre 2 isolated power fault', priority: 'critical' }, ''), 'Theatre 2'),
      acknowledge(),
      ring('a', rawHook('{"text":"Leak at 2" oxygen main"}'), ['oxygen main', 'not valid JSON']),
      acknowledge(),
      ring('a', call, 'Call Room 12'),
      quiet(call),
      acknowledge(),
      ring('a', call, 'Call Room 12'),
      quiet(call),
    ],
  },
  {
    id: 'hook_option',
    title: 'An invalid option or an oversized body rings',
    alarmRule: ringing(600, 'urgent'),
    steps: [
      ring('a', hook({ text: 'Supply fan failed', priority: 1, ack: false }, ''), 'Supply fan failed'),
      acknowledge(),
      ring('a', hook({ text: 'Door forced', reply: 999 }, ''), 'Door forced'),
      acknowledge(),
      ring('a', ntfy('Boiler lockout', 'priority=9'), 'Boiler lockout'),
      acknowledge(),
      ring('a', rawHook(`Tank overflow ${'.'.repeat(1_100_000)}`, 'text/plain'), 'Tank overflow'),
    ],
  },
  {
    id: 'hook_deadline',
    title: 'A request with an invalid deadline still asks for acknowledgement',
    steps: [ring('a', hook('Lift alarm', 'ack=soon'), 'Lift alarm'), acknowledge()],
  },
  {
    id: 'mqtt_min',
    title: 'MQTT reads severity words and NaN as webhooks do, and invalid JSON rings',
    alarmRule: ringing(600, 'high'),
    steps: [
      ring('a', mqtt('plant/boiler', { text: 'Gas leak', priority: 'critical' }), 'Gas leak'),
      acknowledge(),
      ring(
        'a',
        mqtt('plant/pump', '{"text":"Pump 3 failed","priority":"urgent","key":"p3","flow":NaN}'),
        'Pump 3',
      ),
      acknowledge(),
      ring('a', mqtt('plant/main', '{"text":"Leak at 2" main","priority":"urgent"}'), 'not valid JSON'),
    ],
  },
  {
    id: 'no_pri',
    title: 'A line without a syslog header rings',
    alarmRule: ringing(600, 'high'),
    steps: [ring('a', { protocol: 'syslog', line: 'FIRE ZONE 7' }, ['FIRE ZONE 7', 'no syslog header'])],
  },
  {
    id: 'new_address',
    title: 'Known equipment with a new address rings once',
    alarmRule: ringing(600, 'high'),
    steps: [
      quiet({ protocol: 'syslog', line: '<28>Jan  2 19:00:00 freezer-8 plc: Defrost started' }),
      ring('a', moved, 'now seems to send from 127.250.0.8'),
      acknowledge(),
      quiet(moved),
    ],
  },
  {
    id: 'redacted',
    title: "A password is redacted, and an alarm's own words still match",
    alarmRule: null,
    rules: [containing('door', 'ring')],
    steps: [
      ring('a', syslog('Wrong password: door 3', 4), 'Wrong password: door 3'),
      acknowledge(),
      ring('a', mail('Camera at door 4', 'Password: hunter2'), 'Password: [redacted]'),
    ],
  },
]
