'use client'
import type { DutyOutlook, DutyPreview, DutyPreviewQuery, DutyRoleView } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useSettled } from '../../../../components/hooks/use-settled.ts'
import { api } from '../../../../lib/api.ts'
import { holderNames, momentText, warningText } from '../../../../live/duty/duty-text.ts'
import { RenderedText } from '../../../../live/use-node-text.ts'
import text from '../../duty/duty.module.css'
import css from './grid/grid.module.css'

const settleMs = 400

const idsOf = ({ holders }: DutyOutlook): string => holders.map(({ id }) => id).join()

/** The current and the next holders, before and after a change. */
export function Preview({ preview, timeZone }: { preview: DutyPreview; timeZone: string }) {
  const { before, after, firstChange, gap } = preview
  if (after === null) return null
  const time = (at: number) => momentText(at, timeZone)
  const row = (title: string, { holders, until, next }: DutyOutlook) => (
    <tr>
      <th scope="row">{title}</th>
      <td>
        {holderNames(holders)}
        {until !== null && holders.length > 0 && <small>{t`until ${{ time: time(until) }}`}</small>}
      </td>
      <td>
        {next === null ? t`No handover planned` : holderNames(next.people)}
        {next && <small>{t`from ${{ time: time(next.from) }}`}</small>}
      </td>
    </tr>
  )
  const movesNow = idsOf(before) !== idsOf(after)
  return (
    <section aria-label={t`Preview`} aria-live="polite">
      <strong className={movesNow ? text.changed : undefined}>
        {movesNow
          ? t`This changes who is on duty now.`
          : firstChange === null
            ? t`The holders stay the same for the next ${{ days: dutyLimits.calendarDays }} days.`
            : t`First change: ${{ after: holderNames(firstChange.after) }} instead of ${{ before: holderNames(firstChange.before) }} from ${{ time: time(firstChange.from) }}.`}
      </strong>
      <table className={css.preview}>
        <tbody>
          <tr>
            <td />
            <th scope="col">{t`On duty now`}</th>
            <th scope="col">{t`Next on duty`}</th>
          </tr>
          {row(t`Before`, before)}
          {row(t`After`, after)}
        </tbody>
      </table>
      {gap && <p className={text.warning}>{warningText({ kind: 'gap', ...gap }, timeZone)}</p>}
      <Notes view={preview} />
    </section>
  )
}

export const Notes = ({ view }: { view: Pick<DutyPreview, 'notes' | 'texts'> }) =>
  textOf(view, 'notes').map((note, index) => (
    <p key={view.notes[index]} className={text.warning}>
      <RenderedText text={note} />
    </p>
  ))

/** Follows a form. It shows nothing for a change that the node refuses, because saving explains the refusal. */
export function LivePreview({
  role,
  change,
}: {
  role: DutyRoleView
  change: Omit<DutyPreviewQuery, 'role'> | null
}) {
  const settled = useSettled(JSON.stringify(change), settleMs)
  const { data } = useQuery({
    queryKey: ['duty preview', role.id, role.until, settled],
    queryFn: () => api.duty.preview.mutate({ role: role.id, ...JSON.parse(settled) }),
    enabled: settled !== 'null',
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  })
  return change && data ? <Preview preview={data} timeZone={change.timeZone ?? role.timeZone} /> : null
}
