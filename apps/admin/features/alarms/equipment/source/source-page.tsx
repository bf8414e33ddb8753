'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { type InputProtocol, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { Button, Card, CardBody, CardTitle, Checkbox, PageSection } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { type ReactNode, useId, useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { Link } from '../../../../components/link.tsx'
import { PageHeader } from '../../../../components/page/page-header.tsx'
import { trpc } from '../../../../lib/api.ts'
import { polling } from '../../../../lib/connection/polling.ts'
import { sourceRulesHelp } from '../../../../lib/help.ts'
import { paths } from '../../../../lib/paths.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { AlarmRuleDialog } from '../../../messaging/tokens/alarm-rule-dialog.tsx'
import { InputTable } from './input-table.tsx'
import { PresetList } from './preset-list.tsx'
import { RuleDialog, type RuleTarget } from './rule-dialog.tsx'
import { RuleList } from './rule-list.tsx'
import { defaultSentences } from './rule-text.ts'
import css from './source.module.css'
import { saveRules } from './source.ts'

const inputsRefreshMs = 5000
const httpProtocols: readonly InputProtocol[] = ['webhook', 'ntfy']

/** A source's recent inputs beside the rules that decide about them, in the order in which those apply. */
export function SourcePage({ id }: { id: string }) {
  const may = useAllowed()
  const [target, setTarget] = useState<RuleTarget | null>(null)
  const [isEditingDefault, setIsEditingDefault] = useState(false)
  const rules = useQuery(trpc.equipment.rules.queryOptions({ source: id }))
  const catalogue = useQuery(trpc.equipment.presets.queryOptions())
  const program = useQuery(trpc.tokens.list.queryOptions()).data?.find(
    (each) => each.id === rules.data?.source.id,
  )
  const inputs = useQuery({
    ...trpc.equipment.inputs.queryOptions({ source: id }),
    enabled: may('equipment.inputs') && rules.data !== undefined,
    ...polling(inputsRefreshMs),
    gcTime: 0,
  })
  const view = rules.data
  const presets = catalogue.data?.presets ?? []
  const mayChange = may('equipment.setRules')
  const mayAdd = mayChange && view !== undefined && view.rules.length < sourceRuleLimits.rules
  const isDevice = program?.can.includes('device') === true
  // A source does not store its protocol, so only its inputs can rule MQTT out.
  const protocols = inputs.data?.inputs.map(({ protocol }) => protocol) ?? []
  const mayUseMqtt = isDevice && (protocols.length === 0 || protocols.includes('mqtt'))
  const offered = presets.filter(
    (each) => isDevice || each.protocols.some((name) => httpProtocols.includes(name)),
  )
  return (
    <>
      <PageHeader
        title={view?.source.displayName ?? t`Equipment`}
        description={t`The first rule that matches decides whether an input rings, clears a fault, is only posted or is ignored.`}
        help={sourceRulesHelp}
        actions={<Link href={paths.equipment()}>{t`All equipment`}</Link>}
      />
      <PageSection hasBodyWrapper={false}>
        <FailureAlert error={rules.error} onRetry={() => void rules.refetch()} />
        {view && (
          <div className={css.page}>
            <Section title={t`Recent inputs`}>
              {may('equipment.inputs') ? (
                <>
                  <p className="hf-subtle">
                    {t`The last ${{ count: sourceRuleLimits.inputs }} inputs, each with its outcome at the time of receipt.`}{' '}
                    <a className={css.skip} href="#rules">{t`Go to the rules`}</a>
                  </p>
                  <InputTable
                    view={inputs.data}
                    error={inputs.error}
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
                <RuleList view={view} onEdit={mayChange ? (index) => setTarget({ index }) : undefined} />
                {mayAdd && (
                  <div>
                    <Button
                      variant="secondary"
                      size="sm"
                      onClick={() => setTarget({ example: null })}
                    >{t`Add rule`}</Button>
                  </div>
                )}
              </Section>
              <Section title={t`Presets`}>
                <FailureAlert error={catalogue.error} onRetry={() => void catalogue.refetch()} />
                <PresetList view={view} presets={presets} offered={offered} mayChange={mayChange} />
              </Section>
              <Section title={t`Other input`}>
                <p>{defaultSentences(view.alarmRule)}</p>
                <p className={css.detail}>
                  {t`The all-clears of recognized formats always apply.`}{' '}
                  {isDevice && t`Syslog messages below warning are ignored unless a rule matches them.`}
                </p>
                {program && may('tokens.setAlarmRule') && (
                  <div>
                    <Button
                      variant="secondary"
                      size="sm"
                      onClick={() => setIsEditingDefault(true)}
                    >{t`Edit alarm rule`}</Button>
                  </div>
                )}
              </Section>
              {mayUseMqtt && (
                <Section title={t`MQTT`}>
                  <TopicSetting view={view} mayChange={mayChange} />
                </Section>
              )}
            </div>
          </div>
        )}
      </PageSection>
      {view && target && <RuleDialog view={view} target={target} onClose={() => setTarget(null)} />}
      {program && isEditingDefault && (
        <AlarmRuleDialog program={program} onClose={() => setIsEditingDefault(false)} />
      )}
    </>
  )
}

const Section = ({ title, children }: { title: string; children: ReactNode }) => (
  <Card>
    <CardTitle component="h2">{title}</CardTitle>
    <CardBody className={css.section ?? ''}>{children}</CardBody>
  </Card>
)

function TopicSetting({ view, mayChange }: { view: SourceRulesView; mayChange: boolean }) {
  const id = useId()
  const save = useMutation({ mutationFn: (keysSpanTopics: boolean) => saveRules(view, { keysSpanTopics }) })
  return (
    <>
      <Checkbox
        id={id}
        label={t`A key names the same fault in every topic`}
        description={t`Select this if the sender publishes a fault and its all-clear in different topics. Otherwise, each topic has its own faults.`}
        isChecked={save.isPending ? save.variables : view.keysSpanTopics}
        isDisabled={!mayChange}
        onChange={(_event, isChecked) => save.isPending || save.mutate(isChecked)}
      />
      <FailureAlert error={save.error} />
    </>
  )
}
