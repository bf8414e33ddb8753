/** Syslog, SNMP, mail and MQTT. */
import {
  acknowledge,
  type Case,
  containing,
  pause,
  quiet,
  ring,
  ringing,
  together,
  wait,
  withField,
} from './case.ts'
import { mail, mqtt, syslog, trap } from './inputs.ts'

const ups = '1.3.6.1.2.1.33'
/** RFC 1628: the remaining minutes, the seconds on battery, and the minutes that count as a low battery. */
const onBattery = (minutes: number) =>
  trap(
    `${ups}.2.1`,
    [`${ups}.1.2.3.0`, 45 - minutes],
    [`${ups}.1.2.2.0`, 60 * minutes],
    [`${ups}.1.9.7.0`, 5],
  )
/** @param alarm the number of a well-known alarm */
export const upsAlarm = (alarm: number, isCleared = false) =>
  trap(
    `${ups}.2.${isCleared ? 4 : 3}`,
    [`${ups}.1.6.2.1.1.2`, 2],
    [`${ups}.1.6.2.1.2.2`, { oid: `${ups}.1.6.3.${alarm}` }],
  )
const link = (isUp: boolean) => trap(`1.3.6.1.6.3.1.1.5.${isUp ? 4 : 3}`, ['1.3.6.1.2.1.2.2.1.1.7', 7])
const apc = (specific: number, text: string) =>
  trap(`1.3.6.1.4.1.318.0.${specific}`, ['1.3.6.1.4.1.318.2.3.3.0', text])
const nut = (text: string) => syslog(`UPS rack@localhost ${text}`, 5, 'upsmon[811]')
const reading = (value: number) => mqtt('kiln/1', { text: 'Bearing hot', key: 'b1', value })
const readings = [{ when: {}, do: 'ring', readings: true }] satisfies Case['rules']
const call = mail('Emergency call Room 12')
const sos = mqtt('zigbee/button', { action: 'sos' })
const words = ['alfa', 'bravo', 'charlie', 'delta', 'echo', 'foxtrot', 'golf', 'hotel']
const warnings = words.flatMap((a) => words.map((b) => syslog(`Sensor ${a} ${b} drifts`, 4))).slice(0, 60)
const detector = (number: number) => syslog(`FIRE detector ${number}`)

