import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDateTime } from '../../../lib/format.ts'

type Restored = { upTo: number; at: number; missingFiles: number } | null

/** For so long people may still wonder where their newest messages are. */
const shownMs = 7 * 86_400_000

/** Whether the node was restored from a backup a short time ago. */
export function isFresh(restored: Restored): restored is NonNullable<Restored> {
  return restored !== null && nodeNow() - restored.at < shownMs
}

/** Tells people who were signed out by a restore what is back. */
export function RestoredNote({ restored }: { restored: Restored }) {
  if (!isFresh(restored)) return null
  const { missingFiles } = restored
  return (
    <Alert variant="info" isInline title={t`Restored from a backup`} className="hf-gap-below">
      <Trans>
        Messages up to {ph({ time: formatDateTime(restored.upTo) })} were restored. Later messages are lost.
      </Trans>{' '}
      {missingFiles > 0 && (
        <>
          {plural(missingFiles, {
            one: '# attachment was not in the backup and is missing.',
            other: '# attachments were not in the backup and are missing.',
          })}{' '}
        </>
      )}
      <Trans>Sign in again.</Trans>
    </Alert>
  )
}
