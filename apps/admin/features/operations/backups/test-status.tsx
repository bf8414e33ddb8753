'use client'

import { type FailedBackupTest, type RestoreStep, restoreSteps } from '@holdfast/api/contract/backup-test'
import type { BackupStatus } from '@holdfast/api/contract/backups'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Progress } from '@patternfly/react-core'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { shownName } from '../../../lib/text/shown-name.ts'
import { RenderedText } from '../../../live/use-node-text.ts'

const stepTitles: Record<RestoreStep, string> = {
  checksum: t`Testing the backup: verifying its checksum`,
  decrypt: t`Testing the backup: decrypting it`,
  database: t`Testing the backup: checking the database`,
  files: t`Testing the backup: checking attached files`,
  adopt: t`Testing the backup: loading the restored data`,
  audit: t`Testing the backup: verifying the audit log`,
}

/** The latest successful test, the running or incomplete one, and an open failure. */
export function TestStatus({ status }: { status: BackupStatus }) {
  const { testing, failedTest, incompleteTest, isKeyTested, proven, last } = status
  return (
    <div role="status" aria-label={t`Backup test`}>
      {proven !== null ? (
        <Passed proven={proven} />
      ) : (
        last.length > 0 && <p className="hf-gap-below">{t`No backup has passed a test yet.`}</p>
      )}
      {proven !== null && isKeyTested === false && (
        <Alert
          className="hf-gap-below"
          variant="warning"
          isInline
          title={t`No backup has passed a test with the current key`}
        >
          {t`Test a backup that was created after the key changed.`}
        </Alert>
      )}
      {failedTest && <Problem variant="danger" title={t`A backup failed its test`} test={failedTest} />}
      {testing ? (
        <Progress
          className="hf-gap-below"
          title={stepTitles[testing.step]}
          value={Math.round((restoreSteps.indexOf(testing.step) / restoreSteps.length) * 100)}
        />
      ) : (
        incompleteTest && (
          <Problem variant="info" title={t`Backup test not completed`} test={incompleteTest} />
        )
      )}
    </div>
  )
}

function Problem({ test, ...alert }: { variant: 'danger' | 'info'; title: string; test: FailedBackupTest }) {
  return (
    <Alert className="hf-gap-below" isInline {...alert}>
      <p>
        <RenderedText text={test.text ?? test.message} />
      </p>
      <p className="hf-subtle">
        {test.file} · <RelativeTime at={test.at} />
      </p>
    </Alert>
  )
}

function Passed({ proven: { at, file, by } }: { proven: NonNullable<BackupStatus['proven']> }) {
  return (
    <p className="hf-gap-below">
      {by ? (
        <Trans>
          Last successful test: <RelativeTime at={at} />, by {ph({ name: shownName(by) })} ({file}).
        </Trans>
      ) : (
        <Trans>
          Last successful test: <RelativeTime at={at} /> ({file}).
        </Trans>
      )}
    </p>
  )
}
