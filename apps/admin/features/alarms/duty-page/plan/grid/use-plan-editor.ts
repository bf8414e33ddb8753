'use client'
import { weekdayOf } from '@holdfast/api/client/duty-plan/days'
import { readPlanTable, splitTable, type TableProblem } from '@holdfast/api/client/duty-plan/table'
import { addDays } from '@holdfast/api/contract/date-text'
import type { DutyPlan, DutyPlanView, DutyPreview, DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { api } from '../../../../../lib/api.ts'
import { nodeNow } from '../../../../../lib/clock.ts'
import { reloadDuty } from '../../../../../live/duty/use-duty-roles.ts'
import { localDate } from '../../../../../live/duty/zoned-time.ts'
import { type Draft, draftOf, planOf, withCells, withNewShift } from './draft.ts'
import type { Position } from './layout.ts'

interface Review {
  preview: DutyPreview
  /** The plan that someone else has saved since this one was opened. */
  newer: DutyPlanView | null
}

const contentOf = ({ plan, allowsGaps }: DutyPlanView): string => JSON.stringify([plan, allowsGaps])

/** A plan is saved only after the review of that very draft, and with the version that the review has seen. */
export function usePlanEditor(role: DutyRoleView, opened: DutyPlanView, onSaved: () => void) {
  const today = localDate(nodeNow(), role.timeZone)
  const monday = addDays(today, -weekdayOf(today))
  const stateOf = (base: DutyPlanView) => {
    const draft = draftOf(base.plan ?? { startsOn: monday, rows: [] })
    return { base, allowsGaps: base.allowsGaps, draft: draft.rows.length > 0 ? draft : withNewShift(draft) }
  }
  const [state, setState] = useState(() => stateOf(opened))
  const [review, setReview] = useState<(Review & { of: typeof state }) | null>(null)
  const [isChanged, setChanged] = useState(false)
  const [tableProblems, setTableProblems] = useState<TableProblem[]>([])
  const [lacksStart, setLacksStart] = useState(false)
  const { base, draft, allowsGaps } = state
  const plan = planOf(draft)
  const current = review?.of === state ? review : null
  const isReviewed = current?.preview.problems.length === 0

  const edit = (change: { draft: Draft } | { allowsGaps: boolean }) => {
    setState({ ...state, ...change })
    setChanged(true)
    setTableProblems([])
  }
  const fill = (filled: DutyPlan, isStartGuessed = false) => {
    edit({ draft: draftOf(filled) })
    setLacksStart(isStartGuessed)
    setReview(null)
  }
  /** A table with hours replaces the grid, and other cells are written from `position` on. @returns whether the text was used */
  const paste = (text: string, position?: Position): boolean => {
    const table = readPlanTable(text, { today })
    if ('plan' in table) {
      fill(table.plan, table.lacksStart)
      return true
    }
    const block = position && table.problems.every(({ cell }) => cell === null) && splitTable(text, '\t')
    const pasted = block && withCells(draft, position, block)
    if (pasted) edit({ draft: pasted })
    else
      setTableProblems(
        block
          ? [
              {
                cell: null,
                message: t`The pasted cells do not fit. Add shifts, or copy the table with its hours.`,
              },
            ]
          : table.problems,
      )
    return Boolean(pasted)
  }

  const submission = useMutation({
    mutationFn: async () => {
      const change = { role: role.id, plan, allowsGaps }
      setReview(null)
      if (isReviewed) {
        await api.duty.update.mutate({ ...change, version: current.preview.version }).finally(reloadDuty)
        return onSaved()
      }
      const preview = await api.duty.preview.mutate(change)
      // The version also counts a new name or time zone.
      const stored = preview.version === base.version ? base : await api.duty.plan.query({ role: role.id })
      setReview({ of: state, preview, newer: contentOf(stored) === contentOf(base) ? null : stored })
    },
  })
  return {
    ...{
      today,
      monday,
      draft,
      plan,
      allowsGaps,
      isChanged,
      isReviewed,
      tableProblems,
      lacksStart,
      submission,
    },
    ...{ edit, fill, paste },
    review: current,
    /** The marks of a cell stay until that cell changes, so that all can be corrected after 1 review. */
    problems: (review?.preview.problems ?? []).filter(
      ({ row, day }) => plan.rows[row]?.cells[day] === review?.of.draft.rows[row]?.cells[day],
    ),
    load(newer: DutyPlanView) {
      setState(stateOf(newer))
      setChanged(false)
    },
  }
}
export type PlanEditor = ReturnType<typeof usePlanEditor>
