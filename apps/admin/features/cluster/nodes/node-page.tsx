'use client'

import { t } from '@lingui/core/macro'
import {
  Alert,
  AlertActionLink,
  PageSection,
  Tab,
  TabContent,
  Tabs,
  TabTitleText,
} from '@patternfly/react-core'
import { useEffect, useRef } from 'react'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { Link } from '../../../components/link.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { nodeKinds } from '../../../live/nodes/node-kinds.ts'
import { nodesAt } from '../../../live/nodes/node-rows.ts'
import { useNodes } from '../../../live/nodes/use-nodes.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { nodeTabs } from './node-tabs.tsx'

const contentId = 'node-tab-content'

/** One node of the facility, by subject. @param name its name or ID */
export function NodePage({ name }: { name: string }) {
  const nodes = useNodes().rows
  const may = useAllowed()
  const wanted = usePageQuery().get('tab')
  const matches = nodesAt(name, nodes ?? [])
  const node = matches.length === 1 ? matches[0] : undefined
  const tabs = nodeTabs.filter(
    ({ action, kinds }) =>
      may(action) && (kinds === undefined || (node !== undefined && kinds.includes(node.kind))),
  )
  const active = tabs.find(({ key }) => key === wanted) ?? tabs[0]
  const activeTitle = useRef<HTMLElement>(null)
  const activeKey = active?.key
  // A narrow window has no room for all tabs.
  useEffect(() => {
    if (activeKey !== undefined) activeTitle.current?.scrollIntoView({ block: 'nearest', inline: 'center' })
  }, [activeKey])
  const obstacle =
    matches.length > 1
      ? t`Several nodes are named ${name}. Choose one.`
      : nodes !== undefined && node === undefined
        ? t`There is no node named ${name}.`
        : node?.kind === 'relay'
          ? t`A relay only forwards connections. Its settings and log are on its own machine.`
          : null
  return (
    <>
      <PageHeader
        title={node?.name ?? name}
        {...(active && { help: active.help })}
        status={node !== undefined && node.state !== 'online' && <StatusLabel status={node.state} />}
        description={node && t`${{ role: nodeKinds[node.kind] }} · version ${{ version: node.version }}`}
        actions={<Link href={paths.nodes()}>{t`All nodes`}</Link>}
      />
      {obstacle !== null && (
        <PageSection hasBodyWrapper={false}>
          <Alert
            variant="info"
            isInline
            component="h2"
            title={obstacle}
            actionLinks={
              matches.length > 1 &&
              matches.map(({ id, kind }) => (
                <AlertActionLink
                  key={id}
                  onClick={() => changeQuery(paths.nodes(id, wanted ?? undefined), { replace: true })}
                >
                  {nodeKinds[kind]}
                </AlertActionLink>
              ))
            }
          />
        </PageSection>
      )}
      {obstacle === null && active !== undefined && (
        <>
          <PageSection hasBodyWrapper={false} type="tabs">
            <Tabs
              activeKey={active.key}
              onSelect={(_event, key) => {
                if (key !== active.key)
                  confirmLeave(() => changeQuery(paths.nodes(name, String(key)), { replace: true }))
              }}
              aria-label={t`Node`}
              usePageInsets
            >
              {tabs.map(({ key, title }) => (
                <Tab
                  key={key}
                  eventKey={key}
                  title={
                    <TabTitleText>
                      <span ref={key === active.key ? activeTitle : null}>{title}</span>
                    </TabTitleText>
                  }
                  tabContentId={contentId}
                />
              ))}
            </Tabs>
          </PageSection>
          <PageSection hasBodyWrapper={false}>
            <TabContent id={contentId} aria-label={active.title}>
              <active.Content key={active.key} node={name} />
            </TabContent>
          </PageSection>
        </>
      )}
    </>
  )
}
