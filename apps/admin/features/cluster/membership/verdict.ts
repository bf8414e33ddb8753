import type { ClusterMember, ClusterView, MemberState } from '@holdfast/api/contract/cluster'
import { missingContact } from '@holdfast/api/contract/contact'
import { spareVoters } from '@holdfast/api/contract/quorum'
import type { SharedAddressView } from '@holdfast/api/contract/shared-address'
import { textOf } from '@holdfast/api/contract/text-fields'
import { plural, t } from '@lingui/core/macro'
import { sentence } from '../../../components/forms/check-by.ts'
import { formatMs } from '../../../lib/format.ts'
import { i18n } from '../../../lib/i18n.ts'
import { renderNodeText } from '../../../lib/text/node-text.ts'
import { translateText } from '../../../lib/text/translate-text.ts'

type Look = 'success' | 'warning' | 'danger'

export interface Verdict {
  look: Look
  title: string
  /** What it means and what to do, in one or two sentences. */
  text: string
}

/** A clock that is further off makes times in messages and in the audit log misleading. */
const tolerableSkewMs = 2_000

export const stateWords: Record<MemberState, string> = {
  online: t`Online`,
  joining: t`Joining`,
  restoring: t`Restoring`,
  diverged: t`Diverged`,
  'read-only': t`Read-only`,
  unreachable: t`Unreachable`,
}

/** What each state means to the people who use that node. */
export const stateMeanings: Record<MemberState, string> = {
  online: t`Replicating and serving clients.`,
  joining: t`Joined without a vote. It becomes a voter automatically.`,
  restoring: t`Copying its state from another node. It serves no clients until the copy is complete.`,
  diverged: t`Its state differs from the other nodes’. It serves no clients and is restored automatically.`,
  'read-only': t`Responding, but not participating in Raft. Its data can still be read.`,
  unreachable: t`The other nodes receive no heartbeat from it.`,
}

export function nameOf(view: ClusterView, nodeId: string | null): string | null {
  return view.members.find((member) => member.nodeId === nodeId)?.name ?? null
}

