import type { ServerFrame } from '@holdfast/api/contract/frames'

/** Tells clients that this node takes no changes, and why, or that it takes them again. */
export const quorumNotice = (reason: string | null): ServerFrame => ({
  t: 'notice',
  level: reason === null ? 'info' : 'alert',
  code: 'quorum',
  message: reason ?? 'This node takes changes again.',
})
