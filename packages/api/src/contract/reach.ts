/** Whether a person can be rung now, and why not. The rules are in docs/concepts/ringing.md. */

/** The device that can sound now. */
export type Reach = 'pager' | 'chat'

/** If a person's connections have different reasons, the first of this list is reported. */
export const unreachableReasons = [
  /** The browser blocks the sound of the tab. */
  'sound-blocked',
  /** The tab is frozen, or has not answered the node's probe. */
  'not-responding',
  /** The connection's node cannot store alarms. */
  'no-quorum',
  /** The connection is at an edge node that does not receive the channel. */
  'not-replicated',
  'not-connected',
] as const
export type UnreachableReason = (typeof unreachableReasons)[number]
