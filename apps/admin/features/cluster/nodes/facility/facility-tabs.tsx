'use client'
import { t } from '@lingui/core/macro'
import { Skeleton, Tab, TabContent, Tabs, TabTitleText } from '@patternfly/react-core'
import { changeQuery, usePageQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { FormerEdges } from '../../../network/edges/former-edges.tsx'
import { Diagram } from '../../../network/topology/diagram.tsx'
import { FirewallCard } from '../../../network/topology/firewall-card.tsx'
import { PathsCard } from '../../../network/topology/paths-card.tsx'
import { FoundNodes } from '../../membership/join/found-nodes.tsx'
import { AvailabilityTab } from './availability-tab.tsx'
import css from './facility.module.css'
import { NodeList } from './node-list.tsx'
import type { TaskProps } from './task-dialog.tsx'
import type { Facility } from './use-facility.ts'

type TabProps = TaskProps & { facility: Facility }

const contentId = 'facility-tab-content'
const tabs = [
  { key: 'nodes', title: t`All nodes`, path: paths.nodes(), Body: NodesTab },
  { key: 'availability', title: t`Failover`, path: paths.nodesView('availability'), Body: AvailabilityTab },
  { key: 'network', title: t`Paths and firewall`, path: paths.nodesView('network'), Body: PathsTab },
] as const

const tabOf = (wanted: unknown) => tabs.find(({ key }) => key === wanted) ?? tabs[0]

export function FacilityTabs(props: TabProps) {
  const active = tabOf(usePageQuery().get('view'))
  return (
    <>
      <Tabs
        activeKey={active.key}
        onSelect={(_event, key) => changeQuery(tabOf(key).path, { replace: true })}
        aria-label={t`Nodes`}
      >
        {tabs.map(({ key, title }) => (
          <Tab
            key={key}
            eventKey={key}
            title={<TabTitleText>{title}</TabTitleText>}
            tabContentId={contentId}
          />
        ))}
      </Tabs>
      <TabContent id={contentId} aria-label={active.title} className={css.sections}>
        <active.Body {...props} />
      </TabContent>
    </>
  )
}

function NodesTab({ facility, cluster, onTask }: TabProps) {
  const { nodes, topology, picture, found, isTopologyStale } = facility
  return (
    <>
      {topology !== undefined && (
        <Diagram
          view={topology}
          picture={picture}
          captions={new Map(nodes.map((node) => [node.id, node]))}
          isStale={isTopologyStale}
          isWritable={cluster.writable}
        />
      )}
      <NodeList nodes={nodes} cluster={cluster} onTask={onTask} />
      {found.length > 0 && <FoundNodes nodes={found} onAdd={(node) => onTask({ kind: 'add', node })} />}
      <FormerEdges />
    </>
  )
}

function PathsTab({ facility: { topology, isTopologyStale } }: TabProps) {
  if (isTopologyStale) return null
  if (topology === undefined) return <Skeleton height="12rem" screenreaderText={t`Loading the nodes`} />
  return (
    <>
      {topology.paths.length > 0 && <PathsCard view={topology} />}
      {(topology.passages.length > 0 || topology.nodes.length === 1) && <FirewallCard view={topology} />}
    </>
  )
}
