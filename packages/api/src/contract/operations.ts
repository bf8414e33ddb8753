/**
 * The operations in a conversation. The gateway, the log, the edge link, the outbox and the courier carry every operation in
 * the same way and look up here whatever differs. docs/internals/recipes.md describes how to add one.
 */

import * as z from 'zod'
import { dutyLimits, silenceLimits } from './duty-limits.ts'
import { limits } from './limits.ts'
import { clientIdSchema, idSchema, lineSchema, prioritySchema, seqSchema } from './names.ts'
import { notifyLevels } from './preferences.ts'
import { entryKinds, type OperationKind } from './protocol.ts'
import { type Reaction, withReaction } from './reactions.ts'

const encoder = new TextEncoder()
export const messageFilesSchema = z.array(idSchema).min(1).max(limits.messageFiles)
/** A message's text: not empty, no lone surrogates, no NUL, bounded in UTF-8 bytes. */
export const bodySchema = z
  .string()
  .min(1)
  .max(limits.bodyBytes)
  .refine((s) => s.isWellFormed() && !s.includes('\u0000'), 'text must be well-formed Unicode without NUL')
  .refine(
    (s) => s.length * 3 <= limits.bodyBytes || encoder.encode(s).length <= limits.bodyBytes,
    `text is over ${limits.bodyBytes} bytes`,
  )

/** A message that is queued at an edge node has no sequence yet, so it is identified by its sender and client ID. */
const queuedSchema = z.object({ from: idSchema, id: clientIdSchema })
export type QueuedTarget = z.infer<typeof queuedSchema>

let emojiPattern: RegExp | undefined

function isEmoji(text: string): boolean {
  // biome-ignore lint/complexity/useRegexLiterals: browsers before 2023 could not parse a literal with this flag
  emojiPattern ??= new RegExp('^\\p{RGI_Emoji}$', 'v')
  return emojiPattern.test(text)
}

export const emojiSchema = z.string().max(32).refine(isEmoji, 'use exactly one emoji')

export const formatSchema = z.literal('markdown')

export const ackRequestSchema = z.object({
  withinMs: z.int().min(1000).max(limits.ackDeadlineMs),
  from: z.enum(['any', 'all']),
  rollCall: z.literal(true).optional(),
  eachRole: z.literal(true).optional(),
  onShift: z.literal(true).optional(),
})

/** The fields that open and close an alarm (alarm-state.ts). */
export const alarmFields = {
  ack: ackRequestSchema.optional(),
  /** The source's name for the condition. Its messages with one key belong to one alarm. */
  alarmKey: z.string().min(1).max(limits.alarmKeyLength).optional(),
  /** The source's name for one period of the condition, such as its start time. Another value makes a repeat a new fault. */
  occurrence: z.string().min(1).max(limits.alarmKeyLength).optional(),
  /** Closes the sender's open alarm with this key. */
  allClear: z.literal(true).optional(),
}

/** The members of a fault that a monitor reports as a group. */
export const maxFaultMembers = 200
const memberName = z.string().max(16)
const memberList = z.array(z.tuple([memberName, memberName])).max(maxFaultMembers)

/** What a source's rule does with a report. */
export const ruleActions = ['ring', 'clear', 'post', 'ignore'] as const

