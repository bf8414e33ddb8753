/** The cluster as one node sees it. */

import type { ClusterMember, ClusterView, InvitationView, MemberState } from '@holdfast/api/contract/cluster'
import { quorumOf } from '@holdfast/api/contract/quorum'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Row } from '@holdfast/db'
import type { Authority } from '../../data/authority.ts'
import { httpsUrl } from '../../platform/addresses.ts'
import { version } from '../../platform/version.ts'
import { isAwaited } from '../../state/apply/cluster.ts'
import type { NodeRecord } from '../../state/directory.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { secretHash } from '../join/join-code.ts'
import { acceptFormerKeys } from '../key-rotation/former-keys.ts'
import type { Contact } from './attendance.ts'
import { knownMembers } from './known-members.ts'

type InvitationRow = Row<'invitation', 'id' | 'createdBy' | 'createdAt' | 'expiresAt' | 'usedAt' | 'usedBy'>

export function invitations(core: Authority): InvitationView[] {
  const rows = core.db
    .prepare(
      'SELECT id, createdBy, createdAt, expiresAt, usedAt, usedBy FROM invitation ORDER BY createdAt DESC LIMIT 100',
    )
    .all() as InvitationRow[]
  return rows.map((row) => ({
    ...row,
    usedBy: row.usedBy === null ? null : (core.directory.nodes.get(row.usedBy)?.name ?? row.usedBy),
  }))
}

export const unknownInvitation = 'The invitation is unknown; create a new one.'

/** Why no node can join with this secret, as far as this node knows; null: one can. */
export function whyNotInvited(
  core: Authority,
  { secret, nodeId }: { secret: string; nodeId: string },
): string | null {
  const row = core.db
    .prepare('SELECT usedAt, usedBy, expiresAt FROM invitation WHERE hash = ?')
    .get(secretHash(secret)) as
    | { usedAt: number | null; usedBy: string | null; expiresAt: number }
    | undefined
  if (row === undefined) return unknownInvitation
  const asksAgain = row.usedBy === nodeId && isAwaited(core.directory.nodes.get(nodeId))
  if (row.usedAt !== null && !asksAgain) return 'The invitation was already used; create a new one.'
  if (row.expiresAt < core.clock.now()) return 'The invitation has expired; create a new one.'
  return null
}

/** The view of a single node without a cluster. */
export function singleView(
  core: Authority,
  startedAt: number,
  place: Pick<ClusterMember, 'address' | 'url'>,
): ClusterView {
  const { folder, log, clock } = core
  const { nodeId, nodeName } = folder.identity
  const member: ClusterMember = {
    nodeId,
    name: nodeName,
    site: 'main',
    ...place,
    self: true,
    leader: true,
    state: 'online',
    contact: { raft: true, link: true },
    version,
    index: log.index,
    durableIndex: log.index,
    lag: 0,
    chain: log.chain,
    chainAgrees: null,
    clockSkewMs: 0,
    lastSeenAt: clock.now(),
    startedAt,
    etcd: null,
  }
  return {
    mode: 'single',
    nodeId,
    generation: '',
    leader: nodeId,
    term: 0,
    voters: 1,
    quorum: 1,
    reachableVoters: 1,
    writable: core.holds.reason === null,
    ...withTexts({ reason: core.holds.reason }),
    commonVersion: version,
    members: [member],
    acceptFormerKeys: [],
    invitations: [],
  }
}

