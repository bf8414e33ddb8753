'use client'

import type { ImportResult } from '@holdfast/api/client/import-people'
import { passwordSheet } from '@holdfast/api/client/people-file'
import type { RowReport } from '@holdfast/api/client/people-import/table'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ModalBody, ModalFooter } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { OnceDialog } from '../../../../components/dialogs/dialog.tsx'
import { DataTable } from '../../../../components/tables/data-table.tsx'
import { usePaging } from '../../../../components/tables/table-pagination.tsx'
import { downloadText } from '../../../../lib/download.ts'
import { translateText } from '../../../../lib/text/translate-text.ts'
import { PrintInvitations } from '../invitation/print-invitations.tsx'

export const csvType = 'text/csv;charset=utf-8'

export interface Outcome extends ImportResult {
  skipped: RowReport[]
  /** The file that was saved before names people who were refused; they may be here with passwords of their own. */
  isSheetWrong: boolean
}

export function ImportOutcome({
  added,
  refused,
  skipped,
  isSheetWrong,
  onClose,
}: Outcome & { onClose: () => void }) {
  const made = added.filter(({ isMade }) => isMade)
  const invitees = added
    .filter(({ person }) => person.kind === 'person')
    .map(({ person: { name, displayName = name, password = null, mustChange } }) => ({
      name,
      displayName,
      password,
      mustChange,
    }))
  const paging = usePaging(20)
  const rows = [
    ...refused,
    ...skipped.map(({ line, why }) => ({ line, why: t`Skipped: ${{ why: translateText(why) }}` })),
  ]
  return (
    <OnceDialog title={t`Import people`} variant="medium">
      <ModalBody>
        <Alert
          variant={refused.length === 0 ? 'success' : 'warning'}
          isInline
          title={
            skipped.length > 0
              ? t`${plural({ added: added.length }, { one: '# person', other: '# people' })} added, ${plural({ refused: refused.length }, { one: '# line', other: '# lines' })} refused, ${{ skipped: skipped.length }} skipped`
              : t`${plural({ added: added.length }, { one: '# person', other: '# people' })} added, ${plural({ refused: refused.length }, { one: '# line', other: '# lines' })} refused`
          }
        >
          {made.length > 0 && (
            <>
              <p>
                {isSheetWrong &&
                  t`The password file saved before the import also lists people who were not added. Delete it and download this one.`}{' '}
                <Trans>
                  Distribute the generated passwords, then delete the file. They are not shown again.
                </Trans>
              </p>
              <Button
                variant="link"
                isInline
                icon={<DownloadIcon />}
                onClick={() => downloadText('holdfast-passwords.csv', passwordSheet(made), csvType)}
              >
                <Trans>Download passwords</Trans>
              </Button>
            </>
          )}
        </Alert>
        {rows.length > 0 && (
          <DataTable
            label={t`Lines not imported`}
            columns={[
              { key: 'line', title: t`Line`, cell: (row) => row.line, modifier: 'fitContent' },
              { key: 'why', title: t`Reason`, cell: (row) => translateText(row.why), modifier: 'breakWord' },
            ]}
            rows={rows.slice(paging.offset, paging.offset + paging.limit)}
            paging={rows.length > 20 ? { ...paging, total: rows.length } : undefined}
            rowKey={(row) => `${row.line} ${row.why}`}
            empty={{ title: t`All lines were imported`, body: '' }}
          />
        )}
      </ModalBody>
      <ModalFooter className="hf-dialog-footer">
        <Button onClick={onClose}>
          <Trans>Done</Trans>
        </Button>
        {invitees.length > 0 && <PrintInvitations people={invitees} />}
      </ModalFooter>
    </OnceDialog>
  )
}
