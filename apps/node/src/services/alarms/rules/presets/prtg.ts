/** PRTG's HTTP action with the placeholders %sensorid and %status, and its mail with the default subject. Both are in English. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { having, reported } from './condition.ts'

/** The worst comes first. */
const faults = ['Down', 'Down (Partial)', 'Warning', 'Unusual']
const acknowledged = 'Down (Acknowledged)'
const otherStates = ['Up', 'Paused', 'Unknown', acknowledged]

/** A trigger reports the end of its state as "Down ended (now: Up)". */
const endedIn = (state: string): string[] =>
  [...faults, acknowledged].filter((each) => each !== state).map((each) => `${each} ended (now: ${state})`)

/** A trigger reports the start of its state once, as "Down" or "Down (before: Warning)". It reports no recovery during a pause. */
const began = (state: string, before = [...faults, ...otherStates]): string[] => [
  state,
  ...before.filter((each) => each !== state).map((each) => `${state} (before: ${each})`),
]

const withStatus = (status: string[]): PresetRule['when'] => having({ sensorid: [], status })

const key = 'prtg {sensorid}'

const formRules: PresetRule[] = [
  ...faults.flatMap((state, index): PresetRule[] => {
    const priority = state === 'Down' ? 'urgent' : 'high'
    const beginnings = began(state, [...faults.slice(index), ...otherStates])
    const improvements = began(state, faults.slice(0, index)).slice(1)
    const repeats = [`${state} ESCALATION`, `${state} ESCALATION REPEAT`, ...endedIn(state), ...improvements]
    return [
      { when: withStatus(beginnings), ...reported.asBeginning, key, priority },
      { when: withStatus(repeats), ...reported.asRepeat, key, priority },
    ]
  }),
  { when: withStatus([...began('Up'), ...endedIn('Up')]), do: 'clear', key },
  {
    when: withStatus([acknowledged, ...endedIn(acknowledged)]),
    ...reported.inPassing,
    key,
    priority: 'urgent',
  },
  // A schedule or a dependency can pause a sensor whose fault is still there.
  { when: withStatus([...began('Paused'), ...endedIn('Paused')]), do: 'post' },
  { when: withStatus([]), do: 'ring', key, priority: 'high' },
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
  ...['Down', 'Down (Partial)', acknowledged, 'Warning'].map(
    (state): PresetRule => ({ ...mailed(`${state} ended (now: Up)`), do: 'clear' }),
  ),
  { when: mailed(acknowledged).when, do: 'post' },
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
