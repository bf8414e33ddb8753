import type { ChannelDelivery } from '@holdfast/api/contract/alarm-health'
import { plural, t } from '@lingui/core/macro'

export type Arrival = 'none' | 'message' | 'alarm'

/** @param baseline the channels at the start of the test; earlier messages do not count */
export function arrivalOf(
  channels: readonly ChannelDelivery[],
  baseline: readonly ChannelDelivery[],
): Arrival {
  const hasNew = (field: 'alarmSeq' | 'messageSeq') =>
    channels.some((channel) => channel[field] > (baseline.find(({ id }) => id === channel.id)?.head ?? 0))
  if (hasNew('alarmSeq')) return 'alarm'
  return hasNew('messageSeq') ? 'message' : 'none'
}

/** The tester's own open console counts as reachable, which says nothing about the night shift. */
export function reachOf({ name, recipients, reachable, ringsCaller }: ChannelDelivery) {
  if (reachable === 0) return { isWarning: true, text: t`Nobody in #${name} can be rung now.` }
  if (reachable === 1 && ringsCaller)
    return { isWarning: true, text: t`Only you can be rung in #${name} now.` }
  const text = plural(recipients, {
    one: `${reachable} of # member of ${name} can be rung now.`,
    other: `${reachable} of # members of ${name} can be rung now.`,
  })
  return { isWarning: false, text }
}
