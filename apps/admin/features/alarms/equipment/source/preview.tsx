'use client'

import type { InputOutcome, SourceChange, SourceRulesView } from '@holdfast/api/contract/equipment'
import { plural, t } from '@lingui/core/macro'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { useSettled } from '../../../../components/hooks/use-settled.ts'
import { api } from '../../../../lib/api.ts'
import { formatNumber } from '../../../../lib/format.ts'
import { MissingInputs } from './input-table.tsx'
import { faultText, outcomeText } from './rule-text.ts'
import css from './source.module.css'
import type { RulesChange } from './source.ts'

const settleMs = 400

interface Compared {
  current: InputOutcome
  changed: InputOutcome
}

const isChanged = ({ current, changed }: Compared): boolean =>
  outcomeText(current) !== outcomeText(changed) || current.key !== changed.key

interface PreviewProps {
  view: SourceRulesView
  /** Null: the form is invalid. */
  change: RulesChange | null
  /** Of the edited rule. Its inputs are listed even if their outcome stays. */
  position?: number | undefined
}

/** The outcomes that the recent inputs would have had after a change. */
export function Preview({ view, change, position }: PreviewProps) {
  const wanted = JSON.stringify(change && { source: view.source.id, ...change })
  const settled = useSettled(wanted, settleMs)
  const { data, error, isPlaceholderData } = useQuery({
    queryKey: ['rule preview', view.version, settled],
    queryFn: () => api.equipment.preview.mutate(JSON.parse(settled) as SourceChange),
    enabled: settled !== 'null',
    placeholderData: keepPreviousData,
    gcTime: 0,
  })
  const isMatch = ({ changed: { rule } }: Compared) => rule.origin === 'source' && rule.position === position
  const inputs = data?.inputs ?? []
  const [changes, matches] = [inputs.filter(isChanged), inputs.filter(isMatch)]
  const [changeCount, total] = [changes.length, formatNumber(inputs.length)]
  const summary = [
    position !== undefined &&
      t`Matched by this rule: ${{ count: formatNumber(matches.length) }} of ${total}.`,
    plural(changeCount, {
      0: 'No outcome changes.',
      one: '# outcome changes.',
      other: '# outcomes change.',
    }),
    matches.some(
      ({ changed, protocol }) => changed.outcome === 'clear' && changed.key === null && protocol !== 'mqtt',
    ) && t`Without an alarm key, this rule clears nothing. Give it the same key as the rule that rings.`,
  ]
  return (
    <section
      className={css.preview}
      aria-label={t`Effect on recent inputs`}
      aria-busy={wanted !== settled || isPlaceholderData}
    >
      <h2>{t`Effect on recent inputs`}</h2>
      <FailureAlert error={error} />
      {change === null && <p className="hf-subtle">{t`The effect appears when the rule is valid.`}</p>}
      {change !== null && data && (
        <>
          <div role="status">
            {inputs.length === 0
              ? t`There are no inputs to compare.`
              : summary.map((line) => line && <div key={line}>{line}</div>)}
          </div>
          <MissingInputs {...data} />
          <ul>
            {[...new Set([...changes, ...matches])].map((input) => {
              const [before, after] = [outcomeText(input.current), outcomeText(input.changed)]
              return (
                <li key={`${input.node} ${input.id}`} data-changed={isChanged(input)}>
                  <div className={css.clamped} dir="auto">
                    {input.text}
                  </div>
                  <strong>{before === after ? after : t`${after} (previously: ${before})`}</strong>
                  {input.changed.key !== null && (
                    <span className="hf-subtle"> · {faultText(input.changed.key)}</span>
                  )}
                </li>
              )
            })}
          </ul>
        </>
      )}
    </section>
  )
}
