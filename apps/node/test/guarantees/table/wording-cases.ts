/** A hospital's sources under the rules that its staff would write. The texts are typical ones, not captures. */
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { acknowledge, type Case, containing, pause, quiet, ring, ringing, wait, withField } from './case.ts'
import { hook, mail, mqtt, syslog, trap } from './inputs.ts'

const notice = (text: string) => syslog(text, 5)
const before = { key: '{before}' }
const after = { key: '{after}' }
/** An unanswered alarm must reach the supervisor. */
const escalating = { alarmRule: ringing(20), escalates: true } as const
const reminds = 'a'

const fridgeRules = [
  containing('too warm', 'ring', before),
  containing('OK', 'clear', before),
  containing('normal', 'clear', before),
]
const fireRules = [
  containing('TEST', 'post'),
  containing('RESTORE', 'clear', after),
  containing('FIRE', 'ring', { ...after, priority: 'urgent', latching: true }),
]
const generator = (text: string) => trap('1.3.6.1.4.1.32473.9.0.1', ['1.3.6.1.4.1.32473.9.1.1', text])
const pointRules = (ringing: string[]): SourceRule[] => [
  { when: { fields: [{ name: 'state', values: ringing }] }, do: 'ring', key: '{point}' },
  withField('state', 'normal', 'clear', { key: '{point}' }),
]
const point = (name: string, state: string) => mqtt('bms/events', { point: name, state })
const leak = (linkquality: number, water_leak: boolean) =>
  mqtt('zigbee2mqtt/mri-plant-room', { battery: 97, linkquality, water_leak })
/** Each text rings, and is then acknowledged. */
const eachRings = (send: (text: string) => Parameters<typeof ring>[1], ...texts: string[]) =>
  texts.flatMap((text) => [ring('a', send(text), text), acknowledge()])

