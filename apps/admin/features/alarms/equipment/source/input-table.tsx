'use client'

import type { InputsView, InputView } from '@holdfast/api/contract/equipment'
import type { InputProtocol, Preset } from '@holdfast/api/contract/source-rules'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button } from '@patternfly/react-core'
import { Facts } from '../../../../components/details/facts.tsx'
import { type Column, DataTable } from '../../../../components/tables/data-table.tsx'
import { formatDateTime } from '../../../../lib/format.ts'
import { inputTitles } from '../../inputs/input-text.ts'
import { keyText } from '../../maintenance/key-text.ts'
import { matchedText, outcomeText, severityTitles } from './rule-text.ts'
import css from './source.module.css'
import { fieldsText } from './source.ts'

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
  /** Undefined while it loads. */
  view: InputsView | undefined
  error: unknown
  presets: readonly Preset[]
  /** Absent if the user may not add a rule. */
  onCreateRule: ((input: InputView) => void) | undefined
}

export function InputTable({ view, error, presets, onCreateRule }: InputTableProps) {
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
      width: 25,
      cell: (input) => (
        <>
          <span className={css.outcome} data-outcome={input.outcome}>
            {outcomeText(input)}
          </span>
          <div className={css.detail}>{matchedText(input.rule, presets)}</div>
        </>
      ),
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
  const isAllWithheld = view !== undefined && view.inputs.length === 0 && view.withheld > 0
  return (
    <div className={css.stack}>
      {view && <MissingInputs {...view} />}
      {!isAllWithheld && (
        <DataTable
          label={t`Recent inputs`}
          columns={columns}
          rows={view?.inputs}
          error={error}
          rowKey={({ node, id }) => `${node} ${id}`}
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

function InputDetail({ input }: { input: InputView }) {
  const { text, fields, node, address, key } = input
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
