'use client'

import { type InputProtocol, isLogSource, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Button, Checkbox } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useId, useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../../lib/api.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { InputTable } from '../source/input-table.tsx'
import { Section } from '../source/section.tsx'
import css from '../source/source.module.css'
import type { SourceProps } from '../source/source.ts'
import { AlarmRuleDialog } from './alarm-rule-dialog.tsx'
import { ChangeDialog } from './change-dialog.tsx'
import { PresetList } from './preset-list.tsx'
import { RuleDialog, type RuleTarget } from './rule-dialog.tsx'
import { RuleList } from './rule-list.tsx'
import { defaultSentences, logRuleTitle } from './rule-text.ts'

const httpProtocols: readonly InputProtocol[] = ['webhook', 'ntfy']

/** A source's recent inputs beside all rules that decide about them, in the order in which those apply. */
export function RulesTab({ program, view }: SourceProps) {
  const may = useAllowed()
  const [target, setTarget] = useState<RuleTarget | null>(null)
  const [isEditingLast, setIsEditingLast] = useState(false)
  const catalogue = useQuery(trpc.equipment.presets.queryOptions())
  const presets = catalogue.data?.presets ?? []
  const mayChange = may('equipment.setRules')
  const mayAdd = mayChange && view.rules.length < sourceRuleLimits.rules
  const isDevice = program.can.includes('device')
  const offered = presets.filter(
    (each) => isDevice || each.protocols.some((name) => httpProtocols.includes(name)),
  )
  return (
    <div className={css.page}>
      <Section title={t`Recent inputs`}>
        {may('equipment.inputs') ? (
          <>
            <p className="hf-subtle">
              {t`The last ${{ count: sourceRuleLimits.inputs }} inputs, each with its outcome at the time of receipt.`}{' '}
              <a className={css.skip} href="#rules">{t`Go to the rules`}</a>
            </p>
            <InputTable
              view={view}
              presets={presets}
              onCreateRule={mayAdd ? (example) => setTarget({ example }) : undefined}
            />
          </>
        ) : (
          <p className="hf-subtle">{t`Only owners, security officers and operators can see a source’s inputs.`}</p>
        )}
      </Section>
      <div id="rules">
        <Section title={t`Rules`}>
          <p className="hf-subtle">{t`From the top, the first rule that applies decides whether an input rings, clears a fault, is only posted or is ignored.`}</p>
          <Step title={t`Own rules`}>
            <RuleList
              {...{ program, view }}
              onEdit={mayChange ? (index) => setTarget({ index }) : undefined}
            />
            {mayAdd && <SmallButton onClick={() => setTarget({ example: null })}>{t`Add rule`}</SmallButton>}
          </Step>
          <Step title={t`Presets`}>
            <FailureAlert error={catalogue.error} onRetry={() => void catalogue.refetch()} />
            <PresetList view={view} presets={presets} offered={offered} mayChange={mayChange} />
            <p className={css.detail}>{t`The all-clears of recognized formats always apply.`}</p>
          </Step>
          {isDevice && (
            <Step title={t`Logs`}>
              <LogRule view={view} mayChange={mayChange} />
            </Step>
          )}
          <Step title={t`Alarm rule`}>
            <p>{defaultSentences(view.alarmRule)}</p>
            {may('tokens.setAlarmRule') && (
              <SmallButton onClick={() => setIsEditingLast(true)}>{t`Edit alarm rule`}</SmallButton>
            )}
          </Step>
        </Section>
      </div>
      {target && <RuleDialog {...{ program, view, target }} onClose={() => setTarget(null)} />}
      {isEditingLast && <AlarmRuleDialog view={view} onClose={() => setIsEditingLast(false)} />}
    </div>
  )
}

const Step = ({ title, children }: { title: string; children: ReactNode }) => (
  <div className={css.step}>
    <h3>{title}</h3>
    {children}
  </div>
)

const SmallButton = (props: { onClick: () => void; children: string }) => (
  <div>
    <Button variant="secondary" size="sm" {...props} />
  </div>
)

function LogRule({ view, mayChange }: Pick<SourceProps, 'view'> & { mayChange: boolean }) {
  const id = useId()
  const [wanted, setWanted] = useState<boolean | null>(null)
  return (
    <>
      <Checkbox
        id={id}
        label={logRuleTitle}
        description={t`Select this if the source sends its whole log, and not only alarms.`}
        isChecked={isLogSource(view)}
        isDisabled={!mayChange}
        onChange={(_event, isChecked) => setWanted(isChecked)}
      />
      {wanted !== null && (
        <ChangeDialog
          title={wanted ? t`Ignore syslog below warning?` : t`Stop ignoring syslog below warning?`}
          confirm={t`Save`}
          view={view}
          change={{ isLog: wanted }}
          onClose={() => setWanted(null)}
        >
          <p>
            {wanted
              ? t`Notices, informational and debug messages then reach nobody, unless an earlier rule applies to them. Some equipment sends its alarms at these levels.`
              : t`The alarm rule then also decides about notices, informational and debug messages.`}
          </p>
        </ChangeDialog>
      )}
    </>
  )
}
