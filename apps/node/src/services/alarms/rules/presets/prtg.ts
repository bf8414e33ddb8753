/** PRTG's HTTP action with the placeholders %sensorid and %status, and its mail with the default subject. Both are in English. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { having } from './condition.ts'

const faults = ['Down', 'Down (Partial)', 'Warning', 'Unusual']

/** A trigger reports the end of its state as "Down ended (now: Up)". */
const endedIn = (state: string): string[] =>
  faults.filter((fault) => fault !== state).map((fault) => `${fault} ended (now: ${state})`)

const inState = (...states: string[]): PresetRule['when'] =>
  having({ sensorid: [], status: states.flatMap((state) => [state, ...endedIn(state)]) })

const escalated = (state: string): PresetRule['when'] =>
  having({ sensorid: [], status: [`${state} ESCALATION`, `${state} ESCALATION REPEAT`] })

const key = 'prtg {sensorid}'

const formRules: PresetRule[] = [
  { when: inState('Down'), do: 'ring', key, priority: 'urgent', readings: true },
  { when: escalated('Down'), do: 'ring', key, priority: 'urgent', readings: true },
  {
    when: inState('Down (Partial)', 'Warning', 'Unusual'),
    do: 'ring',
    key,
    priority: 'high',
    readings: true,
  },
  { when: escalated('Warning'), do: 'ring', key, priority: 'high', readings: true },
  { when: inState('Up'), do: 'clear', key },
  { when: inState('Down (Acknowledged)', 'Paused'), do: 'post' },
  { when: having({ sensorid: [], status: [] }), do: 'ring', key, priority: 'high' },
]

/**
 * The subject is "[%sitename] %device %name %status %down (%message)", so the text before the status names the sensor. No rule has
 * `readings`, because a phrase in the body could give 2 sensors the same key.
 */
const mailed = (status: string): Pick<PresetRule, 'when' | 'key'> => ({
  when: having({ subject: [] }, `${status} (`),
  key: '{before}',
})

const mailRules: PresetRule[] = [
  { when: having({ subject: [] }, 'Summarized Notifications'), do: 'ring', priority: 'high' },
  { ...mailed('Down ended (now: Up)'), do: 'clear' },
  { ...mailed('Warning ended (now: Up)'), do: 'clear' },
  { when: mailed('Down (Acknowledged)').when, do: 'post' },
  { when: mailed('ended (now: Paused)').when, do: 'post' },
  ...['Warning ended (now: Down)', 'Down ESCALATION REPEAT', 'Down ESCALATION', 'Down'].map(
    (status): PresetRule => ({ ...mailed(status), do: 'ring', priority: 'urgent' }),
  ),
  ...['Down ended (now: Warning)', 'Warning'].map(
    (status): PresetRule => ({ ...mailed(status), do: 'ring', priority: 'high' }),
  ),
]

export const prtg: Preset = {
  name: 'prtg',
  title: 'PRTG',
  protocols: ['webhook', 'smtp'],
  rules: [...formRules, ...mailRules],
}
