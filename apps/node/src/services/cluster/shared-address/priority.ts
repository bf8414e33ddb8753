export interface Situation {
  /** The node serves no clients, or leaves the address to a majority that it does not hear. */
  isWithdrawn: boolean
  isHolder: boolean
  isWritable: boolean
  /** The node has been read-only for longer than a short election takes. */
  isLastingReadOnly: boolean
  /** Whether another candidate can write; null: this node hears none. */
  isOtherWritable: boolean | null
  /** The position among the candidates. It keeps 2 backups from taking over at the same instant. */
  rank: number
}

/** The node takes no part in the election. */
export const withdrawn = 0
/** At or above it, no other node preempts the holder. */
export const holderPriority = 240

/**
 * The VRRP priority, less keepalived's base of 1. A live holder loses the address only after lowering its own priority, so
 * it can close its connections first, and a node that returns does not take the address back.
 */
export function priorityOf(situation: Situation): number {
  const { isWithdrawn, isHolder, isWritable, isLastingReadOnly, isOtherWritable } = situation
  const rank = Math.min(situation.rank, 5)
  if (isWithdrawn) return withdrawn
  if (isHolder && (!isLastingReadOnly || isOtherWritable === false)) return holderPriority + rank
  if (isHolder) return 80 + rank
  return isWritable ? 100 + rank * 25 : 10 + rank * 12
}
