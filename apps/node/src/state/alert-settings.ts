/** Notification rules, mutes and sent notifications are replicated settings. */

import { alertRule, mailRelay } from '@holdfast/api/contract/alerts'
import * as z from 'zod'

const relaySchema = mailRelay.extend({
  /** Encrypted; null without sign-in. */
  sealedPassword: z.string().nullable(),
})
export type StoredRelay = z.infer<typeof relaySchema>

export const alertConfigSchema = z.object({
  rules: z.array(alertRule.extend({ id: z.string() })),
  relay: relaySchema.nullable(),
  /** The program that posts to channels; null until the first such rule. */
  senderId: z.string().nullable(),
})
export type StoredAlertConfig = z.infer<typeof alertConfigSchema>

/** An alert for which a rule still owes an all-clear. */
export const notifiedSchema = z.object({
  level: z.enum(['info', 'warning', 'alert']),
  code: z.string(),
  message: z.string(),
  since: z.number(),
  node: z.string(),
  /** False: the delivery has failed so far. */
  isSent: z.boolean(),
})
export type Notified = z.infer<typeof notifiedSchema>

/** By `alertKey`; null removes the entry. */
export type NotifiedChanges = Record<string, Notified | null>

export const maxNotifiedPerRule = 500

export const withChanges = (
  notified: Record<string, Notified>,
  changes: NotifiedChanges,
): Record<string, Notified> =>
  Object.fromEntries(
    Object.entries({ ...notified, ...changes }).filter(
      (entry): entry is [string, Notified] => entry[1] !== null,
    ),
  )
