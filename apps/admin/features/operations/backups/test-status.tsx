'use client'

import { type RestoreStep, restoreSteps } from '@holdfast/api/contract/backup-test'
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

/** The running test, the latest successful one, and a failure after it. A node before 0.5.0 reports only the successful one. */
export function TestStatus({ status: { testing, failedTest, proven, last } }: { status: BackupStatus }) {
  return (
    <div role="status" aria-label={t`Backup test`}>
      {proven !== null ? (
        <Passed proven={proven} />
      ) : (
        last.length > 0 && <p className="hf-gap-below">{t`No backup has passed a test yet.`}</p>
      )}
      {testing ? (
        <Progress
          className="hf-gap-below"
          title={stepTitles[testing.step]}
          value={Math.round((restoreSteps.indexOf(testing.step) / restoreSteps.length) * 100)}
        />
      ) : (
        failedTest && (
          <Alert className="hf-gap-below" variant="danger" isInline title={t`The last backup test failed`}>
            <p>
              <RenderedText text={failedTest.text ?? failedTest.message} />
            </p>
            <p className="hf-subtle">
              {failedTest.file} · <RelativeTime at={failedTest.at} />
            </p>
          </Alert>
        )
      )}
    </div>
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
