/** The default templates of Zabbix's mail media types. Each step of an escalation repeats the problem, with new operational data. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having, reported } from './condition.ts'

const id = 'Original problem ID'
const key = `zabbix {${id}}`
const problem = (fields: FieldValues = {}): PresetRule['when'] =>
  having({ [id]: [], ...fields }, 'Problem started at')

/** The notice quotes the problem, and no recovery follows it. Zabbix has used both spellings. */
const cancelled = (subject: string): PresetRule['when'][] =>
  ['canceled', 'cancelled'].map((word) =>
    having({ [id]: [], NOTE: [] }, `NOTE: Escalation ${word}: ${subject}`),
  )

export const zabbix: Preset = {
  name: 'zabbix',
  title: 'Zabbix',
  protocols: ['smtp'],
  rules: [
    // Zabbix drops the problem of a check that someone has disabled or deleted.
    ...['trigger', 'item', 'host', 'service']
      .flatMap(cancelled)
      .map((when): PresetRule => ({ when, do: 'clear', key })),
    { when: problem({ Severity: 'Information' }), do: 'post' },
    { when: problem({ Severity: 'Disaster' }), ...reported.asRepeat, key, priority: 'urgent' },
    { when: problem(), ...reported.asRepeat, key, priority: 'high' },
    // It follows "Problem", or the name of a service.
    { when: having({ [id]: [] }, 'has been resolved at'), do: 'clear', key },
    { when: having({ subject: [] }, 'Updated problem', 'Current problem status'), do: 'post' },
  ],
}