const wordCases: Case[] = [
  {
    ...{ id: 'fridge_neg', title: 'a negation beside the word that clears', rules: fridgeRules },
    steps: [
      ring('a', mail('Freezer 3 too warm'), 'Freezer 3 too warm'),
      ...[quiet(mail('Freezer 3 OK')), quiet(mail('Freezer 4 OK')), acknowledge()],
      ...eachRings(
        mail,
        'Freezer 3 not OK',
        'Incubator 1 temperature no longer normal',
        'Kühlschrank 4 nicht OK',
        'Freezer 5 ABNORMAL',
      ),
    ],
  },
  {
    ...{ id: 'fridge_neg_default', title: 'mails of a source without rules' },
    steps: eachRings(mail, 'Mortuary cold room not OK', 'FIRE ALARM'),
  },
  {
    ...{ id: 'neg_ends', title: '"still outside normal range" ends no alarm', ...escalating },
    rules: [
      containing('too warm', 'ring', { key: '{Sensor}' }),
      containing('normal', 'clear', { key: '{Sensor}' }),
    ],
    steps: [
      ring('a', mail('Blood fridge too warm', 'Sensor: BF2\r\nValue: 9.0 C'), 'too warm', { forS: 3 }),
      ring(
        'a',
        mail('Blood fridge still outside normal range', 'Sensor: BF2\r\nValue: 9.0 C'),
        'still outside',
        { forS: 3 },
      ),
      ring('c', wait, 'too warm', { forS: 25, reminds }),
    ],
  },
  {
    ...{ id: 'own_words', title: "an all-clear has the words of its fault's report", ...escalating },
    rules: [
      containing('too warm', 'ring', { key: '{Sensor}' }),
      containing('normal', 'clear', { key: '{Sensor}' }),
    ],
    steps: [
      ring('a', mail('Blood fridge too warm', 'Sensor: BF2\r\nValue: 9.0 C'), 'too warm', { forS: 3 }),
      quiet(mail('Blood fridge normal', 'Sensor: BF2\r\nValue: 4.1 C'), { forS: 40 }),
    ],
  },
  {
    ...{ id: 'bms_offnormal', title: 'the state "Off Normal"', alarmRule: ringing() },
    rules: [
      containing('High Limit', 'ring', { key: '{source}' }),
      containing('Normal', 'clear', { key: '{source}' }),
    ],
    steps: [ring('a', hook({ source: 'Theatre 3 AHU', state: 'Off Normal' }, ''), 'Off Normal')],
  },
  {
    ...{ id: 'lift_text', title: '"not in service"' },
    rules: [
      containing('out of service', 'ring', before),
      containing('in service', 'clear', before),
      containing('bloquée', 'ring', { priority: 'urgent' }),
    ],
    steps: [
      ...eachRings(mail, 'Bed lift 1 out of service'),
      quiet(mail('Bed lift 1 in service')),
      ...eachRings(mail, 'Bed lift 2 not in service', 'Ascenseur 4 : personne BLOQUÉE en cabine'),
    ],
  },
  {
    ...{ id: 'fire', title: 'a fire in a room whose name has the word "test"', rules: fireRules },
    confirm: [{ position: 1, text: 'TEST FIRE Zone 7 Entrance' }],
    steps: [
      ...eachRings(syslog, 'FIRE Zone 12 Ward 3 corridor', 'FIRE Zone 13 Ward 3 store'),
      quiet(notice('RESTORE Zone 13 Ward 3 store')),
      ...eachRings((text) => syslog(text, 4), 'FAULT Loop 2 open circuit'),
      quiet(syslog('TEST FIRE Zone 1 Entrance')),
      ...eachRings(syslog, 'FIRE Zone 21 Lung function test room', 'FIRE Zone 21 Lung function test room'),
    ],
  },
  {
    ...{ id: 'genset', title: 'a generator fails during its exercise' },
    rules: [
      containing('Exercise', 'post'),
      containing('Mains restored', 'clear', { key: 'mains' }),
      containing('Mains failure', 'ring', { key: 'mains' }),
    ],
    confirm: [{ position: 1, text: 'Exercise run started' }],
    steps: [
      quiet(generator('Exercise run started')),
      ...eachRings(generator, 'Mains failure', 'Shutdown: fail to start'),
      quiet(generator('Mains restored')),
      ...eachRings(generator, 'Exercise run aborted: low oil pressure shutdown'),
    ],
  },
  {
    ...{ id: 'footer', title: "an alarm's footer mentions the daily report" },
    rules: [containing('daily report', 'post')],
    steps: [
      quiet(mail('Daily report 2027-01-05')),
      ring('a', mail('ALARM Freezer 2', 'To change your alarms or your daily report, sign in.'), 'Freezer 2'),
    ],
  },
  {
    ...{ id: 'nurse_presence', title: 'a new wording rings until it is confirmed', only: ['healthy node'] },
    rules: [containing('PRESENCE', 'post'), containing('CALL', 'ring', after)],
    steps: [
      ring('a', notice('PRESENCE Ward 3 Room 12'), ['PRESENCE Ward 3', 'New wording']),
      quiet({ t: 'confirmWording' }, { reminds }),
      ...[acknowledge(), quiet(notice('PRESENCE Ward 4 Room 7'))],
      ring('a', notice('CODE BLUE Ward 3 Room 12'), 'CODE BLUE'),
    ],
  },
  {
    ...{ id: 'lang', title: 'calls in 4 languages from a log', isLog: true },
    rules: [
      containing('abgestellt', 'clear', after),
      containing('Notruf', 'ring', after),
      ...['緊急', 'طوارئ', 'acil', 'Störung'].map((word) => containing(word, 'ring')),
    ],
    steps: [
      ...eachRings(notice, 'NOTRUF Station 3 Zimmer 12'),
      ...[quiet(notice('Notruf abgestellt Station 3 Zimmer 12')), quiet(notice('Uhrzeit gestellt'))],
      ...eachRings(
        notice,
        '301号室から緊急呼出があります',
        'نداء طوارئ غرفة 77',
        'ACİL ÇAĞRI Oda 88',
        'STÖRUNG Lichtruf Station 5',
      ),
    ],
  },
  {
    ...{ id: 'digest', title: 'a mail lists a taken fault first, and a new one second' },
    rules: [containing('ALARM', 'ring', { key: '{Sensor}', readings: true })],
    steps: [
      ...[ring('a', mail('ALARM', 'Sensor: Fridge 1\r\nValue: 8 C'), 'Fridge 1'), acknowledge()],
      quiet(mail('ALARM', 'Sensor: Fridge 1\r\nValue: 9 C')),
      ring(
        'a',
        mail('ALARM', 'Sensor: Fridge 1\r\nValue: 9 C\r\n\r\nSensor: Platelet incubator\r\nValue: 31 C'),
        'Platelet',
      ),
    ],
  },
]

