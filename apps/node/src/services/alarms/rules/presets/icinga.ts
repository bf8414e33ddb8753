/**
 * The mails of Icinga 2's mail-service-notification.sh and mail-host-notification.sh. Every subject is "[TYPE] OBJECT is STATE!". The
 * worst state comes first, because a check's output can contain any phrase.
 *
 * Icinga repeats a problem every 30 minutes. It withholds problems and recoveries during a downtime and while an object flaps.
 */
import type { Priority } from '@holdfast/api/contract/names'
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having, reported } from './condition.ts'

interface CheckedObject {
  heading: string
  fields: FieldValues
  key: string
  bad: [state: string, priority: Priority][]
  good: string
}

const objects: CheckedObject[] = [
  {
    heading: '***** Service Monitoring',
    fields: { Host: [], Service: [] },
    key: 'icinga {Host}!{Service}',
    bad: [
      ['CRITICAL', 'urgent'],
      ['UNKNOWN', 'high'],
      ['WARNING', 'high'],
    ],
    good: 'OK',
  },
  {
    heading: '***** Host Monitoring',
    fields: { Host: [] },
    key: 'icinga {Host}',
    bad: [['DOWN', 'urgent']],
    good: 'UP',
  },
]

function rulesOf({ heading, fields, key, bad, good }: CheckedObject): PresetRule[] {
  const of = (state: string, ...type: string[]) => having(fields, ...type, `is ${state}!`, heading)
  return [
    ...bad.flatMap(([state, priority], index): PresetRule[] => {
      const fault = { key, priority, level: bad.length - index }
      return [
        { when: of(state, '[PROBLEM]'), ...reported.asRepeat, ...fault },
        { when: of(state, '[ACKNOWLEDGEMENT]'), ...reported.inPassing, ...fault },
        // A flexible downtime starts with the problem that it expects.
        { when: of(state, '[DOWNTIMESTART]'), do: 'post' },
        // The end of a downtime, the start or end of flapping, or a custom notification.
        { when: of(state), ...reported.asBeginning, ...fault },
      ]
    }),
    { when: of(good, '[FLAPPINGSTART]'), ...reported.asBeginning, key, priority: 'high' },
    { when: of(good), do: 'clear', key },
  ]
}

export const icinga: Preset = {
  name: 'icinga',
  title: 'Icinga 2',
  protocols: ['smtp'],
  rules: objects.flatMap(rulesOf),
}
