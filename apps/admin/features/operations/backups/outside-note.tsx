'use client'

import type { BackupStatus } from '@holdfast/api/contract/backups'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { shownName } from '../../../lib/text/shown-name.ts'

/** How old the newest backup is that would survive the loss of this machine. */
export function OutsideNote({ status: { outside, last, memberCopy } }: { status: BackupStatus }) {
  if (outside !== null)
    return (
      <p className="hf-gap-below">
        {outside.to === 'stick' ? (
          <Trans>
            Latest backup stored off its node: <RelativeTime at={outside.createdAt} />, on the USB stick{' '}
            {ph({ label: outside.place })}.
          </Trans>
        ) : outside.to !== 'download' ? (
          <Trans>
            Latest backup stored off its node: <RelativeTime at={outside.createdAt} />, on{' '}
            {ph({ location: outside.place })}.
          </Trans>
        ) : (
          <Trans>
            Latest backup stored off its node: <RelativeTime at={outside.createdAt} />, downloaded by{' '}
            {ph({ name: shownName(outside.by) })}.
          </Trans>
        )}
      </p>
    )
  if (last.length === 0) return null
  if (memberCopy)
    return (
      <p className="hf-gap-below">
        <Trans>
          Latest backup stored off its node: <RelativeTime at={memberCopy.createdAt} />, on{' '}
          {ph({ location: memberCopy.nodes.join(', ') })}.
        </Trans>
      </p>
    )
  return (
    <Alert
      className="hf-gap-below"
      variant="warning"
      isInline
      title={t`No known backup copy outside this node`}
    >
      <Trans>
        If the node’s disk fails, its backups are lost too. Set up a backup target, or download the latest
        backup and store it on another machine.
      </Trans>
    </Alert>
  )
}
