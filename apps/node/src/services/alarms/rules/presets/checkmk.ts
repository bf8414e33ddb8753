/** Checkmk's notification plug-ins `mail`, `asciimail` and `slack`. A periodic notification has a new time and output. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having } from './condition.ts'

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

/** The conditions for each kind of notification, in 1 format. */
type Conditions = Record<'worst' | 'problem' | 'recovery' | 'flaps' | 'settles' | 'notice', FieldValues>

/** The line `Event` has the first 4 letters of the states, as in "OK -> CRIT" and "Acknowledged (CRIT)". An unknown previous state is "?". */
function mailConditions({ states }: CheckedObject): Conditions {
  const short = states.map((state) => state.slice(0, 4))
  const changeTo = (targets: string[]) => ({
    Event: [...short, '?'].flatMap((from) => targets.map((to) => `${from} -> ${to}`)),
  })
  const inAnyState = (...events: string[]) => ({
    Event: events.flatMap((event) => short.map((state) => `${event} (${state})`)),
  })
  return {
    worst: changeTo(short.slice(-1)),
    problem: changeTo(short.slice(1, -1)),
    recovery: changeTo(short.slice(0, 1)),
    flaps: { Event: 'Started Flapping' },
    settles: inAnyState('Stopped Flapping', 'Disabled Flapping'),
    notice: inAnyState('Acknowledged', 'Downtime Start', 'Downtime End', 'Downtime Cancelled'),
  }
}

function slackConditions({ type, states }: CheckedObject): Conditions {
  const titled = (...kinds: string[]) => ({ title: kinds.map((kind) => `${type} ${kind} notification`) })
  return {
    worst: { ...titled('PROBLEM'), State: states.slice(-1) },
    problem: titled('PROBLEM'),
    recovery: titled('RECOVERY'),
    flaps: titled('FLAPPINGSTART'),
    settles: titled('FLAPPINGSTOP', 'FLAPPINGDISABLED'),
    notice: titled('ACKNOWLEDGEMENT', 'DOWNTIMESTART', 'DOWNTIMEEND', 'DOWNTIMECANCELLED'),
  }
}

function rulesOf({ fields, key }: CheckedObject, conditions: Conditions): PresetRule[] {
  const of = (kind: keyof Conditions) => having({ ...conditions[kind], ...fields })
  return [
    { when: of('worst'), do: 'ring', key, priority: 'urgent', readings: true },
    { when: of('problem'), do: 'ring', key, priority: 'high', readings: true },
    { when: of('recovery'), do: 'clear', key },
    // Checkmk reports no problems while an object flaps.
    { when: of('flaps'), do: 'ring', key: `${key} flapping`, priority: 'high' },
    { when: of('settles'), do: 'clear', key: `${key} flapping` },
    { when: of('notice'), do: 'post' },
  ]
}

export const checkmk: Preset = {
  name: 'checkmk',
  title: 'Checkmk',
  protocols: ['smtp', 'webhook'],
  rules: [
    // The fields of a bulk mail describe only its first notification.
    { when: having({ Event: [] }, 'notifications for'), do: 'ring', priority: 'high' },
    ...[mailConditions, slackConditions].flatMap((conditionsOf) =>
      objects.flatMap((object) => rulesOf(object, conditionsOf(object))),
    ),
  ],
}