export function clusterView(core: Authority, cluster: ClusterNode, startedAt: number): ClusterView {
  const { directory } = core
  const { log, nodeId } = cluster
  const members = [...directory.nodes.values()]
    .map((node) => memberView(core, cluster, node, startedAt))
    .toSorted((a, b) => a.name.localeCompare(b.name))
  const furthest = Math.max(log.index, ...members.map((member) => member.index))
  for (const member of members) member.lag = furthest - member.index
  const { voters, healthy } = cluster.attendance.votersAmong(knownMembers(cluster))
  return {
    mode: 'cluster',
    nodeId,
    generation: cluster.generation,
    leader: cluster.leader()?.id ?? null,
    term: log.status?.term ?? 0,
    voters,
    quorum: quorumOf(voters),
    reachableVoters: healthy,
    writable: log.writable,
    ...withTexts({ reason: log.reason }),
    commonVersion: cluster.commonVersion,
    members,
    acceptFormerKeys: acceptFormerKeys(core),
    invitations: invitations(core),
  }
}

function memberView(
  core: Authority,
  cluster: ClusterNode,
  node: NodeRecord,
  startedAt: number,
): ClusterMember {
  const { log, links } = cluster
  const self = node.id === cluster.nodeId
  const report = log.reports.of(node.id)
  const link = links.state().find((state) => state.nodeId === node.id)
  const contact = cluster.attendance.contact(node.id)
  const member = knownMembers(cluster).find(({ id }) => id === node.memberId)
  // The stored position covers what the member reported before this node started.
  const place = cluster.positions.of(node.id)
  const refusal = cluster.versions.refusalOf(node.id)
  const heardAt = Math.max(report?.heardAt ?? 0, link?.lastSeenAt ?? 0, place?.at ?? 0) || null
  return {
    nodeId: node.id,
    name: node.name,
    site: node.site,
    address: node.address,
    url: node.address !== null && node.httpsPort !== null ? httpsUrl(node.address, node.httpsPort) : null,
    self,
    leader: node.memberId !== null && log.status?.leader === node.memberId,
    state: stateOf(
      contact,
      member === undefined || member.learner || (report === undefined && !self && isAwaited(node)),
      self ? log.ownState : report?.state,
    ),
    contact,
    version: cluster.versions.runningVersion(node.id) ?? node.version,
    ...(refusal !== null && { refusal }),
    index: self ? log.index : (report?.index ?? place?.entry ?? 0),
    durableIndex: self ? log.durableIndex : (report?.durableIndex ?? place?.entry ?? 0),
    lag: 0,
    chain: self ? log.chain : (report?.chain ?? ''),
    chainAgrees: self ? true : log.chains.agreement(node.id),
    clockSkewMs: self ? 0 : (link?.clockSkewMs ?? report?.skewMs ?? null),
    lastSeenAt: self ? core.clock.now() : heardAt,
    startedAt: self ? startedAt : (report?.startedAt ?? null),
    etcd: self
      ? ownEtcd(cluster)
      : report && contact.raft
        ? { ...report.etcd, healthy: true, problem: null, commitMs: report.commitMs }
        : null,
  }
}

function ownEtcd(cluster: ClusterNode): ClusterMember['etcd'] {
  const { log } = cluster
  const { status } = log
  if (status === null) return { ...silentEtcd, problem: log.etcdTrouble?.text ?? 'not responding' }
  return {
    healthy: status.errors.length === 0 && status.leader !== null,
    problem: status.errors[0] ?? (status.leader === null ? 'no leader' : null),
    version: status.version,
    databaseBytes: status.databaseBytes,
    databaseInUseBytes: status.databaseInUseBytes,
    rssBytes: log.etcdRssBytes,
    commitMs: log.commitMs,
  }
}

const silentEtcd = {
  healthy: false,
  version: '',
  databaseBytes: 0,
  databaseInUseBytes: 0,
  rssBytes: 0,
  commitMs: null,
}

/**
 * @param fresh the member is not a voter yet, or has never reported
 * @param reported the state that the member last reported
 */
function stateOf({ raft, link }: Contact, fresh: boolean, reported: MemberState | undefined): MemberState {
  if (!raft && !link) return fresh ? 'joining' : 'unreachable'
  if (reported === 'diverged' || reported === 'restoring') return reported
  if (fresh) return 'joining'
  return raft ? 'online' : 'read-only'
}
