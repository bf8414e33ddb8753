import type { EscalationTarget, TargetProblem } from '@holdfast/api/contract/alarm-policy'
import { t } from '@lingui/core/macro'

export function targetTitle({ kind, name, displayName }: EscalationTarget): string {
  if (kind === 'person') return displayName ?? t`Erased person`
  if (kind === 'role') return displayName ?? t`Removed duty role`
  return name === null ? t`A channel that you are not in` : `#${name}`
}

export const problemTexts: Record<TargetProblem, string> = {
  suspended: t`Unreachable: the account is suspended.`,
  erased: t`Unreachable: the account was erased.`,
  'no-access': t`Unreachable: this person’s role cannot read messages.`,
  'author-left': t`Paused: the person who added it can no longer read this channel. Save the step again to restore it.`,
  'author-cannot-post': t`Paused: the person who added it may no longer post there. A manager who may post there can save the step again to restore it.`,
  archived: t`Unreachable: the channel is archived.`,
  'sender-removed': t`Unreachable: “Holdfast alarms” may no longer post there. Save the step again to restore it.`,
}
