import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { ChainHistory, ChainSample } from '../../log/etcd/chain-history.ts'

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1

/**
 * The alert text for when the states of `others` differ from this node's.
 * @param alike the number of nodes that have this node's state, including itself
 */
export function differing(others: readonly string[], alike: number, voters: number): NodeText {
  const names = others.join(', ')
  return alike >= majorityOf(voters)
    ? msg`The state of ${names} differs from the majority's; it will not serve clients until it has restored itself.`
    : msg`The state of ${names} differs from this node's. No majority can decide which is correct, so all nodes continue to serve. With 3 voters, the diverged node restores itself. With 2, verify both audit logs (holdfast audit verify), then remove the faulty node (holdfast cluster remove) and join it again. No node can join until then.`
}

/**
 * Counts the nodes that have reported their chain at the index of the first difference.
 * @param others the other members, and whether each is alive
 * @returns alike: how many have the same chain there, this node included; open: how many live nodes have not reported yet
 */
export function stances(
  chains: Pick<ChainHistory, 'disagreements' | 'agreedAt'>,
  others: readonly { nodeId: string; alive: boolean }[],
): { alike: number; open: number } {
  const differs = chains.disagreements()
  const position = Math.min(...[...differs.values()].flatMap((samples) => samples.map(([index]) => index)))
  const rest = others.filter(({ nodeId }) => !differs.has(nodeId))
  const alike = rest.filter(({ nodeId }) => chains.agreedAt(nodeId) >= position)
  return { alike: alike.length + 1, open: rest.filter((node) => node.alive && !alike.includes(node)).length }
}

/**
 * Determines whether this node has diverged: at some index, a majority of the voters share a chain that differs from this node's.
 * @param disagreements by node, the positions at which its chain differs from this node's
 * @returns that index with the majority's chain; null if this node has not diverged, or no majority can decide
 */
export function oddOneOut(
  disagreements: ReadonlyMap<string, readonly ChainSample[]>,
  voters: number,
): ChainSample | null {
  const majority = majorityOf(voters)
  const counts = new Map<string, number>()
  for (const samples of disagreements.values())
    for (const sample of samples) {
      const key = sample.join('/')
      const count = (counts.get(key) ?? 0) + 1
      counts.set(key, count)
      if (count >= majority) return sample
    }
  return null
}
