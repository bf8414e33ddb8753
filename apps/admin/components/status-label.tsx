'use client'

import { t } from '@lingui/core/macro'
import { Label, type LabelProps } from '@patternfly/react-core'

/** Every state that the UI shows as a label: its colour, its word and its icon, in one place. */
const looks = {
  online: { status: 'success', text: t`Online` },
  away: { status: 'warning', text: t`Away` },
  offline: { color: 'grey', text: t`Offline` },
  active: { status: 'success', text: t`Active` },
  suspended: { status: 'warning', text: t`Suspended` },
  erased: { color: 'grey', text: t`Erased` },
  locked: { status: 'danger', text: t`Locked out` },
  pending: { status: 'info', text: t`Pending` },
  approved: { status: 'success', text: t`Approved` },
  revoked: { status: 'danger', text: t`Revoked` },
  archived: { color: 'grey', text: t`Archived` },
  done: { status: 'success', text: t`Done` },
  refused: { status: 'danger', text: t`Refused` },
  ok: { status: 'success', text: t`OK` },
  info: { status: 'info', text: t`Notice` },
  warning: { status: 'warning', text: t`Warning` },
  alert: { status: 'danger', text: t`Alert` },
  live: { status: 'success', text: t`Live` },
  stale: { status: 'warning', text: t`Stale` },
  joining: { status: 'info', text: t`Joining` },
  restoring: { status: 'info', text: t`Restoring` },
  diverged: { status: 'danger', text: t`Diverged` },
  'read-only': { status: 'danger', text: t`Read-only` },
  unreachable: { status: 'danger', text: t`Unreachable` },
} as const satisfies Record<
  string,
  { text: string; status?: LabelProps['status']; color?: LabelProps['color'] }
>

type StatusName = keyof typeof looks

interface StatusLabelProps {
  status: StatusName
  /** Another word than the usual one. */
  children?: string
}

/** A state as a word with colour and icon, so that it is never told by colour alone. */
export function StatusLabel({ status, children }: StatusLabelProps) {
  const { text, ...look } = looks[status]
  return (
    <Label isCompact variant="outline" {...look}>
      {children ?? text}
    </Label>
  )
}
