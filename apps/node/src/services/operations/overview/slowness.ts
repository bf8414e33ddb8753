import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Pace } from '@holdfast/api/contract/overview'
import type { Text } from '@holdfast/api/contract/text-fields'

/** From here on people notice it, ms. */
const slowMs = 100
/** Share of the log's time from which a member is named for it. */
const culpableShare = 0.3

/** How long a change takes, ms: a message, or any other when none was sent. */
export function changeMs({ ackMs, stages }: Pick<Pace, 'ackMs' | 'stages'>): number {
  return ackMs ?? Object.values(stages ?? {}).reduce((sum, ms) => sum + ms, 0)
}

/** What makes messages slow, in one line; null: they are not. */
export function whatIsSlow({ ackMs, stages, members }: Omit<Pace, 'slow'>): NodeText | null {
  if (stages === null) return null
  const totalMs = changeMs({ ackMs, stages })
  if (totalMs < slowMs) return null
  return msg`Storing a message takes ${Math.round(totalMs)} ms: ${causeOf(stages, members)}.`
}

function causeOf(stages: NonNullable<Pace['stages']>, members: Pace['members']): NodeText {
  const [stage] = Object.entries(stages).toSorted(([, a], [, b]) => b - a)[0] ?? ['log']
  if (stage === 'apply') return msg`this node applies writes slowly because its CPU is busy`
  if (stage === 'flush') return msg`this node's disk is slow`
  if (stage === 'wait')
    return msg`messages are queued because they arrive faster than this node can store them`
  const least = stages.log * culpableShare
  const named = (slow: (member: Pace['members'][number]) => number | null) =>
    members.filter((member) => (slow(member) ?? 0) >= least).map(({ name }) => name)
  const disks = named(({ flushMs }) => flushMs)
  if (disks.length > 0) return msg`the disk of ${listed(disks)} is slow`
  const late = named(({ answerMs }) => answerMs)
  if (late.length === 1) return msg`${listed(late)} responds slowly`
  if (late.length > 1) return msg`${listed(late)} respond slowly`
  return msg`replication is slow, with no single node as the cause`
}

const listed = (names: readonly string[]): Text =>
  names.length < 2 ? names.join('') : msg`${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`
