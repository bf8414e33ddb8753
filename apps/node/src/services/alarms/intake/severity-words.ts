/** The words with which senders state a severity in JSON, by webhook and by MQTT. */
import type { Priority } from '@holdfast/api/contract/names'

const severities: Record<Priority, readonly string[]> = {
  urgent: ['urgent', 'critical', 'crit', 'emergency', 'emerg', 'fatal', 'disaster', 'page', 'p1'],
  high: ['high', 'important', 'error', 'err', 'major', 'warning', 'warn', 'average', 'medium', 'p2'],
  normal: [
    'normal',
    'standard',
    'info',
    'information',
    'informational',
    'notice',
    'low',
    'minor',
    'debug',
    'none',
  ],
}
export const descending: readonly Priority[] = ['urgent', 'high', 'normal']

/** The priority that a severity word stands for; undefined for an unknown word. */
export function priorityOf(severity: unknown): Priority | undefined {
  const word = typeof severity === 'string' ? severity.trim().toLowerCase() : ''
  return descending.find((priority) => severities[priority].includes(word))
}

/** The priority of the first label named `severity`, `priority` or `level`, in any case, that has a known value. */
export function labelPriority(labels: Record<string, unknown>): Priority | undefined {
  const entries = Object.entries(labels)
  return ['severity', 'priority', 'level']
    .flatMap((name) => entries.filter(([key]) => key.toLowerCase() === name))
    .map(([, value]) => priorityOf(value))
    .find((priority) => priority !== undefined)
}
