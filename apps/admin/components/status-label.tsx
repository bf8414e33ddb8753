'use client'

import { t } from '@lingui/core/macro'
import { Label, type LabelProps } from '@patternfly/react-core'

interface Look {
  text: string
  status?: LabelProps['status']
  isSubtle?: boolean
}

/** Every state that the UI shows as a label: its word and, unless the state is normal, its colour. */
const looks = {
  online: { text: t`Online` },
  away: { isSubtle: true, text: t`Away` },
  offline: { isSubtle: true, text: t`Offline` },
  active: { text: t`Active` },
  suspended: { status: 'warning', text: t`Suspended` },
  erased: { isSubtle: true, text: t`Erased` },
  locked: { status: 'warning', text: t`Locked out` },
  pending: { status: 'info', text: t`Pending` },
  approved: { text: t`Approved` },
  revoked: { isSubtle: true, text: t`Revoked` },
  archived: { isSubtle: true, text: t`Archived` },
  done: { text: t`Done` },
  refused: { status: 'danger', text: t`Refused` },
  failed: { status: 'danger', text: t`Failed` },
  ok: { text: t`OK` },
  info: { status: 'info', text: t`Notice` },
  warning: { status: 'warning', text: t`Warning` },
  alert: { status: 'danger', text: t`Alert` },
  live: { text: t`Live` },
  stale: { status: 'warning', text: t`Stale` },
  joining: { status: 'info', text: t`Joining` },
  restoring: { status: 'info', text: t`Restoring` },
  diverged: { status: 'danger', text: t`Diverged` },
  'read-only': { status: 'danger', text: t`Read-only` },
  unreachable: { status: 'danger', text: t`Unreachable` },
} as const satisfies Record<string, Look>

type StatusName = keyof typeof looks

interface StatusLabelProps {
  status: StatusName
  /** Another word than the usual one. */
  children?: string
}

/** A normal state is plain text. One that needs attention has a colour and an icon, so colour is never the only sign. */
export function StatusLabel({ status, children }: StatusLabelProps) {
  const look: Look = looks[status]
  const text = children ?? look.text
  if (look.status === undefined)
    return (
      <span className={look.isSubtle ? 'hf-state hf-subtle' : 'hf-state'} data-status={status}>
        {text}
      </span>
    )
  return (
    <Label isCompact variant="outline" status={look.status}>
      {text}
    </Label>
  )
}