const fieldCases: Case[] = [
  {
    ...{ id: 'bms', title: 'a state without a rule' },
    rules: [withField('type', 'trend', 'ignore'), ...pointRules(['offnormal', 'high-limit', 'low-limit'])],
    steps: [
      quiet(mqtt('bms/trend', { type: 'trend', point: 'AHU-3 temp', value: 22 })),
      ...[ring('a', point('Isolation room 2 pressure', 'high-limit'), 'high-limit'), acknowledge()],
      ring('a', point('Isolation room 2 pressure', 'fault'), 'fault'),
    ],
  },
  {
    ...{ id: 'bms_leak', title: 'a leak sensor checks in' },
    rules: [
      withField('water_leak', 'true', 'ring', { key: '{topic}', readings: true }),
      withField('water_leak', 'false', 'clear', { key: '{topic}' }),
    ],
    steps: [
      quiet(leak(80, false)),
      ring('a', leak(84, true), 'mri-plant-room'),
      acknowledge(),
      quiet(leak(91, true)),
    ],
  },
  {
    ...{ id: 'lift', title: 'a lift controller publishes 0 and 1' },
    rules: [
      withField('payload', '1', 'ring', { key: '{topic}', repeats: true }),
      withField('payload', '0', 'clear', { key: '{topic}' }),
    ],
    steps: [
      ...[
        quiet(mqtt('lifts/3/trapped', '0')),
        ring('a', mqtt('lifts/2/trapped', '1'), 'lifts/2'),
        acknowledge(),
      ],
      ...[quiet(mqtt('lifts/2/trapped', '1')), ring('a', mqtt('lifts/3/trapped', '1'), 'lifts/3')],
    ],
  },
  {
    ...{ id: 'mqtt_keyless', title: "a status without the key's field ends no alarm", ...escalating },
    rules: pointRules(['alarm']),
    steps: [
      ring('a', mqtt('bms/events', { text: 'Boiler house flooded' }), 'flooded', { forS: 3 }),
      quiet(mqtt('bms/events', { gateway: 'gw1', state: 'normal' }), { forS: 3, reminds }),
      ring('c', wait, 'flooded', { forS: 25, reminds }),
    ],
  },
]

const keyCases: Case[] = [
  {
    ...{ id: 'stamped_key', title: 'a time before the text is no part of the key', ...escalating },
    rules: [containing('tripped', 'ring', before), containing('running', 'clear', before)],
    steps: [
      ring('a', syslog('05.01.2027 02:10:44 Pump 3 tripped'), 'Pump 3', { forS: 3 }),
      quiet(syslog('05.01.2027 02:10:47 PUMP 3 running'), { forS: 40 }),
    ],
  },
  {
    ...{ id: 'tagged_key', title: 'another tag is another machine', ...escalating },
    rules: [containing('tripped', 'ring', before), containing('running', 'clear', before)],
    steps: [
      ring('a', syslog('Burner tripped', 2, 'boiler1'), 'Burner tripped', { forS: 3 }),
      quiet(syslog('Burner running', 2, 'boiler2'), { forS: 3, reminds }),
      ring('c', wait, 'Burner tripped', { forS: 25, reminds }),
    ],
  },
  {
    ...{
      id: 'renamed_key',
      title: "the sender's all-clear ends a fault that a rule has renamed",
      ...escalating,
    },
    rules: [containing('too warm', 'ring', { key: 'freezer-7' })],
    steps: [
      ring('a', hook('Freezer 7 too warm', 'key=fz-7'), 'Freezer 7', { forS: 3 }),
      quiet(hook('Freezer 7 has recovered', 'key=fz-7&clear=true'), { forS: 40 }),
    ],
  },
  ...(['syslog', 'webhook'] as const).map((protocol): Case => {
    const send = protocol === 'syslog' ? notice : (text: string) => hook(text, '')
    return {
      ...{ id: `wards_${protocol}`, title: 'a rule chooses the channel, and the all-clear follows' },
      ...{ alarmRule: ringing(20), secondChannel: 'b' },
      rules: [
        containing('CANCEL', 'clear', after),
        { when: { contains: ['CALL', 'Ward 2'] }, do: 'ring', ...after, channel: 'second' },
        { when: { contains: ['CALL', 'Ward 1'] }, do: 'ring', ...after, channel: 'first' },
      ],
      steps: [
        ...[
          ring('b', send('CALL Ward 2 Room 5'), 'Ward 2', { forS: 3 }),
          quiet(send('CANCEL Ward 2 Room 5')),
          pause(70),
        ],
        ring('a', send('CALL Ward 1 Room 5'), 'Ward 1'),
      ],
    }
  }),
]

export const wordingCases: Case[] = [...wordCases, ...fieldCases, ...keyCases]
