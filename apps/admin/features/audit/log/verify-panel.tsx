'use client'

import type { AuditVerdict } from '@holdfast/api/contract/audit'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, AlertActionCloseButton, List, ListItem } from '@patternfly/react-core'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { formatMs } from '../../../lib/format.ts'

/** Faults shown; the command line names them all. */
const faultsShown = 20

/** What the check of the whole chain found. */
export function VerifyPanel({ verdict, onClose }: { verdict: AuditVerdict; onClose: () => void }) {
  const what = t`Checked ${plural({ events: verdict.events }, { one: '# event', other: '# events' })} in ${plural({ segments: verdict.segments }, { one: '# segment file', other: '# segment files' })} in ${{ duration: formatMs(verdict.tookMs) }}.`
  if (verdict.ok)
    return (
      <Alert
        variant="success"
        isInline
        role="status"
        title={t`The audit log is complete and unaltered`}
        actionClose={<AlertActionCloseButton title={t`Close the verification result`} onClose={onClose} />}
      >
        <p>
          {what}{' '}
          {plural(
            { count: verdict.checkpoints },
            { one: '# signed checkpoint matches the log.', other: '# signed checkpoints match the log.' },
          )}
        </p>
        {verdict.against !== null && (
          <p>
            {plural(
              { count: verdict.against.size },
              {
                one: 'The log matches your saved checkpoint, which covers # event.',
                other: 'The log matches your saved checkpoint, which covers # events.',
              },
            )}
          </p>
        )}
        <p>
          <Trans>Hash of the latest event:</Trans>{' '}
          <CopyableText text={verdict.head} label={t`hash of the latest event`} isWrapped />
        </p>
        <p>
          <Trans>Store this hash outside the node. An altered log cannot produce the same hash.</Trans>
        </p>
      </Alert>
    )
  return (
    <Alert
      variant="danger"
      isInline
      role="alert"
      title={t`Audit log verification failed with ${plural({ count: verdict.faults.length }, { one: '# error', other: '# errors' })}`}
      actionClose={<AlertActionCloseButton title={t`Close the verification result`} onClose={onClose} />}
    >
      <p>
        {what}{' '}
        <Trans>
          Do not attempt a repair. Leave the data folder unchanged and inform the security officer.
        </Trans>
      </p>
      <List>
        {verdict.faults.slice(0, faultsShown).map((fault) => (
          <ListItem key={fault}>{fault}</ListItem>
        ))}
      </List>
      {verdict.faults.length > faultsShown && (
        <p>
          <Trans>
            And {ph({ count: verdict.faults.length - faultsShown })} more. Run{' '}
            <code>holdfast audit verify</code> to list all errors.
          </Trans>
        </p>
      )}
    </Alert>
  )
}
