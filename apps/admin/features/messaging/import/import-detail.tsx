'use client'

import { type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { Alert, Card, CardBody, CardTitle, Flex, Progress, Stack } from '@patternfly/react-core'
import css from '../../../components/details/detail.module.css'
import { formatBytes, formatDateTime } from '../../../lib/format.ts'
import { CancelButton, StartForm } from './import-actions.tsx'
import { ImportCountsTable, ImportMessageSummary, ImportReport } from './import-result.tsx'
import { ImportStateLabel } from './import-state.tsx'

export function ImportDetail({ view }: { view: ImportView }) {
  const { state, counts, progress, finishedAt } = view
  const isRunning = isImportRunning(state)
  const mayStart = view.hasUpload && !isRunning && state !== 'uploading'
  const hasResult = counts !== null && !isRunning
  // An empty report would claim that a stopped job skipped nothing.
  const hasReport = view.reportCounts.skipped + view.reportCounts.changed > 0 || !view.messages?.skipped
  const facts = [formatBytes(view.size), view.node, view.source, finishedAt && formatDateTime(finishedAt)]
  return (
    <>
      <Card>
        <CardTitle component="h2" className={css.title}>
          {view.fileName}
        </CardTitle>
        <CardBody>
          <Stack hasGutter className="hf-form-card">
            <Flex columnGap={{ default: 'columnGapMd' }}>
              <span role="status" aria-label={t`Status`}>
                <ImportStateLabel state={state} />
              </span>
              <span className="hf-subtle">{facts.filter(Boolean).join(' · ')}</span>
            </Flex>
            {isRunning && (
              <Progress
                title={view.dryRun ? t`Dry run` : t`Import`}
                value={progress?.total ? Math.floor((progress.done / progress.total) * 100) : 0}
                helperText={t`The job runs on the node. You can close this page.`}
              />
            )}
            <Outcome view={view} />
            {view.warnings.map((warning) => (
              <Alert key={warning} variant="warning" isInline component="p" title={warning} />
            ))}
            {hasResult && <ImportCountsTable counts={counts} isDryRun={view.dryRun} />}
            {hasResult && view.messages && (
              <ImportMessageSummary totals={view.messages} isDryRun={view.dryRun} />
            )}
            {mayStart && <StartForm view={view} />}
            {view.hasUpload && !mayStart && (
              <div>
                <CancelButton view={view} />
              </div>
            )}
          </Stack>
        </CardBody>
      </Card>
      {hasResult && hasReport && <ImportReport view={view} />}
    </>
  )
}

function Outcome({ view }: { view: ImportView }) {
  const { state, dryRun, counts, hasUpload } = view
  const look = { isInline: true, component: 'p' } as const
  if (state === 'failed')
    return (
      <Alert
        {...look}
        variant="danger"
        role="alert"
        title={dryRun ? t`The dry run failed` : t`The import failed`}
      >
        {view.error}
      </Alert>
    )
  if (state === 'uploading')
    return <Alert {...look} variant="info" title={t`To continue the upload, choose the same file again.`} />
  if (state === 'planned')
    return (
      <Alert {...look} variant="info" title={t`The dry run changed nothing`}>
        {hasUpload
          ? t`Check the numbers and the report below, then start the import.`
          : t`The upload has expired. To import the file, upload it again.`}
      </Alert>
    )
  if (state === 'done')
    return (
      <Alert {...look} variant="success" title={t`The import is complete`}>
        {counts?.people.added
          ? t`Imported people cannot sign in until you reset their passwords or link their accounts.`
          : undefined}
      </Alert>
    )
  if (state === 'cancelled' && !dryRun && counts !== null)
    return (
      <Alert {...look} variant="warning" title={t`The import is incomplete`}>
        {t`Imported content stays, and new channels stay archived. To finish, import the file again.`}
      </Alert>
    )
  return null
}
