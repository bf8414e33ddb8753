/** Checkmk's notification plug-ins `mail`, `asciimail` and `slack`. A periodic notification has a new time and output. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having, reported } from './condition.ts'

interface CheckedObject {
  type: 'Service' | 'Host'
  fields: FieldValues
  key: string
  /** From the good state to the worst. */
  states: [good: string, ...others: string[]]
}

/** The service comes first, because a host's rules ask for fewer fields. */
const objects: CheckedObject[] = [
  {
    type: 'Service',
    fields: { Host: [], Service: [] },
    key: 'checkmk {Host}/{Service}',
    states: ['OK', 'WARNING', 'UNKNOWN', 'CRITICAL'],
  },
  { type: 'Host', fields: { Host: [] }, key: 'checkmk {Host}', states: ['UP', 'UNREACHABLE', 'DOWN'] },
]

/**
 * The conditions for each kind of notification that names a bad state, in 1 format. `begins` includes the end of a downtime and of
 * flapping, during which Checkmk withholds problems and recoveries.
 */
type Problems = Record<'begins' | 'continues' | 'acknowledged' | 'downtimeStarts', FieldValues>

interface Format {
  /** @param bad the index in `states` */
  problems(object: CheckedObject, bad: number): Problems
  flaps(object: CheckedObject): FieldValues
  recovery(object: CheckedObject): FieldValues
}

/** The line `Event` has the first 4 letters of the states, as in "OK -> CRIT" and "Acknowledged (CRIT)". An unknown previous state is "?". */
const short = (state: string): string => state.slice(0, 4)
const changes = (from: string[], to = ''): string[] => from.map((each) => `${short(each)} -> ${short(to)}`)
const notices = (events: string[], state = ''): string[] => events.map((each) => `${each} (${short(state)})`)
const resumingEvents = [
  ...['Downtime End', 'Downtime Cancelled', 'Stopped Flapping', 'Disabled Flapping'],
  'Custom Notification',
]

const mail: Format = {
  problems: ({ states }, bad) => ({
    begins: {
      Event: [
        ...changes(['?', ...states.slice(0, bad)], states[bad]),
        ...notices(resumingEvents, states[bad]),
      ],
    },
    continues: { Event: changes(states.slice(bad), states[bad]) },
    acknowledged: { Event: notices(['Acknowledged'], states[bad]) },
    downtimeStarts: { Event: notices(['Downtime Start'], states[bad]) },
  }),
  flaps: () => ({ Event: 'Started Flapping' }),
  recovery: ({ states }) => ({
    Event: [
      ...changes(['?', ...states], states[0]),
      ...notices([...resumingEvents, 'Acknowledged', 'Downtime Start'], states[0]),
    ],
  }),
}

const titled = ({ type, states }: CheckedObject, state: number, ...kinds: string[]): FieldValues => ({
  title: kinds.map((kind) => `${type} ${kind} notification`),
  State: states.slice(state, state + 1),
})
const resumingKinds = ['DOWNTIMEEND', 'DOWNTIMECANCELLED', 'FLAPPINGSTOP', 'FLAPPINGDISABLED', 'CUSTOM']

/** It does not name the previous state. */
const slack: Format = {
  problems: (object, bad) => ({
    begins: titled(object, bad, 'FLAPPINGSTART', ...resumingKinds),
    continues: titled(object, bad, 'PROBLEM'),
    acknowledged: titled(object, bad, 'ACKNOWLEDGEMENT'),
    downtimeStarts: titled(object, bad, 'DOWNTIMESTART'),
  }),
  flaps: (object) => titled(object, 0, 'FLAPPINGSTART'),
  recovery: (object) => titled(object, 0, 'RECOVERY', 'ACKNOWLEDGEMENT', 'DOWNTIMESTART', ...resumingKinds),
}

function rulesOf(object: CheckedObject, format: Format): PresetRule[] {
  const { fields, key, states } = object
  const of = (conditions: FieldValues) => having({ ...conditions, ...fields })
  const problemRules = (bad: number): PresetRule[] => {
    const { begins, continues, acknowledged, downtimeStarts } = format.problems(object, bad)
    const fault = { key, priority: bad === states.length - 1 ? 'urgent' : 'high', level: bad } as const
    return [
      { when: of(begins), ...reported.asBeginning, ...fault },
      { when: of(continues), ...reported.asRepeat, ...fault },
      { when: of(acknowledged), ...reported.inPassing, ...fault },
      // A flexible downtime starts with the problem that it expects.
      { when: of(downtimeStarts), do: 'post' },
    ]
  }
  return [
    ...[...states.keys()].slice(1).flatMap(problemRules),
    { when: of(format.flaps(object)), ...reported.asBeginning, key, priority: 'high' },
    { when: of(format.recovery(object)), do: 'clear', key },
  ]
}

export const checkmk: Preset = {
  name: 'checkmk',
  title: 'Checkmk',
  protocols: ['smtp', 'webhook'],
  rules: [
    // The fields of a bulk mail describe only its first notification.
    { when: having({ Event: [] }, 'notifications for'), do: 'ring', priority: 'high' },
    ...[mail, slack].flatMap((format) => objects.flatMap((object) => rulesOf(object, format))),
  ],
}