/** What a source's rules and format say about a report. */
export const faultSchema = z.object({
  /** Its key only stands for its text, so the alarm ends with its acknowledgement. */
  event: z.literal(true).optional(),
  /** The source repeats an active fault. A repeat rings again this long after the acknowledgement. */
  ringAgainMs: z.int().min(1000).max(limits.ackDeadlineMs).optional(),
  readings: z.literal(true).optional(),
  latching: z.literal(true).optional(),
  /** It has rung while it waited in a spool, and its all-clear follows. */
  isOver: z.literal(true).optional(),
  /** A hash of the report, if its message has more than its text. */
  content: z.string().max(64).optional(),
  /** The active members of a group, each with its occurrence: its start time in base 36, or empty. */
  members: memberList.optional(),
  /** The members that have recovered, each with its end time in the same form. An all-clear that names them ends no others. */
  resolved: memberList.optional(),
  /** A hash that identifies the monitor which reports the members. */
  reporter: memberName.optional(),
  /** The report names every active member that its `reporter` has, so that monitor's other members are over. */
  isWholeGroup: z.literal(true).optional(),
  /** How long the fault has been active, by the sender's own counter. */
  activeS: z.int().min(0).optional(),
  /** The report marks the beginning of a fault, or an all-clear may have been missed. It is never a repeat. */
  begins: z.literal(true).optional(),
  /** The sender's own severity, whatever priority a rule sets. A higher number is worse. */
  severity: z.int().min(0).max(15).optional(),
  /** With `readings`: a hash of the text without its numbers. Absent: a format's specification says that the report is a reading. */
  wording: z.string().max(64).optional(),
  /** The alarm rings only if the fault is still active after this time. */
  delayMs: z.int().min(1000).max(limits.ackDeadlineMs).optional(),
  /** A hash of the sender's own key, if a rule has given the fault another. */
  senderKey: z.string().max(64).optional(),
  /** A rule has chosen the channel, so the all-clear follows the fault there. */
  routed: z.literal(true).optional(),
  /** A rule would have quieted the report, if this wording had been confirmed for it. */
  newWording: z
    .object({
      id: z.string().max(32),
      rule: z.string().max(32),
      text: z.string().max(400),
      position: z.int().min(1),
      action: z.enum(ruleActions),
    })
    .optional(),
})
export type FaultData = z.infer<typeof faultSchema>

/** With `escalates`, which a node accepts only from its alarm program. It is in the frame so that an edge node can forward it. */
export const alarmDataSchema = z.object({
  ...alarmFields,
  fault: faultSchema.optional(),
  escalates: queuedSchema
    .extend({
      channel: idSchema,
      step: z.int().min(1).max(255),
      seq: seqSchema.optional(),
      replaces: z.int().min(1).max(255).optional(),
      revision: clientIdSchema.optional(),
      help: z.string().max(40).optional(),
      roles: z.array(idSchema).max(dutyLimits.roles).optional(),
    })
    .optional(),
})

export const forwardSchema = z.union([
  z.object({ channel: idSchema, seq: seqSchema }),
  queuedSchema.extend({ channel: idSchema }),
])

/** The optional fields of `send` that become the message's `data` (message-data.ts). */
const messageData = {
  format: formatSchema.optional(),
  threadOnly: z.literal(true).optional(),
  forward: forwardSchema.optional(),
  ...alarmDataSchema.shape,
}
export const messageDataFields = Object.keys(messageData)
export const carriesMessageData = (name: string): boolean => name === 'send' || name === 'edit'

const envelope = { channel: idSchema, id: clientIdSchema, queued: queuedSchema.optional() }
const onMessage = { ...envelope, seq: seqSchema }

/** The fields that the entries of annotations, such as reactions, add to their message in a page. */
export interface Summaries {
  reactions?: Reaction[]
}

/** One annotation of a message. */
export interface Annotation {
  from: string
  data: Record<string, unknown>
}

export interface OperationRule {
  /** The client frame. Fields other than the envelope, `seq`, `reply`, `body`, `priority` and `files` travel as `data`. */
  schema: z.ZodObject
  /** The `kind` of its entry and `pending` frame. An operation whose kind is not in `entryKinds` stores no entry. */
  kind: OperationKind
  /** The channel permission that it needs, in addition to the role in the policy table's `frame.NAME`. */
  permission: 'read' | 'send' | 'change' | 'pin'
  /** Whose message it may act on: only the author's own, also as a manager, or anybody's. Null: it acts on none. */
  target: 'own' | 'managed' | 'any' | null
  /** Whether an edge node queues it during an outage. */
  isQueued: boolean
  isUnread: boolean
  /** Whether it changes the search index. */
  isIndexed: boolean
  /** Whether it replaces the text of its target. */
  revises: boolean
  /** Whether only its author receives its `pending` frames. It must store no entry. */
  isPrivate?: true
  /** Whether its author cancels a queued message with it; see edge/outbox/withdrawals.ts. */
  withdraws?: true
  /**
   * Plain text for an operation without a text of its own. An entry stores it, so its wording must never change.
   * @param target such as "message 3"
   */
  describe?: (data: Record<string, unknown>, target: string) => string
  /** Folds a message's annotations of this kind, oldest first. */
  summarize?: (annotations: readonly Annotation[]) => Summaries
}

