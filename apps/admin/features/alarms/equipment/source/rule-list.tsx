'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { RowMenu } from '../../../../components/tables/row-menu.tsx'
import { ChangeDialog } from './change-dialog.tsx'
import { withRule } from './rule-form.ts'
import { ruleDetails, ruleSentence } from './rule-text.ts'
import css from './source.module.css'
import { saveRules } from './source.ts'

export function RuleSentence({ rule }: { rule: SourceRule }) {
  const details = ruleDetails(rule)
  return (
    <div className={css.sentence}>
      {ruleSentence(rule)}
      {details && <div className={css.detail}>{details}</div>}
    </div>
  )
}

interface RuleListProps {
  view: SourceRulesView
  /** Absent if the user may not change the rules. */
  onEdit: ((index: number) => void) | undefined
}

export function RuleList({ view, onEdit }: RuleListProps) {
  const { rules } = view
  // The index is valid only for the version that it was chosen from.
  const [removing, setRemoving] = useState<{ view: SourceRulesView; rule: SourceRule; index: number } | null>(
    null,
  )
  const move = useMutation({ mutationFn: (moved: SourceRule[]) => saveRules(view, { rules: moved }) })
  const actionsOf = (rule: SourceRule, index: number) => {
    const moveTo = (title: string, position: number) =>
      position < 1 || position > rules.length
        ? []
        : [
            {
              title,
              isDisabled: move.isPending,
              onClick: () => move.mutate(withRule(rules, index, { rule, position })),
            },
          ]
    return [
      { title: t`Edit…`, onClick: () => onEdit?.(index) },
      ...moveTo(t`Move up`, index),
      ...moveTo(t`Move down`, index + 2),
      { title: t`Remove…`, onClick: () => setRemoving({ view, rule, index }) },
    ]
  }
  return (
    <>
      <FailureAlert error={move.error} />
      {rules.length === 0 ? (
        <p className="hf-subtle">{t`This source has no rules of its own.`}</p>
      ) : (
        <ol className={css.rules} aria-label={t`Rules`}>
          {rules.map((rule, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a rule is identified by its position
            <li key={index}>
              <RuleSentence rule={rule} />
              {onEdit && <RowMenu items={actionsOf(rule, index)} />}
            </li>
          ))}
        </ol>
      )}
      {removing && (
        <ChangeDialog
          title={t`Remove rule ${{ position: removing.index + 1 }}?`}
          confirm={t`Remove`}
          view={removing.view}
          change={{ rules: removing.view.rules.toSpliced(removing.index, 1) }}
          onClose={() => setRemoving(null)}
        >
          <RuleSentence rule={removing.rule} />
        </ChangeDialog>
      )}
    </>
  )
}
