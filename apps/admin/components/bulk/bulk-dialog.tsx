'use client'

import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Form, ModalBody, ModalFooter, Progress } from '@patternfly/react-core'
import { type FormEvent, useEffect, useId, useRef, useState } from 'react'
import { noteFailure } from '../../lib/api.ts'
import { formatNumber } from '../../lib/format.ts'
import { Dialog } from '../dialogs/dialog.tsx'
import { useUnsavedChanges } from '../dialogs/unsaved-changes.ts'
import type { BulkAction } from './bulk.ts'
import { BulkResults } from './bulk-results.tsx'
import { type RowResult, runBulk } from './run-bulk.ts'

const namesShown = 10

interface BulkDialogProps<Row> {
  action: BulkAction<Row>
  rows: Row[]
  nameOf: (row: Row) => string
  rowKey: (row: Row) => string
  /** Receives the rows that failed or were not attempted. */
  onFinished: (remaining: Row[]) => void
  onClose: () => void
}

/** Confirms an action on many rows, then shows its progress and a result per row. */
export function BulkDialog<Row>({ action, rows, nameOf, rowKey, onFinished, onClose }: BulkDialogProps<Row>) {
  const id = useId()
  const [targets] = useState(() => rows.filter((row) => (action.skip?.(row) ?? null) === null))
  const [finished, setFinished] = useState<number | null>(null)
  const [results, setResults] = useState<RowResult<Row>[] | null>(null)
  const stopper = useRef<AbortController>(null)
  const stop = () => stopper.current?.abort()
  const isRunning = finished !== null && results === null
  useUnsavedChanges(isRunning)
  useEffect(() => () => stopper.current?.abort(), [])

  const start = async (event: FormEvent) => {
    event.preventDefault()
    if (action.isReady === false || stopper.current !== null) return
    stopper.current = new AbortController()
    setFinished(0)
    const { signal } = stopper.current
    const all = await runBulk(rows, action, { signal, onProgress: setFinished, onError: noteFailure })
    setResults(all)
    onFinished(
      all.filter(({ outcome }) => outcome === 'failed' || outcome === 'not-run').map(({ row }) => row),
    )
  }
  const total = targets.length
  const names = targets.slice(0, namesShown).map(nameOf).join(', ')
  const skipped = rows.length - total
  return (
    <Dialog
      title={finished === null ? action.question(total) : action.title}
      titleIconVariant={action.isDanger && finished === null ? 'warning' : undefined}
      variant="medium"
      onClose={isRunning ? stop : onClose}
    >
      <ModalBody>
        {finished === null && (
          <Form id={`${id}-form`} onSubmit={(event) => void start(event)} noValidate>
            <p className="hf-code-wrap">
              {total > namesShown
                ? t`${names} and ${{ more: formatNumber(total - namesShown) }} more`
                : names}
            </p>
            {action.details?.(targets)}
            {action.body}
            {skipped > 0 && (
              <p className="hf-subtle">
                {plural(skipped, {
                  one: '# selected row will be skipped, because the action does not apply to it.',
                  other: '# selected rows will be skipped, because the action does not apply to them.',
                })}
              </p>
            )}
          </Form>
        )}
        {isRunning && (
          <Progress
            title={t`${finished} of ${total}. Keep this page open.`}
            value={(100 * finished) / total}
          />
        )}
        {results !== null && <BulkResults results={results} nameOf={nameOf} rowKey={rowKey} />}
      </ModalBody>
      <ModalFooter>
        {finished === null ? (
          <>
            <Button
              type="submit"
              form={`${id}-form`}
              variant={action.isDanger ? 'warning' : 'primary'}
              isDisabled={action.isReady === false}
            >
              {action.title}
            </Button>
            <Button variant="link" onClick={onClose}>
              <Trans>Cancel</Trans>
            </Button>
          </>
        ) : (
          <Button
            autoFocus
            variant={isRunning ? 'secondary' : 'primary'}
            onClick={isRunning ? stop : onClose}
          >
            {isRunning ? t`Stop` : t`Done`}
          </Button>
        )}
      </ModalFooter>
    </Dialog>
  )
}
