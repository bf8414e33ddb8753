/** The status of an alarm's recipient, for the list of recipients and for the exports of the browser and the command line. */
import type { AlarmRecipient, AlarmView } from './alarm-state.ts'

/** In the order of the list. */
export const statuses = ['help', 'missing', 'answered', 'escalation', 'left'] as const
export type Status = (typeof statuses)[number]

export function statusOf({ needsHelp, viaEscalation, acknowledged, hasLeft }: AlarmRecipient): Status {
  if (needsHelp) return 'help'
  if (viaEscalation) return 'escalation'
  if (acknowledged) return 'answered'
  return hasLeft ? 'left' : 'missing'
}

/** The `status` column of an export. It stays in English, like the column names. */
export function exportedStatus(recipient: AlarmRecipient, { ack }: Pick<AlarmView, 'ack'>): string {
  const words: Record<Status, string> = {
    help: 'needs help',
    missing: ack.from === 'all' ? 'missing' : 'no answer',
    answered: ack.from === 'all' && ack.rollCall ? 'safe' : 'acknowledged',
    escalation: 'via escalation',
    left: 'left',
  }
  return words[statusOf(recipient)]
}
