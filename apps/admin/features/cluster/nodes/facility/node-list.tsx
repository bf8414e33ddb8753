'use client'

import type { Action } from '@holdfast/api/contract/policy'
import { plural, t } from '@lingui/core/macro'
import { Link } from '../../../../components/link.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import type { Column } from '../../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../../components/tables/searched-table.tsx'
import { formatMs } from '../../../../lib/format.ts'
import { changeQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { referenceTo } from '../../../../live/nodes/node-rows.ts'
import { useNodeName } from '../../../../session/use-node-name.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { EdgeFacts } from '../../../network/edges/edge-facts.tsx'
import { MemberFacts } from '../../membership/member-facts.tsx'
import css from './facility.module.css'
import { type FacilityNode, queueText } from './facility-nodes.ts'
import type { Task, TaskProps } from './task-dialog.tsx'

export function NodeList({ nodes, cluster, onTask }: TaskProps & { nodes: FacilityNode[] }) {
  const may = useAllowed()
  const ownName = useNodeName()
  const isAlone = nodes.length === 1
  const columns: Column<FacilityNode>[] = [
    {
      key: 'name',
      title: t`Node`,
      modifier: 'breakWord',
      sort: ({ name }) => name,
      cell: ({ id, name, edge }) => (
        <>
          {edge?.state === 'invited' ? (
            name
          ) : (
            <Link className={css.name} href={paths.nodes(referenceTo({ id, name }, nodes))}>
              {name}
            </Link>
          )}{' '}
          {name === ownName && !isAlone && <span className={css.note}>{t`this node`}</span>}
        </>
      ),
    },
    { key: 'role', title: t`Role`, cell: ({ role }) => role },
    {
      key: 'state',
      title: t`State`,
      cell: ({ look, text }) => <StatusLabel status={look}>{text}</StatusLabel>,
    },
    ...(isAlone ? [] : [{ key: 'link', title: t`Connection`, cell: linkText }]),
    { key: 'address', title: t`Address`, modifier: 'breakWord', cell: ({ address }) => address || '–' },
    { key: 'version', title: t`Version`, modifier: 'nowrap', cell: ({ version }) => version || '–' },
  ]
  const actions = (node: FacilityNode) => {
    const { kind, member, edge } = node
    const name = referenceTo(node, nodes)
    const item = (action: Action, title: string, onClick: () => void, isDisabled = false) =>
      may(action) ? [{ title, onClick, isDisabled }] : []
    const write = (action: Action, title: string, task: Task) =>
      item(action, title, () => onTask(task), !cluster.writable)
    const hasTabs = kind !== 'relay' && edge?.state !== 'invited'
    return [
      hasTabs && item('nodeConfig.get', t`Settings`, () => changeQuery(paths.nodes(name, 'settings'))),
      hasTabs && item('nodeLogs.read', t`Logs`, () => changeQuery(paths.nodes(name, 'logs'))),
      hasTabs && item('nodes.restart', t`Restart service…`, () => onTask({ kind: 'restart', name })),
      kind === 'member' &&
        member?.self &&
        write('cluster.setAddress', t`Change address…`, { kind: 'address', member }),
      member?.state === 'unreachable' && write('cluster.add', t`Replace…`, { kind: 'replace', member }),
      member && cluster.members.length > 1 && write('cluster.remove', t`Remove…`, { kind: 'remove', member }),
      edge && write('edges.line', t`Link settings…`, { kind: 'link', edge }),
      edge && write('edges.remove', t`Remove…`, { kind: 'remove-edge', edge }),
    ].flatMap((items) => items || [])
  }
  return (
    <SearchedTable
      label={t`Nodes`}
      columns={columns}
      rows={nodes}
      rowKey={({ id }) => id}
      textOf={({ name, role, text, address, networks }) => [name, role, text, address, networks].join(' ')}
      expanded={({ member, edge, kind, networks, topology }) =>
        edge === undefined ? (
          <MemberFacts member={member} networks={networks} isSingle={kind === 'single'} />
        ) : (
          <EdgeFacts edge={edge} networks={networks} queued={topology?.waiting} />
        )
      }
      actions={actions}
      empty={{ title: t`No nodes`, body: t`The cluster has not reported its members yet.` }}
    />
  )
}

/** A member's replication lag, or an edge node's latency or queue. */
function linkText(node: FacilityNode): string {
  const { kind, look, member, edge, topology } = node
  if (kind === 'single' || look === 'offline') return '–'
  if (look === 'alert') return queueText(node) ?? '–'
  if (member !== undefined) {
    const { lag } = member
    if (lag > 0) return plural(lag, { one: '# entry behind', other: '# entries behind' })
    return member.state === 'online' ? t`In sync` : '–'
  }
  const delayMs = topology?.delayMs ?? null
  if (edge.node === null || delayMs === null) return edge.node ?? '–'
  return t`${{ latency: formatMs(delayMs) }} to ${{ name: edge.node }}`
}