export const equipmentCases: Case[] = [
  {
    ...{ id: 'call_button', title: 'a call button that is pressed again after 100 s and 4 minutes' },
    steps: [
      ...[ring('a', call, 'Room 12'), acknowledge('a', { forS: 100 }), ring('a', call, 'Room 12')],
      ...[acknowledge('a', { forS: 240 }), ring('a', call, 'Room 12')],
    ],
    only: ['healthy node'],
  },
  {
    ...{ id: 'defaults', title: 'good news is quiet, and faults arrive whole' },
    rules: [containing('normal again', 'post')],
    confirm: [{ position: 1, text: 'OK: temperature normal again' }],
    steps: [
      ...[quiet(trap(`${ups}.2.2`, [`${ups}.1.7.3.0`, 1])), quiet(mail('OK: temperature normal again'))],
      ring(
        'a',
        trap('1.3.6.1.4.1.32473.0.5', ['1.3.6.1.4.1.32473.1.1', 'Water under floor']),
        'Water under floor',
      ),
      ring('a', syslog('Kühlung −18 °C >5 mg 冷凍庫 تسرب'), 'Kühlung −18 °C >5 mg 冷凍庫 تسرب'),
      ring(
        'a',
        mail('Burner fault', `${'Flame signal lost during purge. '.repeat(21)}Do NOT restart.`),
        'Do NOT restart.',
      ),
    ],
  },
  {
    ...{ id: 'ups', title: 'a UPS repeats "on battery" with new counters, until its battery is low' },
    steps: [
      ...[ring('a', onBattery(0), 'UPS on battery'), acknowledge('a', { forS: 52 })],
      ...[1, 2, 3].map((minutes) => quiet(onBattery(minutes), { forS: minutes < 3 ? 60 : 8 })),
      ...[ring('a', upsAlarm(3), 'low battery'), acknowledge()],
      ...[quiet(upsAlarm(2, true)), ring('a', onBattery(0), 'UPS on battery')],
    ],
  },
  {
    ...{ id: 'nut', title: 'Network UPS Tools logs its faults as notices' },
    rules: [
      containing('on battery', 'ring', { key: '{before}' }),
      containing('battery is low', 'ring', { key: '{before}', priority: 'urgent' }),
      containing('on line power', 'clear', { key: '{before}' }),
    ],
    steps: [
      ...[
        ring('a', nut('on battery'), 'on battery'),
        acknowledge(),
        ring('a', nut('battery is low'), 'battery is low'),
      ],
      quiet(nut('on line power'), { forS: 70 }),
    ],
  },
  {
    ...{ id: 'apc', title: 'APC reports that the power is back' },
    rules: [
      withField('trap', '1.3.6.1.4.1.318.0.5', 'ring', { key: 'power', priority: 'urgent' }),
      withField('trap', '1.3.6.1.4.1.318.0.9', 'clear', { key: 'power' }),
    ],
    steps: [
      quiet(apc(9, 'Power is back')),
      ring('a', apc(5, 'On battery'), 'On battery'),
      quiet(apc(9, 'Power is back'), { forS: 70 }),
    ],
  },
  {
    ...{
      id: 'again',
      title: 'a taken fault rings and escalates again until it has recovered',
      members: 'ab',
      holder: 'a',
    },
    ...{ escalates: true, alarmRule: ringing(20), clearWithinMs: 20_000 },
    rules: [
      containing('trip', 'ring', { key: '{before}' }),
      containing('running', 'clear', { key: '{before}' }),
    ],
    steps: [
      ...[
        ring('a', syslog('Compressor trip'), 'Compressor trip'),
        ring('bc', wait, 'Compressor trip', { forS: 18, may: 'a' }),
      ],
      ...[acknowledge('c', { forS: 15 }), ring('a', wait, 'Compressor trip', { forS: 15 })],
      ...[ring('bc', wait, 'Compressor trip', { forS: 18, may: 'a' }), acknowledge()],
      quiet(syslog('Compressor running', 5), { forS: 50 }),
    ],
  },
  {
    ...{ id: 'again_clear', title: 'link up ends the time to clear', clearWithinMs: 30_000 },
    steps: [
      ring('a', link(false), 'link down'),
      acknowledge(),
      quiet(link(true), { forS: 45 }),
      ring('a', link(false), 'link down'),
    ],
  },
  {
    ...{
      id: 'mqtt_key',
      title: "2 topics share a key, and the second one's all-clear ends only its own fault",
      escalates: true,
    },
    alarmRule: ringing(40),
    steps: [
      ring('a', mqtt('coldroom/1/alarm', { text: 'Vaccines at 12 °C', key: 'high-temp' }), 'Vaccines'),
      ring('a', mqtt('coldroom/2/alarm', { text: 'Drinks at 9 °C', key: 'high-temp' }), 'Drinks'),
      quiet(mqtt('coldroom/2/alarm', { text: 'Back to normal', key: 'high-temp', clear: true }), {
        reminds: 'a',
      }),
      ring('c', wait, 'Vaccines', { forS: 25, reminds: 'a' }),
    ],
  },
  {
    ...{ id: 'mqtt_plain', title: 'ON and OFF' },
    rules: [
      withField('payload', 'ON', 'ring', { key: 'leak' }),
      withField('payload', 'OFF', 'clear', { key: 'leak' }),
    ],
    steps: [
      ring('a', mqtt('leak/1', 'ON'), 'ON'),
      acknowledge(),
      quiet(mqtt('leak/1', 'OFF')),
      ring('a', mqtt('leak/1', 'ON'), 'ON'),
    ],
  },
  {
    ...{ id: 'mqtt_plain', title: 'a panic button after Mark as cleared', clearWithinMs: 600_000 },
    steps: [
      ring('a', sos, 'sos'),
      acknowledge(),
      quiet({ t: 'markCleared', by: 'a' }, { forS: 20 }),
      ring('a', sos, 'sos'),
    ],
  },
  {
    ...{
      id: 'mqtt_reading',
      title: 'the button of an older reading counts',
      members: 'ab',
      holder: 'a',
      escalates: true,
    },
    ...{ alarmRule: ringing(30), rules: readings },
    steps: [
      ...[ring('a', reading(91), 'Bearing hot', { forS: 5 }), quiet({ t: 'look', by: 'a' }, { forS: 0 })],
      ...[92, 93].map((value) => quiet(reading(value), { forS: 4, reminds: 'a' })),
      quiet({ t: 'pressOld', by: 'a' }),
      ...[94, 95, 96, 97].map((value) => quiet(reading(value), { forS: 5 })),
    ],
  },
  {
    ...{
      id: 'mqtt_reading_fast',
      title: 'readings of a taken fault are quiet until the priority rises',
      rules: readings,
    },
    steps: [
      ...[ring('a', reading(91), 'Bearing hot'), acknowledge()],
      ...[92, 93, 94].map((value) => quiet(reading(value), { forS: 10 })),
      ring('a', mqtt('kiln/1', { text: 'Bearing hot', key: 'b1', value: 140, priority: 'urgent' }), '140'),
    ],
  },
  {
    ...{ id: 'beat_two', title: 'an MQTT client that only pings, and its last will', beats: 'mqtt-ping' },
    steps: [pause(30), ring('a', { t: 'stopBeats' }, 'offline')],
  },
  {
    ...{ id: 'two_beats', title: '2 freezers share a source with a heartbeat, and 1 dies' },
    ...{ beats: syslog('alive', 6), hasTwin: true, rules: [containing('alive', 'ignore')] },
    steps: [
      pause(30),
      ring('a', { t: 'stopBeats' }, 'Heartbeat missing', { forS: 20 }),
      acknowledge('a', { forS: 30 }),
      quiet({ t: 'resumeBeats' }, { forS: 30 }),
    ],
  },
  {
    ...{ id: 'rsyslog', title: 'a standing fault repeats after an unrelated notice', isLog: true },
    rules: [containing('jam', 'ring', { repeats: true })],
    steps: [
      ring('a', syslog('Conveyor jam'), 'Conveyor jam'),
      acknowledge(),
      quiet(syslog('Shift report', 5)),
      quiet(syslog('Conveyor jam')),
    ],
  },
  {
    ...{ id: 'rsyslog', title: '1 emergency among 60 warnings' },
    steps: [
      ring('a', together(...warnings.toSpliced(40, 0, syslog('Hall 2 is on fire', 0))), 'Hall 2 is on fire'),
    ],
  },
  {
    ...{
      id: 'roll',
      title: 'further detectors join the roll call and ring, and a request for help escalates',
      members: 'ab',
      escalates: true,
    },
    alarmRule: { ack: { withinMs: 600_000, from: 'all', rollCall: true }, minPriority: 'normal' },
    steps: [
      ...[ring('ab', detector(11), 'FIRE detector 11'), quiet({ t: 'acknowledge', by: 'a', answer: 'safe' })],
      ...[12, 13, 14].map((number) => ring('ab', detector(number), `detector ${number}`)),
      ring('c', { t: 'acknowledge', by: 'b', answer: 'help' }, 'needs help'),
    ],
  },
  {
    ...{
      id: 'latching',
      title: 'a latching alarm escalates after its all-clear',
      escalates: true,
      alarmRule: ringing(30),
    },
    rules: [
      containing('high', 'ring', { key: 'gas', latching: true }),
      containing('normal', 'clear', { key: 'gas' }),
    ],
    steps: [
      ...[ring('a', syslog('Gas high'), 'Gas high'), quiet(syslog('Gas normal', 5), { reminds: 'a' })],
      ...[ring('c', wait, 'Gas high', { forS: 20, reminds: 'a' }), acknowledge('a', { forS: 20 })],
    ],
  },
]
