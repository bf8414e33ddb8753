/** Every protocol in every condition, and the cases about outages. */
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
} from './case.ts'
import { hook, type Input, mail, mqtt, ntfy, syslog, trap } from './inputs.ts'
import { alert, alertmanager } from './webhook-cases.ts'

const maker = '1.3.6.1.4.1.32473'
const protocols: Record<string, (text: string) => Input> = {
  webhook: (text) => hook({ text }, ''),
  ntfy: (text) => ntfy(text, ''),
  syslog: (text) => syslog(text),
  snmp: (text) => trap(`${maker}.0.5`, [`${maker}.1.1`, text]),
  mail: (text) => mail(text),
  mqtt: (text) => mqtt('pumps/3', text),
}

const text = 'Pump 3 tripped'
const key = '{before}'
const rules = [containing('tripped', 'ring', { key }), containing('restored', 'clear', { key })]
/** An alarm that could not be acknowledged during the outage rings again once it is stored. */
const stored = outageEnds({ may: 'a' })

function casesOf(protocol: string, input: (text: string) => Input): Case[] {
  const [fault, allClear] = [input(text), input('Pump 3 restored')]
  const call = input('Emergency call Room 12')
  return [
    {
      ...{ id: `${protocol}_standing`, title: 'a fault that outlasts the outage', rules },
      steps: [
        outageStarts(),
        ring('a', fault, text),
        stored,
        acknowledge(),
        quiet(allClear),
        ring('a', fault, text),
      ],
    },
    {
      ...{
        id: `${protocol}_call`,
        title: 'a second call after the first was answered',
        alarmRule: ringing(),
      },
      steps: [
        ring('a', call, 'Room 12'),
        acknowledge(),
        outageStarts(),
        ring('a', call, 'Room 12'),
        stored,
        acknowledge(),
      ],
    },
    {
      ...{ id: `${protocol}_repeats`, title: 'a source that repeats a taken fault' },
      rules: [containing('tripped', 'ring', { key, repeats: true }), ...rules.slice(1)],
      steps: [
        ...[ring('a', fault, text), acknowledge(), outageStarts(), quiet(fault), quiet(fault), outageEnds()],
        ...[quiet(fault), quiet(allClear), ring('a', fault, text)],
      ],
    },
    {
      ...{ id: `${protocol}_returns`, title: 'a taken fault that clears and returns' },
      rules: [containing('tripped', 'ring', { key, repeats: true }), ...rules.slice(1)],
      steps: [
        ring('a', fault, text),
        acknowledge(),
        outageStarts(),
        quiet(allClear),
        ring('a', fault, text),
        stored,
        acknowledge(),
      ],
    },
    {
      ...{
        id: `${protocol}_over`,
        title: 'a fault that rang and cleared stays listed, without a second ring',
        rules,
      },
      steps: [
        outageStarts(),
        ring('a', fault, text),
        quiet(allClear),
        outageEnds(),
        quiet({ t: 'acknowledgeListed', by: 'a' }),
      ],
    },
    {
      ...{ id: `${protocol}_flash`, title: 'a fault with an immediate all-clear rings once', rules },
      steps: [
        outageStarts(),
        ring('a', together(fault, allClear), text, { orNext: true }),
        outageEnds(),
        pause(8),
      ],
    },
    {
      ...{ id: `${protocol}_silenced`, title: 'a fault during maintenance rings at its end', rules },
      steps: [silence(), outageStarts(), quiet(fault), outageEnds(), ring('a', endSilence, text)],
    },
  ]
}

const missing = 'Heartbeat missing'
const heartbeatCases: Case[] = [
  {
    ...{ id: 'beat_ok', title: 'a healthy sender', beats: 'url' },
    steps: [outageStarts(), pause(30), outageEnds()],
  },
  {
    ...{ id: 'beat_site', title: 'a sender dies during the outage', beats: 'url' },
    only: ['healthy node', 'full disk', 'cut link'],
    steps: [
      ...[outageStarts(), ring('a', { t: 'stopBeats' }, missing, { forS: 20 }), stored, acknowledge()],
      quiet({ t: 'resumeBeats' }),
    ],
  },
  {
    // A node without a quorum cannot know whether the beats reach another node, so it counts from the end of the outage.
    ...{
      id: 'beat_quorum',
      title: 'a sender dies while there is no quorum',
      beats: 'url',
      only: ['lost quorum'],
    },
    steps: [
      outageStarts(),
      ring('a', { t: 'stopBeats' }, missing, { forS: 20, orNext: true }),
      stored,
      acknowledge(),
    ],
  },
  {
    ...{ id: 'beat_taken', title: 'a taken heartbeat alarm stays quiet', beats: 'url' },
    steps: [
      ring('a', { t: 'stopBeats' }, missing, { forS: 16 }),
      acknowledge(),
      outageStarts(),
      pause(20),
      outageEnds(),
    ],
  },
  {
    ...{
      id: 'sil_beat',
      title: 'a sender is left off after maintenance, beats once and dies again',
      beats: 'url',
    },
    steps: [
      ...[silence(), outageStarts(), quiet({ t: 'stopBeats' }, { forS: 20 }), outageEnds()],
      ...[ring('a', endSilence, missing), acknowledge(), quiet({ t: 'resumeBeats' }, { forS: 2 })],
      ring('a', { t: 'stopBeats' }, missing, { forS: 16 }),
    ],
  },
]

