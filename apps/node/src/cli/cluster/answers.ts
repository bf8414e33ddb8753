/** What every node says about the cluster: one that is cut off knows less than the others, and says it as surely. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Remote } from '../remote.ts'

/** One that says nothing for so long counts as silent, ms. */
const patienceMs = 3000

export interface Answer {
  url: string
  view: ClusterView | null
  /** What it said instead, or why it was not reached. */
  problem: Error | null
}

/** Asks the nodes that the login knows, then those that they name. */
export async function askAll(remote: Pick<Remote, 'profile' | 'at'>): Promise<Answer[]> {
  const ask = async (url: string): Promise<Answer> => {
    try {
      const late = sleep(patienceMs, undefined, { ref: false }).then(() => {
        throw new Error(`no response within ${patienceMs / 1000} s`)
      })
      const view = await Promise.race([remote.at(url).cluster.status.query(), late])
      return { url, view, problem: null }
    } catch (error) {
      return { url, view: null, problem: error as Error }
    }
  }
  const first = await Promise.all(remote.profile.urls.map(ask))
  const heard = new Set(first.flatMap(({ view }) => view?.nodeId ?? []))
  const named = first
    .flatMap(({ view }) => (view?.isLoadBalanced ? [] : (view?.members ?? [])))
    .filter(({ nodeId }) => !heard.has(nodeId))
  const asked = new Set(first.map(({ url }) => url))
  const urls = new Set(named.flatMap(({ url }) => (url === null || asked.has(url) ? [] : url)))
  return [...first, ...(await Promise.all([...urls].map(ask)))]
}

/** The answer that counts: of the newest cluster, of a node that can write, of one that knows a leader and the most voters. */
export function decisive(answers: readonly Answer[]): ClusterView | null {
  const rank = (view: ClusterView) => [
    Number.parseInt(view.generation, 10) || 0,
    Number(view.writable),
    Number(view.leader !== null),
    view.term,
    view.reachableVoters,
  ]
  const better = (a: ClusterView, b: ClusterView): number => {
    const [left, right] = [rank(a), rank(b)]
    return right.map((value, i) => value - (left[i] ?? 0)).find((difference) => difference !== 0) ?? 0
  }
  return answers.flatMap(({ view }) => view ?? []).toSorted(better)[0] ?? null
}

/** Where the others say something else than `view`, a line each. */
export function differences(view: ClusterView, answers: readonly Answer[]): string[] {
  const told = new Set([view.nodeId])
  const lines: string[] = []
  for (const { url, view: other, problem } of answers) {
    const member = view.members.find((each) =>
      other === null ? each.url === url : each.nodeId === other.nodeId,
    )
    const nodeId = other?.nodeId ?? member?.nodeId ?? url
    if (told.has(nodeId)) continue
    const says = other === null ? refusal(problem, member?.state === 'unreachable') : contrary(view, other)
    if (other !== null || says !== null) told.add(nodeId)
    const own = other?.members.find((each) => each.self)
    if (says !== null) lines.push(`${member?.name ?? own?.name ?? url} ${says}`)
  }
  return lines
}

function refusal(problem: Error | null, isKnownToBeAway: boolean): string | null {
  if (problem instanceof HoldfastError) return `reports: ${problem.message}`
  return isKnownToBeAway ? null : `is unreachable from this machine: ${problem?.message ?? 'no response'}`
}

function contrary(view: ClusterView, other: ClusterView): string | null {
  const nameOf = (nodeId: string) => view.members.find((each) => each.nodeId === nodeId)?.name ?? nodeId
  const parts: string[] = []
  if (other.generation !== view.generation) parts.push('it belongs to a previous cluster')
  if (other.leader !== view.leader)
    parts.push(other.leader === null ? 'no leader' : `${nameOf(other.leader)} is the leader`)
  if (other.reachableVoters !== view.reachableVoters)
    parts.push(`${other.reachableVoters} of ${other.voters} voters available`)
  if (view.writable && !other.writable) parts.push(other.reason ?? 'read-only')
  return parts.length === 0 ? null : `reports: ${parts.join('; ')}`
}
