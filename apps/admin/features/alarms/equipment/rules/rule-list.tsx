'use client'

import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import { RowMenu } from '../../../../components/tables/row-menu.tsx'
import css from '../source/source.module.css'
import type { SourceProps } from '../source/source.ts'
import { ChangeDialog } from './change-dialog.tsx'
import { withRule } from './rule-form.ts'
import { type Channels, ruleDetails, ruleSentence } from './rule-text.ts'

export function RuleSentence({ rule, channels = [] }: { rule: SourceRule; channels?: Channels }) {
  const details = ruleDetails(rule, channels)
  return (
    <div className={css.sentence}>
      {ruleSentence(rule)}
      {details && <div className={css.detail}>{details}</div>}
    </div>
  )
}

interface RuleListProps extends SourceProps {
  /** Absent if the user may not change the rules. */
  onEdit: ((index: number) => void) | undefined
}

/** It keeps the view that it was chosen from, so that saving fails if the rules have changed since. */
interface Pending extends Pick<SourceProps, 'view'> {
  title: string
  confirm: string
  rule: SourceRule
  rules: SourceRule[]
}

export function RuleList({ program: { channels }, view, onEdit }: RuleListProps) {
  const { rules } = view
  const [pending, setPending] = useState<Pending | null>(null)
  const actionsOf = (rule: SourceRule, index: number) => {
    const position = index + 1
    const ask = (title: string, confirm: string, changed: SourceRule[]) => () =>
      setPending({ title, confirm, view, rule, rules: changed })
    const moveTo = (title: string, target: number) =>
      target < 1 || target > rules.length
        ? []
        : [
            {
              title,
              onClick: ask(
                t`Move rule ${position} to position ${target}?`,
                t`Move`,
                withRule(rules, index, { rule, position: target }),
              ),
            },
          ]
    return [
      { title: t`Edit…`, onClick: () => onEdit?.(index) },
      ...moveTo(t`Move up…`, position - 1),
      ...moveTo(t`Move down…`, position + 1),
      { title: t`Remove…`, onClick: ask(t`Remove rule ${position}?`, t`Remove`, rules.toSpliced(index, 1)) },
    ]
  }
  return (
    <>
      {rules.length === 0 ? (
        <p className="hf-subtle">{t`This source has no rules of its own.`}</p>
      ) : (
        <ol className={css.rules} aria-label={t`Rules`}>
          {rules.map((rule, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a rule is identified by its position
            <li key={index}>
              <RuleSentence rule={rule} channels={channels} />
              {onEdit && <RowMenu items={actionsOf(rule, index)} />}
            </li>
          ))}
        </ol>
      )}
      {pending && (
        <ChangeDialog
          title={pending.title}
          confirm={pending.confirm}
          view={pending.view}
          change={{ rules: pending.rules }}
          onClose={() => setPending(null)}
        >
          <RuleSentence rule={pending.rule} channels={channels} />
        </ChangeDialog>
      )}
    </>
  )
}