const only: Case['only'] = ['cut link']
const outageCases: Case[] = [
  {
    ...{ id: 'mon', title: 'Alertmanager and curl ring during the outage', presets: ['alertmanager'] },
    steps: [
      ...[outageStarts(), ring('a', alertmanager([alert('db1')]), 'db1')],
      ...[ring('a', hook('Pump 3 is hot'), 'Pump 3 is hot'), stored, acknowledge()],
    ],
  },
  {
    ...{ id: 'spool', title: 'an alarm keeps its deadline when it is stored', escalates: true },
    ...{ alarmRule: ringing(20), only: ['full disk', 'lost quorum'] },
    steps: [
      outageStarts(),
      ring('ac', mail('Sprinkler flow'), 'Sprinkler flow', { forS: 30 }),
      ring('ac', outageEnd, 'Sprinkler flow', { forS: 10 }),
    ],
  },
  {
    ...{
      id: 'again_cut',
      title: 'a fault that was cleared at the site does not ring again at the core',
      only,
    },
    ...{ members: 'ab', holder: 'a', atCore: 'b', clearWithinMs: 45_000, rules },
    steps: [
      ...[ring('a', syslog(text), text), acknowledge(), outageStarts({ forS: 2 })],
      // The core cannot know of the all-clear, and must assume that the fault is still active.
      quiet(syslog('Pump 3 restored'), { forS: 60, may: 'b' }),
      ...[outageEnds({ reminds: 'b' }), pause(70)],
    ],
  },
  {
    ...{
      id: 'core_holder',
      title: 'a site alarm whose holder is at the core',
      members: 'ab',
      holder: 'a',
      atCore: 'a',
      only,
    },
    steps: [
      ...[ring('a', syslog('Gate 1 forced'), 'Gate 1'), acknowledge(), outageStarts()],
      ...[ring('b', syslog('Gate 3 forced'), 'Gate 3'), acknowledge('b'), outageEnds()],
    ],
  },
  {
    ...{
      id: 'site_holder',
      title: 'a core alarm whose holder is at the site',
      members: 'ab',
      holder: 'a',
      atCore: 'b',
    },
    ...{ isSourceAtCore: true, only },
    steps: [
      outageStarts(),
      ring('b', syslog('Main pump off'), 'Main pump off', { forS: 100 }),
      acknowledge('b'),
      outageEnds(),
    ],
  },
  {
    ...{
      id: 'site_all',
      title: 'the only escalation step is at the core',
      members: 'ab',
      holder: 'a',
      atCore: 'c',
    },
    ...{ escalates: true, alarmRule: ringing(20), only },
    steps: [
      ...[outageStarts(), ring('a', mqtt('quay/1', 'Bilge high'), 'Bilge high')],
      ...[ring('b', wait, 'Bilge high', { forS: 20, may: 'a' }), acknowledge('b'), outageEnds()],
    ],
  },
  {
    ...{
      id: 'roll_cut',
      title: 'a request for help reaches the core after the outage',
      escalates: true,
      atCore: 'c',
      only,
    },
    steps: [
      ...[outageStarts(), ring('a', hook('Muster now', 'ack=10m&rollCall=true'), 'Muster now')],
      ...[
        quiet({ t: 'acknowledge', by: 'a', answer: 'help' }),
        ring('c', outageEnd, ['needs help', 'Muster now'], { forS: recoveryS }),
      ],
    ],
  },
  {
    ...{ id: 'sil_ended', title: 'maintenance is ended at the core during the outage', rules, only },
    steps: [
      ...[silence(), outageStarts(), quiet({ t: 'endSilence', atCore: true }), quiet(syslog(text))],
      ring('a', outageEnd, text, { forS: recoveryS }),
    ],
  },
  {
    ...{ id: 'unmanned', title: 'a standing fault at a site without staff', atCore: 'a', only },
    steps: [
      ...[outageStarts(), quiet(mqtt('well/2', { text: 'Dosing stopped', key: 'j' }))],
      ring('a', outageEnd, 'Dosing stopped', { forS: recoveryS }),
    ],
  },
  {
    ...{ id: 'unmanned', title: 'an intruder comes and goes at a site without staff', atCore: 'a', only },
    steps: [
      ...[outageStarts(), quiet(mqtt('well/1', { text: 'Intruder in well house', key: 'i' }))],
      quiet(mqtt('well/1', { text: 'Door closed', key: 'i', clear: true })),
      ...[ring('a', outageEnd, 'Intruder', { forS: recoveryS }), pause(70), acknowledge()],
    ],
  },
]

export const protocolCases: Case[] = [
  ...Object.entries(protocols).flatMap(([protocol, input]) => casesOf(protocol, input)),
  ...heartbeatCases,
  ...outageCases,
]
