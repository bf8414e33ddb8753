'use client'

import type { CsvValue } from '@holdfast/api/client/csv-lines'
import { Trans } from '@lingui/react/macro'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useMutation } from '@tanstack/react-query'
import { downloadText } from '../../lib/download.ts'
import { failureOf } from '../../lib/errors.ts'
import { BusyButton } from '../busy-button.tsx'
import { useToasts } from '../notice/toasts.tsx'
import { allRows, type LoadPage } from './all-rows.ts'

/** Cell values by column heading. Headings are not translated, because scripts read them. */
export type CsvColumns<Row> = Record<string, (row: Row) => CsvValue>

interface ExportButtonProps<Row> {
  /** Part of the file name: "people" gives holdfast-people-DATE.csv. */
  name: string
  columns: CsvColumns<Row>
  loadPage: LoadPage<Row>
  rowKey: (row: Row) => string
}

/** A timestamp as a CSV cell: ISO 8601, in UTC. */
export const csvTime = (at: number | null): string | null => (at === null ? null : new Date(at).toISOString())

/** Downloads all rows that match the filters as a CSV file. */
export function ExportButton<Row>({ name, columns, loadPage, rowKey }: ExportButtonProps<Row>) {
  const toasts = useToasts()
  const download = useMutation({
    mutationFn: async () => {
      const [rows, { csvLines }] = await Promise.all([
        allRows(loadPage, rowKey),
        import('@holdfast/api/client/csv-lines'),
      ])
      const cells = Object.values(columns)
      downloadText(
        `holdfast-${name}-${new Date().toISOString().slice(0, 10)}.csv`,
        csvLines([Object.keys(columns), ...rows.map((row) => cells.map((cell) => cell(row)))]),
        'text/csv;charset=utf-8',
      )
    },
    onError: (error) => toasts.failure(failureOf(error)),
  })
  return (
    <BusyButton
      variant="link"
      icon={<DownloadIcon />}
      isBusy={download.isPending}
      onClick={() => download.mutate()}
    >
      <Trans>Export CSV</Trans>
    </BusyButton>
  )
}
