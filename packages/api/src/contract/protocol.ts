/** The protocol's constants, apart from its schemas: a browser that only needs these does not load a validator. */

export const protocolVersion = 1

/** WebSocket close codes of the protocol (RFC 6455, private range 4000–4999). */
export const closeCodes = {
  badFrame: 4400,
  unauthenticated: 4401,
  revoked: 4403,
  authTimeout: 4408,
  tooMany: 4429,
  shuttingDown: 1001,
  tooLarge: 1009,
} as const

/** The node itself failed (RFC 6455, section 7.4.1). Clients reconnect as after any unknown code, so the size-limited SDK omits it. */
export const internalErrorCloseCode = 1011

/** The kinds of entry; the database stores the index, so a new kind goes at the end. */
export const entryKinds = ['text', 'edit', 'delete', 'notice', 'reaction'] as const
export type EntryKind = (typeof entryKinds)[number]

/** The kinds of entries and `pending` frames; those after `entryKinds` are queued, but store no entry. */
export const operationKinds = [
  ...entryKinds,
  'pin',
  'preference',
  'acknowledgement',
  'reminder',
  'cancellation',
  'clearance',
  'reopening',
  'duty',
  'silence',
  'handback',
  'escalation',
  'sighting',
] as const
export type OperationKind = (typeof operationKinds)[number]

/** The error message for a queued message that its author withdrew, and for the operations on it. */
export const withdrawnText = 'The message was withdrawn by its author.'

/** The ID of an edit or deletion with which the core updates a copy. A client's ID cannot contain a space. */
export const rewriteId = (key: number): string => `rewrite ${key}`
export const isRewrite = (id: string): boolean => id.startsWith('rewrite ')

/** Whether an entry only changes an earlier one: nobody has to read it. */
export const isChange = (kind: OperationKind): boolean => kind !== 'text' && kind !== 'notice'
