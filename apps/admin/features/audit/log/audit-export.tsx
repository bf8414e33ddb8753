'use client'

import type { AuditFilter } from '@holdfast/api/contract/audit'
import { plural, t } from '@lingui/core/macro'
import { Plural, Trans } from '@lingui/react/macro'
import {
  Button,
  Content,
  Form,
  FormGroup,
  ModalBody,
  ModalFooter,
  Progress,
  Radio,
} from '@patternfly/react-core'
import { useRef, useState } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'

/** Events in one answer: the most that the node gives. */
const pageEvents = 5000
/** Characters gathered in the browser; a longer log is taken with `holdfast audit export`. */
const charactersMax = 256 * 1024 * 1024

interface Progressing {
  events: number
  isDone: boolean
  isCut: boolean
}

const formats = {
  audit: { type: 'application/x-ndjson', pages: chainPages },
  csv: { type: 'text/csv;charset=utf-8', pages: csvPages },
} as const
type Format = keyof typeof formats

async function* chainPages(signal: AbortSignal) {
  for (let fromSeq: number | null = 1; fromSeq !== null;) {
    const page: { lines: string; nextSeq: number | null } = await api.audit.export.query(
      { fromSeq, limit: pageEvents },
      { signal },
    )
    fromSeq = page.nextSeq
    yield { text: page.lines, events: page.lines.split('\n').length - 1, isLast: fromSeq === null }
  }
}

async function* csvPages(signal: AbortSignal, filter: AuditFilter) {
  const { auditCsv } = await import('@holdfast/api/client/audit-csv')
  yield* auditCsv(api, filter, { signal })
}

function fileName(now: Date, format: Format): string {
  return `holdfast-audit-${now.toISOString().slice(0, 19).replaceAll(':', '')}Z.${format}`
}

interface ExportDialogProps {
  /** Applies to CSV only. */
  filter: AuditFilter
  total: number
  onClose: () => void
}

/** Fetches the events page by page and saves them as one file. */
export function ExportDialog({ filter, total, onClose }: ExportDialogProps) {
  const [format, setFormat] = useState<Format>('audit')
  const [progress, setProgress] = useState<Progressing | null>(null)
  const [error, setError] = useState<unknown>(null)
  const stopping = useRef(new AbortController())

  const run = async () => {
    const { signal } = stopping.current
    setError(null)
    setProgress({ events: 0, isDone: false, isCut: false })
    try {
      const pages: string[] = []
      let characters = 0
      let events = 0
      for await (const page of formats[format].pages(signal, filter)) {
        pages.push(page.text)
        characters += page.text.length
        events += page.events
        const isCut = !page.isLast && characters >= charactersMax
        setProgress({ events, isDone: page.isLast, isCut })
        if (isCut) break
      }
      downloadText(fileName(new Date(), format), pages, formats[format].type)
    } catch (cause) {
      if (signal.aborted) return
      setProgress(null)
      setError(cause)
    }
  }
  const close = () => {
    stopping.current.abort()
    onClose()
  }
  const choice = (value: Format) => ({
    id: `export-format-${value}`,
    name: 'export-format',
    isChecked: format === value,
    isDisabled: progress !== null,
    onChange: () => setFormat(value),
  })
  const isRunning = progress !== null && !progress.isDone && !progress.isCut
  return (
    <Dialog title={t`Export the audit log`} variant="small" onClose={close}>
      <ModalBody>
        <Form className="hf-gap-below">
          <FormGroup role="radiogroup" label={t`Format`} fieldId="export-format" isStack>
            <Radio
              {...choice('audit')}
              label={t`Complete log`}
              description={t`1 event per line, exactly as in the segment files: the event hash, then the event as JSON.`}
            />
            <Radio
              {...choice('csv')}
              label="CSV"
              description={t`The events that match the current filters, for a spreadsheet.`}
            />
          </FormGroup>
        </Form>
        <Content component="p">
          <Trans>The export is recorded in the audit log.</Trans>
        </Content>
        <FailureAlert error={error} onRetry={() => void run()} />
        {progress !== null && (
          <Progress
            title={
              progress.isDone
                ? plural({ count: progress.events }, { one: '# event exported', other: '# events exported' })
                : t`Exporting`
            }
            aria-label={t`Export`}
            value={
              progress.isDone ? 100 : Math.min(99, Math.round((100 * progress.events) / Math.max(1, total)))
            }
            {...(progress.isDone ? { variant: 'success' as const } : {})}
          />
        )}
        {progress?.isCut && (
          <Content component="p">
            <Trans>
              The log is too large to export in a browser, so the file ends after{' '}
              <Plural value={{ count: progress.events }} one="# event" other="# events" />. Run{' '}
              <code>holdfast audit export</code> to export the complete log.
            </Trans>
          </Content>
        )}
      </ModalBody>
      <ModalFooter>
        {progress === null && (
          <Button onClick={() => void run()}>
            <Trans>Export</Trans>
          </Button>
        )}
        <Button variant="link" onClick={close}>
          {isRunning ? t`Stop` : t`Close`}
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
