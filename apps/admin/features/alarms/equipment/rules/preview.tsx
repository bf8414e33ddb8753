'use client'

import type { Outcomes } from '@holdfast/api/contract/equipment'
import { exampleKey } from '@holdfast/api/contract/source-examples'
import { plural, t } from '@lingui/core/macro'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { useSettled } from '../../../../components/hooks/use-settled.ts'
import { formatNumber } from '../../../../lib/format.ts'
import { MissingInputs } from '../source/input-table.tsx'
import css from '../source/source.module.css'
import { inputKey, type PreviewedChange, type SourceProps, usePreview } from '../source/source.ts'
import { useSources } from '../use-sources.ts'
import { changeTexts, routedOutcomeText } from './rule-text.ts'

export const settleMs = 400

interface PreviewProps extends Pick<SourceProps, 'view'> {
  /** Null: the form is invalid. */
  change: PreviewedChange | null
  /** Of the edited rule. Its inputs are listed even if their outcome stays. */
  position?: number | undefined
}

/** The outcomes that the examples and the recent inputs have after a change. */
export function Preview({ view, change, position }: PreviewProps) {
  const wanted = JSON.stringify(change)
  const settled = useSettled(wanted, settleMs)
  const { data, error, isPlaceholderData } = usePreview(view, JSON.parse(settled) as PreviewedChange | null)
  const channels = useSources().data?.find(({ id }) => id === view.source.id)?.channels ?? []
  const hasNewOutcome = ({ current, changed }: Outcomes): boolean =>
    routedOutcomeText(current, channels) !== routedOutcomeText(changed, channels)
  const isChanged = (each: Outcomes): boolean => hasNewOutcome(each) || each.current.key !== each.changed.key
  const isMatch = ({ changed: { rule } }: Outcomes) => rule.origin === 'source' && rule.position === position
  const isSkipped = ({ changed }: Outcomes) =>
    position !== undefined && changed.newWording?.position === position
  const inputs = data?.inputs ?? []
  // An example that this change adds has no earlier result to compare.
  const kept = new Set(view.examples?.map(exampleKey))
  const examples = data?.examples.filter((each) => kept.has(exampleKey(each))) ?? []
  const [changes, matches, skipped] = [
    inputs.filter(isChanged),
    inputs.filter(isMatch),
    inputs.filter(isSkipped),
  ]
  const changedExamples = examples.filter(isChanged)
  const [changeCount, exampleCount, skippedCount] = [changes.length, changedExamples.length, skipped.length]
  const total = formatNumber(inputs.length)
  const summary = [
    examples.length > 0 &&
      plural(exampleCount, {
        0: 'No example changes its result.',
        one: '# example changes its result.',
        other: '# examples change their results.',
      }),
    inputs.length === 0 && t`There are no inputs to compare.`,
    inputs.length > 0 &&
      position !== undefined &&
      t`Inputs that this rule decides: ${{ count: formatNumber(matches.length) }} of ${total}.`,
    inputs.length > 0 &&
      plural(changeCount, {
        0: 'No input changes its outcome.',
        one: '# input changes its outcome.',
        other: '# inputs change their outcomes.',
      }),
    skippedCount > 0 &&
      plural(skippedCount, {
        one: 'The rule skips # input, whose wording is not confirmed.',
        other: 'The rule skips # inputs, whose wordings are not confirmed.',
      }),
    matches.some(
      ({ changed, protocol }) => changed.outcome === 'clear' && changed.key === null && protocol !== 'mqtt',
    ) && t`Without an alarm key, this rule clears nothing. Give it the same key as the rule that rings.`,
  ]
  const rows = [
    ...changedExamples.map((each, index) => ({ ...each, rowKey: `example ${index}`, isExample: true })),
    ...[...new Set([...changes, ...matches, ...skipped])].map((each) => ({
      ...each,
      rowKey: inputKey(each),
      isExample: false,
    })),
  ]
  // A narrow screen shows only the first rows until the user scrolls.
  rows.sort((a, b) => Number(hasNewOutcome(b)) - Number(hasNewOutcome(a)))
  return (
    <section
      className={css.preview}
      aria-label={t`Effect on examples and recent inputs`}
      aria-busy={wanted !== settled || isPlaceholderData}
    >
      <h2>{t`Effect on examples and recent inputs`}</h2>
      <FailureAlert error={error} />
      {change === null && <p className="hf-subtle">{t`The effect appears when the rule is valid.`}</p>}
      {change !== null && data && (
        <>
          <div role="status">{summary.map((line) => line && <div key={line}>{line}</div>)}</div>
          <MissingInputs {...data} />
          <ul>
            {rows.map((row) => {
              const { outcome, fault } = changeTexts(row, channels)
              const notes = [row.isExample && t`Example`, fault, row.changed.newWording && t`New wording`]
              return (
                <li key={row.rowKey} data-changed={isChanged(row)}>
                  <div className={css.clamped} dir="auto">
                    {row.text}
                  </div>
                  <strong>{outcome}</strong>
                  <span className="hf-subtle">{notes.map((note) => note && ` · ${note}`)}</span>
                </li>
              )
            })}
          </ul>
        </>
      )}
    </section>
  )
}