/** Members learn the result from `alarm` frames, so that the number of frames stays linear in the recipients. */
const onAlarm = {
  permission: 'read',
  // state/alarms/alarm-access.ts checks the user's relation to the alarm.
  target: 'any',
  isQueued: true,
  isUnread: false,
  isIndexed: false,
  revises: false,
  isPrivate: true,
} as const

/** They change a setting, and the core announces that in a notice. state/duty/admit.ts has their permissions. */
const onChannel = {
  permission: 'change',
  target: null,
  isQueued: true,
  isUnread: false,
  isIndexed: false,
  revises: false,
} as const
const inChannel = { channel: idSchema, id: clientIdSchema }

export const operations = {
  send: {
    schema: z.object({
      t: z.literal('send'),
      ...envelope,
      body: bodySchema,
      priority: prioritySchema.optional(),
      /** Sequence of the entry this answers. */
      reply: seqSchema.optional(),
      /** Ids of the files that it carries, which were uploaded before. */
      files: messageFilesSchema.optional(),
      ...messageData,
    }),
    kind: 'text',
    permission: 'send',
    target: null,
    isQueued: true,
    isUnread: true,
    isIndexed: true,
    revises: false,
  },
  edit: {
    schema: z.object({
      t: z.literal('edit'),
      ...onMessage,
      body: bodySchema,
      format: messageData.format,
      seen: seqSchema.optional(),
    }),
    kind: 'edit',
    permission: 'change',
    target: 'own',
    isQueued: true,
    isUnread: false,
    isIndexed: true,
    revises: true,
  },
  delete: {
    schema: z.object({ t: z.literal('delete'), ...onMessage }),
    kind: 'delete',
    permission: 'change',
    target: 'managed',
    isQueued: true,
    isUnread: false,
    isIndexed: true,
    revises: true,
    withdraws: true,
  },
  pin: {
    schema: z.object({ t: z.literal('pin'), ...onMessage, pinned: z.boolean() }),
    kind: 'pin',
    permission: 'pin',
    target: 'any',
    isQueued: true,
    isUnread: false,
    isIndexed: false,
    revises: false,
    describe: ({ pinned }, target) => `${pinned ? 'pinned' : 'unpinned'} ${target}`,
  },
  react: {
    schema: z.object({
      t: z.literal('react'),
      ...onMessage,
      emoji: emojiSchema,
      remove: z.boolean().optional(),
    }),
    kind: 'reaction',
    permission: 'change',
    target: 'any',
    isQueued: true,
    isUnread: false,
    isIndexed: false,
    revises: false,
    describe: ({ emoji, remove }, target) =>
      remove === true ? `removed the reaction ${emoji} from ${target}` : `reacted with ${emoji} to ${target}`,
    summarize: (annotations) => {
      const reactions = annotations.reduce<Reaction[]>(withReaction, [])
      return reactions.length === 0 ? {} : { reactions }
    },
  },
  prefer: {
    schema: z.object({
      t: z.literal('prefer'),
      ...envelope,
      notify: z.enum(notifyLevels).optional(),
      favourite: z.boolean().optional(),
      unreadFrom: seqSchema.optional(),
      threadRead: seqSchema.optional(),
      seq: seqSchema.optional(),
      saved: z.boolean().optional(),
      /** How long the client has held the change. */
      ageMs: z.int().min(0).optional(),
    }),
    kind: 'preference',
    permission: 'read',
    // Its handler checks `seq`, because a saved message can be removed from the list after it was deleted.
    target: null,
    isQueued: true,
    isUnread: false,
    isIndexed: false,
    revises: false,
    isPrivate: true,
  },
  acknowledge: {
    ...onAlarm,
    schema: z.object({
      t: z.literal('acknowledge'),
      ...onMessage,
      /** The alarm's `revision`, or the client ID of the message, that the user saw. Absent: the current text at this node. */
      shown: clientIdSchema.optional(),
      /** Only for an alarm that waits for everyone. `safe` withdraws a request for help. */
      answer: z.enum(['safe', 'help']).optional(),
    }),
    kind: 'acknowledgement',
    describe: (_, target) => `acknowledged ${target}`,
  },
  remind: {
    ...onAlarm,
    schema: z.object({ t: z.literal('remind'), ...onMessage }),
    kind: 'reminder',
    describe: (_, target) => `sent a reminder for ${target}`,
  },
  cancelAlarm: {
    ...onAlarm,
    schema: z.object({ t: z.literal('cancelAlarm'), ...onMessage }),
    kind: 'cancellation',
    describe: (_, target) => `cancelled the alarm of ${target}`,
  },
  clearAlarm: {
    ...onAlarm,
    schema: z.object({ t: z.literal('clearAlarm'), ...onMessage }),
    kind: 'clearance',
    describe: (_, target) => `cleared the alarm of ${target}`,
  },
  handBackAlarm: {
    ...onAlarm,
    schema: z.object({ t: z.literal('handBackAlarm'), ...onMessage, shown: clientIdSchema.optional() }),
    kind: 'handback',
    describe: (_, target) => `handed back the alarm of ${target}`,
  },
  escalateAlarm: {
    ...onAlarm,
    schema: z.object({
      t: z.literal('escalateAlarm'),
      ...onMessage,
      /** The alarm's `step` that the user saw. Absent: its current step. */
      step: z.int().min(0).max(255).optional(),
    }),
    kind: 'escalation',
    describe: (_, target) => `escalated the alarm of ${target}`,
  },
  /** A roll call's leader answers for a person. */
  markSafe: {
    ...onAlarm,
    schema: z.object({
      t: z.literal('markSafe'),
      ...onMessage,
      person: idSchema,
      shown: clientIdSchema.optional(),
      /** The leader knows of the person's request for help, and ends it. */
      endsHelp: z.literal(true).optional(),
      remove: z.boolean().optional(),
    }),
    kind: 'sighting',
    describe: ({ remove }, target) =>
      `${remove === true ? 'no longer marked' : 'marked'} a person as safe in the roll call of ${target}`,
  },
  /** A node accepts it only from its alarm program. It is an operation so that a site can queue it. */
  reopenAlarm: {
    ...onAlarm,
    schema: z.object({ t: z.literal('reopenAlarm'), ...onMessage }),
    kind: 'reopening',
    describe: (_, target) => `reopened the alarm of ${target}`,
  },
  takeDuty: {
    ...onChannel,
    schema: z.object({
      t: z.literal('takeDuty'),
      ...inChannel,
      role: idSchema,
      forMs: z.int().min(1000).max(dutyLimits.overrideMs).optional(),
    }),
    kind: 'duty',
    describe: () => 'took a duty role',
  },
  releaseDuty: {
    ...onChannel,
    schema: z.object({
      t: z.literal('releaseDuty'),
      ...inChannel,
      role: idSchema,
      holder: idSchema.optional(),
    }),
    kind: 'duty',
    describe: () => 'released a duty role',
  },
  silence: {
    ...onChannel,
    schema: z.object({
      t: z.literal('silence'),
      ...inChannel,
      source: idSchema.optional(),
      key: alarmFields.alarmKey,
      forMs: z.int().min(1000).max(silenceLimits.durationMs),
      // Not trimmed, because a device's signature covers it.
      reason: z
        .string()
        .min(1)
        .max(silenceLimits.reasonLength)
        .refine(
          (text) => lineSchema(text.length).min(1).safeParse(text).success,
          'give the reason as 1 line of text',
        ),
    }),
    kind: 'silence',
    describe: () => 'started a maintenance silence',
  },
  endSilence: {
    ...onChannel,
    schema: z.object({ t: z.literal('endSilence'), ...inChannel, silence: clientIdSchema }),
    kind: 'silence',
    describe: () => 'ended a maintenance silence',
  },
} as const satisfies Record<string, OperationRule>

export type OperationName = keyof typeof operations
type Schemas = { [Name in OperationName]: (typeof operations)[Name]['schema'] }
export type OperationFrame = z.infer<Schemas[OperationName]>

export const operationNames = Object.keys(operations) as OperationName[]
export const ruleOf = (name: OperationName): OperationRule => operations[name]
export const operationRules: readonly OperationRule[] = Object.values(operations)
export const operationSchemas = Object.fromEntries(
  operationNames.map((name) => [name, operations[name].schema]),
) as Schemas

/** The number under which the database stores an operation's entry; -1: it has none. */
export const kindNumber = (kind: OperationKind): number => (entryKinds as readonly string[]).indexOf(kind)

/** The stored numbers of the kinds whose operation has a property. */
export const kindsWith = (property: 'isUnread' | 'isIndexed' | 'revises'): number[] =>
  operationRules.filter((rule) => rule[property]).map(({ kind }) => kindNumber(kind))
