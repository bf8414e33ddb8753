'use client'

import type { InputOutcome } from '@holdfast/api/contract/equipment'
import { envelopeFields, exampleKey, withExamples } from '@holdfast/api/contract/source-examples'
import { type SourceExample, severities, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Form } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../../components/busy-button.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { SelectField } from '../../../../components/forms/choice-field.tsx'
import { TextAreaField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { useSettled } from '../../../../components/hooks/use-settled.ts'
import { type Column, DataTable } from '../../../../components/tables/data-table.tsx'
import { trpc } from '../../../../lib/api.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { settleMs } from '../rules/preview.tsx'
import { RuleDialog, type RuleTarget } from '../rules/rule-dialog.tsx'
import { faultText, matchedText, routedOutcomeText, severityTitles } from '../rules/rule-text.ts'
import { NewWording } from '../wordings/new-wording.tsx'
import { exampleSchema, linesOfFields } from './example-form.ts'
import { Section } from './section.tsx'
import css from './source.module.css'
import { type RulesChange, type SourceProps, saveRules, usePreview } from './source.ts'

const severityOptions = severities.map((value) => ({ value, label: severityTitles[value] }))

/** Texts that staff keep as tests of a source's rules. None of them is ever posted. */
export function ExamplesTab({ program, view }: SourceProps) {
  const mayChange = useAllowed()('equipment.setRules')
  const [target, setTarget] = useState<RuleTarget | null>(null)
  const { examples = [] } = view
  const results = usePreview(view, {})
  const outcomes = new Map(results.data?.examples.map((each) => [exampleKey(each), each.current]))
  const remove = useMutation({
    mutationFn: (example: SourceExample) =>
      saveRules(view, { examples: examples.filter((each) => exampleKey(each) !== exampleKey(example)) }),
  })
  const columns: Column<SourceExample>[] = [
    {
      key: 'text',
      title: t`Text`,
      modifier: 'breakWord',
      cell: ({ text, severity = 'normal', fields }) => (
        <>
          <div className={css.text} dir="auto">
            {text}
          </div>
          <div className={css.detail}>{t`Severity: ${{ severity: severityTitles[severity] }}`}</div>
          <div className={`${css.detail} ${css.text}`}>{linesOfFields(fields)}</div>
        </>
      ),
    },
  ]
  if (mayChange)
    columns.push({
      key: 'result',
      title: t`Result`,
      width: 35,
      cell: (example) => <Result program={program} outcome={outcomes.get(exampleKey(example))} />,
    })
  const actionsOf = (example: SourceExample) => {
    const { text, severity = 'normal', fields = {} } = example
    return [
      {
        title: t`Create rule…`,
        isDisabled: view.rules.length >= sourceRuleLimits.rules,
        onClick: () => setTarget({ example: { text, body: text, severity, fields, key: null } }),
      },
      { title: t`Remove`, isDisabled: remove.isPending, onClick: () => remove.mutate(example) },
    ]
  }
  return (
    <div className={css.page}>
      <Section title={t`Examples`}>
        <p className="hf-subtle">{t`Examples are tests of the rules. Before a change of the rules is saved, you see each example whose result would change.`}</p>
        <FailureAlert error={remove.error ?? results.error} />
        <DataTable
          label={t`Examples`}
          columns={columns}
          rows={examples}
          rowKey={exampleKey}
          {...(mayChange && { actions: actionsOf })}
          empty={{
            title: t`No examples yet`,
            body: t`Keep the texts that must always ring, and those that must stay quiet.`,
          }}
        />
      </Section>
      {mayChange && (
        <Section title={t`Try a text`}>
          <ExampleForm program={program} view={view} />
        </Section>
      )}
      {target && <RuleDialog {...{ program, view, target }} onClose={() => setTarget(null)} />}
    </div>
  )
}

function ExampleForm({ program, view }: SourceProps) {
  const form = useSchemaForm({
    schema: exampleSchema,
    values: { text: '', severity: 'normal', fields: linesOfFields(envelopeFields(view.rules)) },
    send: async (example) => {
      await saveRules(view, { examples: withExamples(view.examples, [example]) })
      return { ...example, text: '', fields: linesOfFields(example.fields) }
    },
  })
  const typed = exampleSchema.safeParse(form.watch()).data
  const wanted = JSON.stringify(typed ? { examples: [typed] } : null)
  const settled = useSettled(wanted, settleMs)
  const { data, error, isPlaceholderData } = usePreview(view, JSON.parse(settled) as RulesChange | null)
  const isCurrent = typed !== undefined && wanted === settled && !isPlaceholderData
  const outcome = isCurrent ? data?.examples[0]?.current : undefined
  return (
    <Form onSubmit={form.submit} noValidate>
      <TextAreaField
        field={form.field('text')}
        label={t`Text`}
        help={t`Paste a text as the source would send it, without a host name or topic. Nothing is posted, and nobody is rung.`}
        rows={3}
      />
      <TextAreaField
        field={form.field('fields')}
        label={t`Fields`}
        help={t`Enter the MQTT topic, the trap or other fields that the rules need, 1 per line, as in “topic: pumps/3”.`}
        rows={2}
      />
      <SelectField field={form.field('severity')} label={t`Severity`} options={severityOptions} />
      <div role="status" aria-label={t`Result`} className={css.trial}>
        <Result program={program} outcome={outcome} />
        {outcome?.newWording && <NewWording view={view} wording={outcome.newWording} />}
      </div>
      <FailureAlert error={form.error ?? error} />
      <div>
        <BusyButton
          type="submit"
          variant="secondary"
          isBusy={form.isPending}
        >{t`Keep as example`}</BusyButton>
      </div>
    </Form>
  )
}

function Result({ program, outcome }: Pick<SourceProps, 'program'> & { outcome: InputOutcome | undefined }) {
  const presets = useQuery(trpc.equipment.presets.queryOptions()).data?.presets ?? []
  if (outcome === undefined) return null
  return (
    <div>
      <span className={css.outcome} data-outcome={outcome.outcome}>
        {routedOutcomeText(outcome, program.channels)}
      </span>
      <div className={css.detail}>
        {matchedText(outcome, presets)}
        {outcome.newWording &&
          ` · ${t`Rule ${{ position: outcome.newWording.position }} is skipped, because the wording is new`}`}
        {outcome.key !== null && ` · ${faultText(outcome.key)}`}
      </div>
    </div>
  )
}
