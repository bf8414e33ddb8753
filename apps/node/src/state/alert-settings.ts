/** Delivery rules, mutes and sent notifications are replicated settings. */

import { alertRule, mailRelay } from '@holdfast/api/contract/alerts'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'

const relaySchema = mailRelay.extend({
  /** Encrypted; null without sign-in. */
  sealedPassword: z.string().nullable(),
})
export type StoredRelay = z.infer<typeof relaySchema>

export const alertConfigSchema = z.object({
  rules: z.array(alertRule.extend({ id: z.string() })),
  relay: relaySchema.nullable(),
  /** The program that posts to channels; null until the first such rule or the default delivery needs it. */
  senderId: z.string().nullable(),
})
export type StoredAlertConfig = z.infer<typeof alertConfigSchema>

/** An alert for which a rule still owes an all-clear. */
export const notifiedSchema = z.object({
  level: z.enum(['info', 'warning', 'alert']),
  code: z.string(),
  message: z.string(),
  /** Replicated only with the feature `nodeTexts`. */
  text: optionalNodeText,
  since: z.number(),
  node: z.string(),
  /** False: the delivery has failed so far. */
  isSent: z.boolean(),
})
export type Notified = z.infer<typeof notifiedSchema>

/** By `alertKey`; null removes the entry. */
export type NotifiedChanges = Record<string, Notified | null>

export const maxNotifiedPerRule = 500

/** A mail that the relay has not yet accepted for the `waiting` recipients. */
export const deferredMailSchema = z.object({
  mail: z.object({ id: z.string(), to: z.array(z.string()), subject: z.string(), text: z.string() }),
  waiting: z.array(z.string()),
  /** The time of the first attempt, which also orders the queue. */
  at: z.number(),
})
export type DeferredMail = z.infer<typeof deferredMailSchema>

/** By mail ID; null removes the mail. */
export type DeferredChanges = Record<string, DeferredMail | null>

export const maxDeferredPerRule = 100

export const withChanges = <T>(
  recorded: Record<string, T>,
  changes: Record<string, T | null>,
): Record<string, T> =>
  Object.fromEntries(
    Object.entries({ ...recorded, ...changes }).filter((entry): entry is [string, T] => entry[1] !== null),
  )
