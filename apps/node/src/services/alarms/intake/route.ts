/** The channels that a source's rules select for a report, instead of those that its sender has addressed. */
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import type { Decision } from '../rules/decide.ts'
import type { SourceFaults } from '../rules/known-faults.ts'

/** Channels are named by their IDs. */
export interface RouteContext {
  rules: readonly SourceRule[]
  known: Pick<SourceFaults, 'channelsOf'>
  addressed: readonly string[]
  /** Whether a channel has an active fault with this name. */
  isActive: (channel: string, name: string) => boolean
}

export const isAllClear = ({ action, endsGroup }: Decision): boolean =>
  action === 'clear' || endsGroup === true

/**
 * An all-clear follows its fault, whatever the rules are now. The same key may also name another fault, which it must not end: one that the
 * sender has addressed to another channel, or that the rules keep apart in another channel, such as "Room 5" of 2 wards.
 * @returns channel IDs, with the rule's own last; none: the addressed channels
 */
export function routeOf(decision: Decision, { rules, known, addressed, isActive }: RouteContext): string[] {
  const { key, channel } = decision
  const own = channel === undefined ? [] : [channel]
  if (!isAllClear(decision) || key === undefined) return own
  const selected = new Set(rules.flatMap((rule) => (mayRing(rule, key.name) && rule.channel) || []))
  const isApart = (id: string) => channel !== undefined && selected.has(channel) && selected.has(id)
  const rung = known.channelsOf(key.name).filter(({ id, isRouted }) => isRouted || addressed.includes(id))
  const active = rung.filter(({ id, awaitsAllClear }) => awaitsAllClear || isActive(id, key.name))
  if (channel !== undefined)
    return [...active.map(({ id }) => id).filter((id) => id !== channel && !isApart(id)), channel]
  if (active.some(({ isRouted }) => isRouted)) return active.map(({ id }) => id)
  // A repeated all-clear stays with the first.
  return active.length > 0 ? [] : rung.map(({ id }) => id).filter((id) => selected.has(id))
}

const mayRing = ({ do: action, key }: SourceRule, name: string): boolean =>
  action === 'ring' && (key === undefined || key.includes('{') || isSameKey(key, name))
