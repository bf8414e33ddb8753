'use client'
import { writePlanTable } from '@holdfast/api/client/duty-plan/table'
import type { DutyPlanView, DutyRoleView } from '@holdfast/api/contract/duty'
import { textOf } from '@holdfast/api/contract/text-fields'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button, Checkbox } from '@patternfly/react-core'
import { useEffect, useId, useRef, useState } from 'react'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { confirmLeave, useUnsavedChanges } from '../../../../components/dialogs/unsaved-changes.ts'
import { downloadText } from '../../../../lib/download.ts'
import { translateText } from '../../../../lib/text/translate-text.ts'
import { RenderedText } from '../../../../live/use-node-text.ts'
import text from '../../duty/duty.module.css'
import { CellEditor, cellTitle, focusCell } from './grid/cell-editor.tsx'
import { withCells } from './grid/draft.ts'
import css from './grid/grid.module.css'
import { CycleFields, ShiftFields } from './grid/shift-fields.tsx'
import { PastePanel, TemplatePanel } from './grid/sources.tsx'
import { useNames } from './grid/use-names.ts'
import { type PlanEditor, usePlanEditor } from './grid/use-plan-editor.ts'
import { Preview } from './preview.tsx'

type Panel = 'template' | 'paste'

export function PlanDialog({
  role,
  view,
  onClose,
}: {
  role: DutyRoleView
  view: DutyPlanView
  onClose: () => void
}) {
  const editor = usePlanEditor(role, view, onClose)
  const { draft, plan, review, submission, edit } = editor
  const [id, names] = [useId(), useNames(role)]
  const [panel, setPanel] = useState<Panel | null>(null)
  useUnsavedChanges(editor.isChanged)
  const toggle = (name: Panel, label: string) => (
    <Button
      variant="secondary"
      size="sm"
      aria-expanded={panel === name}
      onClick={() => setPanel(panel === name ? null : name)}
    >
      {label}
    </Button>
  )
  return (
    <ActionDialog
      variant="large"
      title={t`Plan of “${{ name: role.name }}”`}
      confirm={!editor.isReviewed ? t`Preview` : review?.newer ? t`Overwrite` : t`Save`}
      needsClick
      isPending={submission.isPending}
      error={submission.error}
      isReady={panel === null}
      // The second click of a double click must not save before the preview has been read.
      onSubmit={(event) => (event.nativeEvent as UIEvent).detail > 1 || submission.mutate()}
      onClose={() => confirmLeave(onClose)}
    >
      <div className={css.tools}>
        {toggle('template', t`Use a template`)}
        {toggle('paste', t`Paste a table`)}
        <Button
          variant="link"
          size="sm"
          onClick={() => downloadText(`${role.handle}.csv`, writePlanTable(plan), 'text/csv')}
        >
          {t`Download CSV`}
        </Button>
      </div>
      {panel === 'template' && (
        <TemplatePanel
          names={names}
          firstDay={editor.monday}
          onFill={(filled) => {
            editor.fill(filled)
            setPanel(null)
          }}
        />
      )}
      {panel === 'paste' && <PastePanel onRead={(table) => editor.paste(table) && setPanel(null)} />}
      <TableProblems editor={editor} />
      {/* A template sets its own first day and cycle. */}
      {panel !== 'template' && <CycleFields draft={draft} onChange={(changed) => edit({ draft: changed })} />}
      {editor.lacksStart && (
        <p className={text.warning}>{t`The table has no unambiguous dates. Check the first day.`}</p>
      )}
      <ShiftFields draft={draft} timeZone={role.timeZone} onChange={(changed) => edit({ draft: changed })} />
      <CellEditor
        plan={plan}
        today={editor.today}
        names={names}
        problems={editor.problems}
        onChange={(position, typed) => edit({ draft: withCells(draft, position, [[typed]]) ?? draft })}
        onPaste={(position, pasted) => editor.paste(pasted, position)}
      />
      <Checkbox
        id={id}
        label={t`Times without a shift are intended`}
        description={t`They raise no warning, and alarms then ring the whole channel.`}
        isChecked={editor.allowsGaps}
        onChange={(_event, allowsGaps) => edit({ allowsGaps })}
      />
      <Review editor={editor} timeZone={role.timeZone} />
    </ActionDialog>
  )
}

/** Scrolls to an element whenever `result` is new. */
function useRevealed(result: object | null) {
  const ref = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (result) ref.current?.scrollIntoView({ block: 'nearest' })
  }, [result])
  return ref
}

function TableProblems({ editor: { tableProblems } }: { editor: PlanEditor }) {
  const ref = useRevealed(tableProblems)
  if (tableProblems.length === 0) return null
  return (
    <div ref={ref}>
      <Alert isInline role="alert" variant="danger" component="p" title={t`The table cannot be read`}>
        <ul className={css.problems}>
          {tableProblems.map(({ cell, message }) => (
            <li key={`${cell} ${message}`}>
              {cell && <b>{cell}: </b>}
              {translateText(message)}
            </li>
          ))}
        </ul>
      </Alert>
    </div>
  )
}

function Review({
  editor: { review, problems, plan, load },
  timeZone,
}: {
  editor: PlanEditor
  timeZone: string
}) {
  const ref = useRevealed(review)
  const [count, newer] = [problems.length, review?.newer]
  if (review === null && count === 0) return null
  return (
    <div ref={ref} className={css.panel}>
      {count > 0 && (
        <Alert
          isInline
          isPlain
          role="alert"
          variant="danger"
          component="p"
          title={plural(count, {
            one: 'Correct # cell before you save',
            other: 'Correct # cells before you save',
          })}
        >
          <ul className={css.problems}>
            {problems.map((problem) => (
              <li key={`${problem.row} ${problem.day}`}>
                <button type="button" onClick={() => focusCell(problem)}>
                  {cellTitle(plan, problem)}
                </button>
                : <RenderedText text={textOf(problem, 'message')} />
              </li>
            ))}
          </ul>
        </Alert>
      )}
      {newer && (
        <Alert
          isInline
          isPlain
          role="alert"
          variant="warning"
          component="p"
          title={t`Someone else has changed the plan since you opened it`}
        >
          <Button
            variant="link"
            isInline
            onClick={() => load(newer)}
          >{t`Discard my changes and load theirs`}</Button>
        </Alert>
      )}
      {review && <Preview preview={review.preview} timeZone={timeZone} />}
    </div>
  )
}
