import type { DutyOutlook, DutyPreview, DutyRoleView } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { note, print, printJson, table } from '../output.ts'
import { holdersText, peopleText, wallTime, warningText } from './duty-text.ts'

export function previewLines({ before, after, firstChange }: DutyPreview, role: DutyRoleView): string[] {
  const now = (outlook: DutyOutlook) =>
    holdersText(outlook) +
    (outlook.until === null || outlook.holders.length === 0 ? '' : ` until ${wallTime(outlook.until, role)}`)
  const next = ({ next }: DutyOutlook) =>
    next && `${peopleText(next.people)} from ${wallTime(next.from, role)}`
  const rows = [{ title: 'before', ...before }, ...(after ? [{ title: 'after', ...after }] : [])]
  const change =
    firstChange && `${peopleText(firstChange.after)} instead of ${peopleText(firstChange.before)}`
  const isNow = peopleText(before.holders) !== peopleText(after?.holders ?? [])
  return [
    ...table(rows, [
      { title: 'change', value: ({ title }) => title },
      { title: 'on duty now', value: (row) => now(row) },
      { title: 'next', value: (row) => next(row) },
    ]),
    firstChange === null
      ? `The holders stay the same for the next ${dutyLimits.calendarDays} days.`
      : isNow
        ? `The current holders change: ${change}.`
        : `The first change is on ${wallTime(firstChange.from, role)}: ${change}.`,
  ]
}

export function printDryRun(
  preview: DutyPreview,
  role: DutyRoleView,
  flags: { json?: boolean | undefined },
): void {
  if (flags.json) {
    printJson(preview)
    return
  }
  print([...previewLines(preview, role), 'Nothing was saved.'].join('\n'))
  if (preview.gap) note(`holdfast: ${role.name}: ${warningText({ kind: 'gap', ...preview.gap }, role)}.`)
  for (const text of preview.notes) note(`holdfast: ${text}`)
}
