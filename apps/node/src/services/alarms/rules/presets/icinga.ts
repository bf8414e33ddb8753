/**
 * The mails of Icinga 2's mail-service-notification.sh and mail-host-notification.sh. Icinga repeats a problem every 30 minutes, with a
 * new time and output. The rules that ring come first, because a check's output can contain any phrase.
 */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having } from './condition.ts'

const objects: { heading: string; fields: FieldValues; key: string; worst: string }[] = [
  {
    heading: '***** Service Monitoring',
    fields: { Host: [], Service: [] },
    key: 'icinga {Host}!{Service}',
    worst: 'is CRITICAL!',
  },
  { heading: '***** Host Monitoring', fields: { Host: [] }, key: 'icinga {Host}', worst: 'is DOWN!' },
]

export const icinga: Preset = {
  name: 'icinga',
  title: 'Icinga 2',
  protocols: ['smtp'],
  rules: objects.flatMap(({ heading, fields, key, worst }): PresetRule[] => {
    const of = (...phrases: string[]) => having(fields, ...phrases, heading)
    return [
      { when: of('[PROBLEM]', worst), do: 'ring', key, priority: 'urgent', readings: true },
      { when: of('[PROBLEM]'), do: 'ring', key, priority: 'high', readings: true },
      // Icinga reports no problems while an object flaps.
      { when: of('[FLAPPINGSTART]'), do: 'ring', key: `${key} flapping`, priority: 'high' },
      { when: of('[FLAPPINGEND]'), do: 'clear', key: `${key} flapping` },
      ...['[ACKNOWLEDGEMENT]', '[DOWNTIMESTART]', '[DOWNTIMEEND]', '[DOWNTIMECANCELLED]'].map(
        (type): PresetRule => ({ when: of(type), do: 'post' }),
      ),
      { when: of('[RECOVERY]'), do: 'clear', key },
    ]
  }),
}
