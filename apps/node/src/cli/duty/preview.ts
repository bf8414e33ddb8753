/** The effect of a change on the holders, as text. */
import type { Api } from '@holdfast/api/client/api'
import type { DutyOutlook, DutyPlanView, DutyPreview, DutyRoleView } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { features } from '@holdfast/api/contract/features'
import { CommandError } from '../errors.ts'
import { isMissingProcedure } from '../node-admin/missing-procedure.ts'
import { note, print, printJson, table } from '../output.ts'
import { holdersText, peopleText, wallTime, warningText } from './duty-text.ts'

const procedures = /\bduty\.(plan|preview)\b/

export function explainMissingPlans(error: Error): never {
  if (!isMissingProcedure(error, procedures)) throw error
  throw new CommandError(
    `Plans as tables, intended gaps, covers and previews need version ${features.dutyCycles}. Update the node.`,
  )
}

/** For calls that also work without the result. */
export function nullAtOlderNode(error: Error): null {
  if (isMissingProcedure(error, procedures)) return null
  throw error
}

const needsCore = (error: Error): boolean => error instanceof HoldfastError && isTransient(error.code)

/** During an outage, an edge node before 0.5.0 answers the calendar, but tries to forward this query. */
export const loadPlan = (api: Api, role: string): Promise<DutyPlanView | null> =>
  api.duty.plan.query({ role }).catch((error: Error) => (needsCore(error) ? null : nullAtOlderNode(error)))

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
