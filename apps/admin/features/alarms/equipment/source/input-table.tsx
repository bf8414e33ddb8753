'use client'

import type { InputOutcome, InputsView, InputView, SourceRulesView } from '@holdfast/api/contract/equipment'
import type { InputProtocol, Preset } from '@holdfast/api/contract/source-rules'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { Facts } from '../../../../components/details/facts.tsx'
import { type Column, DataTable } from '../../../../components/tables/data-table.tsx'
import { trpc } from '../../../../lib/api.ts'
import { polling } from '../../../../lib/connection/polling.ts'
import { formatDateTime } from '../../../../lib/format.ts'
import { inputTitles } from '../../inputs/input-text.ts'
import { keyText } from '../../maintenance/key-text.ts'
import { matchedText, outcomeText, severityTitles } from '../rules/rule-text.ts'
import { NewWording } from '../wordings/new-wording.tsx'
import css from './source.module.css'
import { fieldsText, inputKey, usePreview } from './source.ts'

const refreshMs = 5000

const protocolTitles: Record<InputProtocol, string> = {
  syslog: inputTitles.syslogPort,
  snmp: inputTitles.snmpPort,
  smtp: inputTitles.smtpPort,
  mqtt: inputTitles.mqttPort,
  webhook: t`Webhook`,
  ntfy: 'ntfy',
}

export function MissingInputs({ withheld, missingNodes }: Omit<InputsView, 'inputs'>) {
  const warnings = [
    missingNodes.length > 0 &&
      t`No response from ${{ nodes: missingNodes.join(', ') }}. This list may be incomplete.`,
    withheld > 0 &&
      plural(withheld, {
        one: '# input is withheld, because you may not read its text in the source’s channels.',
        other: '# inputs are withheld, because you may not read their texts in the source’s channels.',
      }),
  ]
  return warnings.map(
    (title) => title && <Alert key={title} variant="warning" isInline isPlain component="p" title={title} />,
  )
}

interface InputTableProps {
  view: SourceRulesView
  presets: readonly Preset[]
  /** Absent if the user may not add a rule. */
  onCreateRule: ((input: InputView) => void) | undefined
}

export function InputTable({ view, presets, onCreateRule }: InputTableProps) {
  const { data, error } = useQuery({
    ...trpc.equipment.inputs.queryOptions({ source: view.source.id }),
    ...polling(refreshMs),
    gcTime: 0,
  })
  const latest = data?.inputs[0]
  const preview = usePreview(view, latest ? {} : null, latest && inputKey(latest)).data
  const currentOutcomes = new Map(preview?.inputs.map((input) => [inputKey(input), input.current]))
  const columns: Column<InputView>[] = [
    {
      key: 'input',
      title: t({ message: 'Input', context: 'received report' }),
      modifier: 'breakWord',
      cell: (input) => (
        <>
          <div className={css.clamped} dir="auto">
            {input.text}
          </div>
          <div className={`${css.detail} ${css.line}`}>
            <time dateTime={new Date(input.at).toISOString()}>{formatDateTime(input.at)}</time>
            {fieldsText(input) && ` · ${fieldsText(input)}`}
          </div>
        </>
      ),
    },
    {
      key: 'outcome',
      title: t`Outcome`,
      width: 35,
      cell: (input) => {
        const current = currentOutcomes.get(inputKey(input))
        return (
          <div>
            <span className={css.outcome} data-outcome={input.outcome}>
              {outcomeText(input)}
            </span>
            <div className={css.detail}>{reasonText(input, current, presets)}</div>
            {current?.newWording && <NewWording view={view} wording={current.newWording} />}
          </div>
        )
      },
    },
  ]
  if (onCreateRule)
    columns.push({
      key: 'rule',
      title: t`Actions`,
      isTitleHidden: true,
      modifier: 'fitContent',
      cell: (input) => (
        <Button variant="link" isInline onClick={() => onCreateRule(input)}>
          <span className="hf-nowrap">{t`Create rule`}</span>
        </Button>
      ),
    })
  const isAllWithheld = data !== undefined && data.inputs.length === 0 && data.withheld > 0
  return (
    <div className={css.stack}>
      {data && <MissingInputs {...data} />}
      {!isAllWithheld && (
        <DataTable
          label={t`Recent inputs`}
          columns={columns}
          rows={data?.inputs}
          error={error}
          rowKey={inputKey}
          expanded={(input) => <InputDetail input={input} />}
          empty={{
            title: t`No inputs yet`,
            body: t`Trigger an event at the source, and it appears here. A node forgets its inputs when it restarts.`,
          }}
        />
      )}
    </div>
  )
}

/**
 * The position that a rule had at the time of receipt may now be another rule's, so a number comes only from the current rules.
 * @param current the input's outcome under the current rules; undefined while it loads, and for staff who may not preview
 */
function reasonText(input: InputView, current: InputOutcome | undefined, presets: readonly Preset[]): string {
  if (current === undefined)
    return input.rule.origin === 'source' ? t`One of the source’s own rules` : matchedText(input, presets)
  const [outcome, rule] = [outcomeText(current), matchedText(current, presets)]
  return outcome === outcomeText(input) ? rule : t`Would now be: ${outcome} (${rule})`
}

function InputDetail({ input }: { input: InputView }) {
  const { text, fileNames = [], fields, node, address, key } = input
  const values = Object.entries(fields).map(([name, value]) => (
    <div key={name} className={css.text}>
      <span className="hf-subtle">{name}:</span> <bdi>{value}</bdi>
    </div>
  ))
  return (
    <Facts
      label={t`Details`}
      facts={[
        {
          term: t`Text`,
          value: (
            <div className={css.text} dir="auto">
              {text}
            </div>
          ),
        },
        { term: t`Files`, value: fileNames.join(', ') },
        { term: t`Fields`, value: values.length > 0 && values },
        { term: t`Severity`, value: severityTitles[input.severity] },
        { term: t`Alarm key`, value: key && keyText(key) },
        { term: t`Protocol`, value: protocolTitles[input.protocol] },
        { term: t`Address`, value: address },
        { term: t`Node`, value: node },
      ]}
    />
  )
}
