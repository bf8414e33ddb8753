'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Tab, Tabs, TabTitleText } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { Link } from '../../../../components/link.tsx'
import { PageHeader } from '../../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import { trpc } from '../../../../lib/api.ts'
import { sourceRulesHelp } from '../../../../lib/help.ts'
import { changeQuery, usePageQuery } from '../../../../lib/navigation/page-query.ts'
import { paths, type SourceTab, sourceTabs } from '../../../../lib/paths.ts'
import { RulesTab } from '../rules/rules-tab.tsx'
import { SettingsTab } from '../settings/settings-tab.tsx'
import { useSources } from '../use-sources.ts'
import { WordingsTab } from '../wordings/wordings-tab.tsx'
import { ExamplesTab } from './examples-tab.tsx'
import { hasRules } from './source.ts'

const tabTitles: Record<SourceTab, string> = {
  rules: t`Rules`,
  examples: t`Examples`,
  wordings: t`Wordings`,
  settings: t`Settings`,
}
const ruleTabs = { rules: RulesTab, examples: ExamplesTab, wordings: WordingsTab }

/** Everything about 1 source, by its ID or name. A program without rules has only its settings. */
export function SourcePage({ id }: { id: string }) {
  const sources = useSources()
  const program = sources.data?.find((each) => each.id === id || each.name === id)
  const isRuled = program !== undefined && hasRules(program)
  const rules = useQuery(
    trpc.equipment.rules.queryOptions({ source: program?.id ?? id }, { enabled: isRuled }),
  )
  const wanted = usePageQuery().get('tab')
  const tab = isRuled ? (sourceTabs.find((each) => each === wanted) ?? 'rules') : 'settings'
  const RuleTab = tab === 'settings' ? null : ruleTabs[tab]
  return (
    <>
      <PageHeader
        title={program?.displayName ?? t`Equipment`}
        status={program?.status === 'suspended' && <StatusLabel status="suspended" />}
        {...(RuleTab && { help: sourceRulesHelp })}
        actions={<Link href={paths.equipment()}>{t`All sources`}</Link>}
      />
      {isRuled && (
        <PageSection hasBodyWrapper={false} type="tabs">
          <Tabs
            activeKey={tab}
            aria-label={program.displayName}
            onSelect={(_event, key) => changeQuery(paths.equipment(id, key as SourceTab))}
          >
            {sourceTabs.map((key) => (
              <Tab
                key={key}
                eventKey={key}
                tabContentId="panel-source"
                title={<TabTitleText>{tabTitles[key]}</TabTitleText>}
              />
            ))}
          </Tabs>
        </PageSection>
      )}
      <PageSection hasBodyWrapper={false} id="panel-source">
        <FailureAlert error={sources.error} onRetry={() => void sources.refetch()} />
        <FailureAlert error={rules.error} onRetry={() => void rules.refetch()} />
        {sources.data && !program && <p>{t`This source does not exist, or it was erased.`}</p>}
        {program && !RuleTab && <SettingsTab program={program} view={rules.data} />}
        {program && RuleTab && rules.data && <RuleTab program={program} view={rules.data} />}
      </PageSection>
    </>
  )
}
