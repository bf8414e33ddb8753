'use client'

import type { ImportResult } from '@holdfast/api/client/import-people'
import type { PeopleFile, PersonRow } from '@holdfast/api/client/people-file'
import { encodedSamples } from '@holdfast/api/client/people-import/person-row'
import type { PeopleSource } from '@holdfast/api/client/people-import/source'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { DataTable } from '../../../../components/tables/data-table.tsx'
import { usePaging } from '../../../../components/tables/table-pagination.tsx'
import { failureOf } from '../../../../lib/errors.ts'
import { midSentence } from '../../../../lib/format.ts'
import { roleTitles } from '../../../../lib/text/role-titles.ts'
import { translateText } from '../../../../lib/text/translate-text.ts'

/** The node's dry run, or its failure. */
export interface Check {
  result?: ImportResult
  error?: unknown
}

interface PreviewProps {
  file: PeopleFile
  check: Check | null
}

interface PreviewRow {
  line: number
  person?: PersonRow['person'] | undefined
  result: string
}

const shownNames = 5
const pageRows = 20

/** The totals of the preview, or the problems that reject the file. */
export function ImportSummary({ file, source, check }: PreviewProps & { source: string | PeopleSource }) {
  if (file.isRejected) {
    const isChoice = file.refused.every(({ option }) => option !== undefined)
    return (
      <Alert
        variant={isChoice ? 'warning' : 'danger'}
        isInline
        isLiveRegion
        title={isChoice ? t`Choose below how to read this file` : t`This file cannot be imported`}
      >
        {file.refused.map(({ line, why }) => (
          <p key={`${line} ${why}`}>
            <Trans>
              Line {line}: {ph({ why: translateText(why) })}.
            </Trans>
          </p>
        ))}
      </Alert>
    )
  }
  const added = check?.result?.added ?? file.people
  const refused = file.refused.length + (check?.result?.refused.length ?? 0)
  const totals = [
    plural({ count: added.length }, { one: '# person will be added', other: '# people will be added' }),
    ...(refused > 0 ? [plural({ count: refused }, { one: '# line refused', other: '# lines refused' })] : []),
    ...(file.skipped.length > 0
      ? [plural({ count: file.skipped.length }, { one: '# line skipped', other: '# lines skipped' })]
      : []),
  ]
  const isLegacy = typeof source !== 'string' && 'encoding' in source && source.encoding === 'windows-1252'
  const samples = isLegacy ? encodedSamples(file.people).slice(0, shownNames) : []
  return (
    <>
      <Alert
        variant={refused > 0 || check?.error !== undefined ? 'warning' : 'info'}
        isInline
        isLiveRegion
        title={check === null ? t`Checking the names…` : totals.join(', ')}
      >
        {check?.error !== undefined && (
          <p>
            <Trans>The node could not check the names.</Trans> {failureOf(check.error).text}
          </p>
        )}
        <p>
          <Trans>Login names cannot be changed later.</Trans>{' '}
          {added.some(({ isMade }) => isMade) &&
            t`Generated passwords are saved to a file first; import that file to resume an interrupted import.`}
        </p>
      </Alert>
      {samples.length > 0 && (
        <Alert variant="warning" isInline title={t`Are these names correct?`}>
          {t`${{ names: samples.join(', ') }}. If not, save the file as “CSV UTF-8” and choose it again.`}
        </Alert>
      )}
    </>
  )
}

/** Each line with its result. Refused lines come first, because they need action. */
export function ImportPreview({ file, check }: PreviewProps) {
  const paging = usePaging(pageRows)
  const people = new Map(file.people.map(({ line, person }) => [line, person]))
  const rows: PreviewRow[] = [
    ...[...file.refused, ...(check?.result?.refused ?? [])]
      .toSorted((a, b) => a.line - b.line)
      .map(({ line, why }) => ({
        line,
        person: people.get(line),
        result: t`Refused: ${{ why: translateText(why) }}`,
      })),
    ...(check?.result?.added ?? file.people).map(({ line, person }) => ({
      line,
      person,
      result: t`Add as ${{ role: midSentence(roleTitles[person.role]) }}`,
    })),
    ...file.skipped.map(({ line, why }) => ({ line, result: t`Skipped: ${{ why: translateText(why) }}` })),
  ]
  // Another mapping may leave fewer pages.
  const offset = paging.offset < rows.length ? paging.offset : 0
  return (
    <div>
      <DataTable
        label={t`Preview`}
        columns={[
          { key: 'line', title: t`Line`, cell: (row) => row.line, modifier: 'fitContent' },
          {
            key: 'name',
            title: t`Login name`,
            cell: (row) => row.person?.name,
            modifier: 'breakWord',
            width: 25,
          },
          {
            key: 'displayName',
            title: t`Display name`,
            cell: ({ person }) => person?.displayName ?? person?.name,
            modifier: 'breakWord',
            width: 25,
          },
          { key: 'result', title: t`Result`, cell: (row) => row.result, modifier: 'breakWord' },
        ]}
        rows={rows.slice(offset, offset + paging.limit)}
        paging={rows.length > pageRows ? { ...paging, offset, total: rows.length } : undefined}
        rowKey={(row) => String(row.line)}
        empty={{ title: t`The file has no people`, body: t`It has no rows below the header.` }}
      />
    </div>
  )
}