/** How the cluster is, in one line and what follows from it. */
export function verdictOf(
  view: ClusterView,
  shared?: Pick<SharedAddressView, 'holders' | 'problems'>,
): Verdict {
  const { reachableVoters, voters, quorum } = view
  const there = t`${reachableVoters} of ${plural(voters, { one: '# voter', other: '# voters' })} available; a quorum needs ${quorum}.`
  if (!view.writable)
    return {
      look: 'danger',
      title: t`Read-only: the cluster rejects writes`,
      text: `${there} ${renderNodeText(textOf(view, 'reason') ?? '')}`,
    }
  const leader = nameOf(view, view.leader)
  const led = leader === null ? t`A leader is being elected.` : t`The leader is ${leader}.`
  const withLeader = (text: string) => `${led} ${text}`
  const diverged = view.members.filter((member) => member.state === 'diverged')
  if (diverged.length > 0)
    return {
      look: 'danger',
      title: t`State diverged on ${{ names: listed(diverged) }}`,
      text: withLeader(t`No stored data is lost: the other nodes have it.`),
    }
  const own = nameOf(view, view.nodeId) ?? t`this node`
  const odd = view.members.filter((member) => member.state === 'online' && member.chainAgrees === false)
  if (odd.length > 0)
    return {
      look: 'danger',
      title: t`${{ names: listed(odd) }} and ${own} have different states`,
      text: withLeader(
        t`The majority’s state wins, and the node that differs is restored automatically. With 2 voters there is no majority: verify the audit log on both, remove the faulty node, then join it again.`,
      ),
    }
  const missing = view.voters - view.reachableVoters
  const spare = view.reachableVoters - view.quorum
  if (missing > 0)
    return {
      look: spare > 0 ? 'warning' : 'danger',
      title: plural(missing, { one: '# voter is unavailable', other: '# voters are unavailable' }),
      text: withLeader(
        spare > 0
          ? plural(spare, {
              one: 'The cluster can tolerate # more failure.',
              other: 'The cluster can tolerate # more failures.',
            })
          : t`The next failure will make the cluster read-only.`,
      ),
    }
  if (shared !== undefined && shared.problems.length > 0)
    return {
      look: shared.holders.length === 1 ? 'warning' : 'danger',
      title: t`Problems with the shared address`,
      text: withLeader(t`The problems are listed below.`),
    }
  const absent = view.members.filter(
    (member) => member.state === 'joining' && missingContact(member) !== null,
  )
  if (absent.length > 0)
    return {
      look: 'warning',
      title: t`Waiting for ${{ names: listed(absent) }} to connect`,
      text: withLeader(t`Start any node that is off, and remove any that is permanently lost.`),
    }
  const busy = view.members.filter((member) => member.state === 'joining' || member.state === 'restoring')
  const names = listed(busy)
  if (busy.length > 0)
    return {
      look: 'warning',
      title: plural(
        { count: busy.length },
        { one: `${names} is catching up`, other: `${names} are catching up` },
      ),
      text: withLeader(t`No action is needed.`),
    }
  if (spareVoters(view.voters) === 0)
    return {
      look: 'warning',
      title: t`No fault tolerance`,
      text:
        view.voters === 1
          ? t`Add 2 more nodes to tolerate one failure.`
          : t`Both voters are needed for a quorum. Add a third node to tolerate one failure.`,
    }
  const faults = view.members.filter((member) => faultsOf(view, member).length > 0)
  if (faults.length > 0)
    return {
      look: 'warning',
      title: t`Problems on ${{ names: listed(faults) }}`,
      text: withLeader(t`The problems are listed below.`),
    }
  const slow = view.pace && textOf(view.pace, 'slow')
  if (slow) return { look: 'warning', title: t`High latency`, text: sentence(renderNodeText(slow)) }
  return {
    look: 'success',
    title: t`Online`,
    text: [
      t`All ${voters} voters are available and have the same state.`,
      led,
      plural(spare, {
        one: 'The cluster can tolerate # node failure.',
        other: 'The cluster can tolerate # node failures.',
      }),
    ].join(' '),
  }
}

function listed(members: readonly ClusterMember[]): string {
  return members.map((member) => member.name).join(', ')
}

/** What needs somebody's attention at one member, a sentence each. */
export function faultsOf(view: ClusterView, member: ClusterMember): string[] {
  const faults: string[] = []
  if (member.state === 'unreachable')
    faults.push(t`No heartbeat. Check its power and network, or replace it.`)
  const missing = missingContact(member)
  if (missing !== null) faults.push(sentence(translateText(missing)))
  if (member.state === 'diverged')
    faults.push(
      t`Its state differs from the other nodes’. It serves no clients and is restored automatically.`,
    )
  else if (member.chainAgrees === false)
    faults.push(t`Its state hash differs from this node’s: one of the two has altered or corrupt data.`)
  if (member.etcd?.healthy === false)
    faults.push(
      member.etcd.problem === null
        ? t`Its etcd is unhealthy and reports no cause.`
        : t`Its etcd is unhealthy: ${{ problem: member.etcd.problem }}`,
    )
  const skew = member.clockSkewMs ?? 0
  const offset = formatMs(Math.abs(skew))
  if (Math.abs(skew) > tolerableSkewMs)
    faults.push(
      skew > 0
        ? t`Its clock is ${offset} ahead of this node’s. Correct whichever clock is wrong.`
        : t`Its clock is ${offset} behind this node’s. Correct whichever clock is wrong.`,
    )
  if (member.version !== '' && member.version !== view.commonVersion)
    faults.push(
      t`It runs version ${{ version: member.version }}, but the oldest member runs ${{ oldest: view.commonVersion }}. Features of the newer version are unavailable until all members are updated.`,
    )
  return faults
}

/** Clock difference as on a watch: +0.4 s. */
export function formatSkew(ms: number): string {
  const seconds = Math.abs(ms) / 1000
  const digits = seconds < 10 ? 1 : 0
  const text = seconds.toLocaleString(i18n.locale, {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  })
  return `${ms < 0 && seconds >= 0.05 ? '−' : '+'}${text} s`
}
