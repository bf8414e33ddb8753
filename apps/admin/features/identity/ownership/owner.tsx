'use client'

import type { Owned, ResourceKind, ResourceView } from '@holdfast/api/contract/ownership'
import { t } from '@lingui/core/macro'
import { StatusLabel } from '../../../components/status-label.tsx'
import { shownName } from '../../../lib/text/shown-name.ts'

/** The heading for a resource's owner, which other languages must not confuse with the role. */
export const ownedBy = t`Owned by`

export const kindTitles: Record<ResourceKind, string> = {
  program: t`Source or program`,
  webhook: t`Outgoing webhook`,
  'delivery-rule': t`Delivery rule`,
  'mail-relay': t`Mail relay`,
  'audit-forwarding': t`Audit forwarding`,
  'backup-target': t`Backup target`,
}

/** A facility's only resource of a kind has no name of its own. */
export const resourceTitle = ({ id, kind, name }: ResourceView): string =>
  id === kind ? kindTitles[kind] : name

/** The owner's name, and a label if the resource needs a new one. */
export function Owner({ of: { owner, isPaused } }: { of: Owned }) {
  if (owner === undefined) return '–'
  return (
    <>
      {shownName(owner.displayName)}
      {owner.hasLapsed && (
        <div>
          <StatusLabel status={isPaused ? 'alert' : 'warning'}>
            {isPaused ? t`Paused` : t`Needs an owner`}
          </StatusLabel>
        </div>
      )}
    </>
  )
}
