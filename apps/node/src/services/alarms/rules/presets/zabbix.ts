/** The default templates of Zabbix's mail media types. Each step of an escalation repeats the problem, with new operational data. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { type FieldValues, having } from './condition.ts'

const id = 'Original problem ID'
const key = `zabbix {${id}}`
const problem = (fields: FieldValues = {}): PresetRule['when'] =>
  having({ [id]: [], ...fields }, 'Problem started at')

export const zabbix: Preset = {
  name: 'zabbix',
  title: 'Zabbix',
  protocols: ['smtp'],
  rules: [
    { when: problem({ Severity: 'Information' }), do: 'post' },
    { when: problem({ Severity: 'Disaster' }), do: 'ring', key, priority: 'urgent', readings: true },
    { when: problem(), do: 'ring', key, priority: 'high', readings: true },
    { when: having({ [id]: [] }, 'Problem has been resolved at'), do: 'clear', key },
    { when: having({ subject: [] }, 'Updated problem', 'Current problem status'), do: 'post' },
  ],
}
