/** The alerts of all nodes, pending approvals, and the rules that send notifications. */

import * as z from 'zod'
import type { Caller } from './calls.ts'
import { idSchema, lineSchema } from './names.ts'
import { ackRequestSchema } from './operations.ts'
import type { Alert } from './overview.ts'
import type { Owned } from './ownership.ts'
import { pushCaSchema } from './tokens.ts'

export const alertLimits = {
  rules: 20,
  recipients: 20,
  mutes: 500,
  muteMinutes: 30 * 24 * 60,
  delaySeconds: 3600,
  /** Resolved alerts that a node lists, and for how long. */
  resolved: 100,
  resolvedMs: 7 * 24 * 3_600_000,
  /** Pending approvals of one kind that are listed by name. */
  namedApprovals: 20,
} as const

export const alertLevels = ['info', 'warning', 'alert'] as const satisfies Alert['level'][]
export const severity = (level: Alert['level']): number => alertLevels.indexOf(level)

/** A code without its suffix: `device-offline` of `device-offline:d_0m…`. */
export const baseCode = (code: string): string => code.split(':', 1)[0] ?? code

/** The code of the alert that lists this alert's subject among all others. Null: there is none. */
export const summaryCodeOf = (code: string): string | null =>
  /^(input-unknown-sender|webhook-unknown-token|duty-unreachable:[^:]+):/.exec(code)?.[1] ?? null

/** A new code changes the keys in replicated settings, so it needs a version gate. The node's upgrade/alert-mutes.ts converts stored mutes. */
const facilityCodes: ReadonlySet<string> = new Set([
  'alarm-flood',
  'alarm-unanswered',
  'audit-forwarding',
  'backup-copy-overdue',
  'backup-missing',
  'backup-test',
  'built-in-program',
  'certificate-expiry',
  'device-offline',
  'device-session-ending',
  'devices-offline',
  'directory-sync-failing',
  'directory-sync-held',
  'duty-gap',
  'duty-unreachable',
  'escalation-empty',
  'group-leftovers',
  'needs-owner',
  'program-unassigned',
  'subscriptions-closed',
  'restore-drill',
  'shared-address',
  'shared-address-inputs',
  'shared-address-node',
  'site-update-failed',
  'token-expiry',
  'undelivered',
  'webhook-backlog-lost',
  'webhook-stopped',
])

/** Whether the alert is about the whole facility. The leader raises it, so its node changes with the leader. */
export const isFacilityAlert = (code: string): boolean => facilityCodes.has(baseCode(code))

/** Identifies an alert within the facility, also across a change of leader. */
export const alertKey = ({ node, code }: { node: string; code: string }): string =>
  isFacilityAlert(code) ? code : `${node} ${code}`

export const alertCodeSchema = z.string().regex(/^[^\s\p{C}]{1,120}$/u, 'is not an alert code')

export interface NodeAlert extends Alert {
  /** Name of the node that the alert is about. */
  node: string
  mutedUntil: number | null
}

export interface ResolvedAlert extends Alert {
  node: string
  /** When the answering node last saw it open. */
  resolvedAt: number
}

/** Something that the caller's role can decide. */
export type PendingApproval =
  | { kind: 'devices' | 'quarantined-files'; count: number }
  | { kind: 'factor-reset' | 'account-confirmation'; personId: string; displayName: string }

export interface AlertList {
  /** Open alerts, the most severe first. */
  alerts: NodeAlert[]
  /** Connected nodes whose alerts are unknown, because they did not answer. */
  unknownNodes: string[]
  approvals: PendingApproval[]
}

export const alertMute = z.object({
  node: lineSchema(120).min(1),
  code: alertCodeSchema,
  /** 0 unmutes. */
  minutes: z.int().min(0).max(alertLimits.muteMinutes),
})
export type AlertMute = z.infer<typeof alertMute>

/** Unlike `z.email()`, it accepts a domain without a dot, which isolated sites use. The local part has the characters of RFC 5322, section 3.2.3. */
export const mailAddressSchema = z
  .string()
  .trim()
  .max(254)
  .regex(
    /^[\w.!#$%&'*+/=?^`{|}~-]+@[a-z\d]([a-z\d.-]*[a-z\d])?$/i,
    'must be a mail address such as ops@example.internal',
  )

export const recipientsSchema = z.array(mailAddressSchema).min(1).max(alertLimits.recipients)

export const alertRuleDefaults = { minLevel: 'warning', delaySeconds: 30 } as const

export const alertRule = z.object({
  name: lineSchema(60).min(1),
  minLevel: z.enum(alertLevels),
  /** An alert is sent once it has lasted this long, and its all-clear once it has been gone this long. */
  delaySeconds: z.int().min(0).max(alertLimits.delaySeconds),
  /**
   * Only for a channel: each alert is an alarm that any member must acknowledge within this time. Null: ordinary messages.
   * Absent when saving: unchanged.
   */
  ackWithinMs: ackRequestSchema.shape.withinMs.nullish(),
  target: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('channel'), channel: idSchema }),
    z.object({ kind: z.literal('mail'), to: recipientsSchema }),
  ]),
})
export type AlertRule = z.infer<typeof alertRule> & { id: string }

/** The `version` of the `AlertConfig` that the change is based on. */
const versioned = z.object({ version: z.int().min(0) })

/** Without `id`, it adds a rule. */
export const alertRuleSave = versioned.extend({ id: idSchema.optional(), rule: alertRule })
export type AlertRuleSave = z.infer<typeof alertRuleSave>

export const alertRuleRemove = versioned.extend({ id: idSchema })
export type AlertRuleRemove = z.infer<typeof alertRuleRemove>

export const mailRelay = z.object({
  host: z
    .string()
    .trim()
    .max(253)
    .regex(/^[a-z\d:][a-z\d.:-]*$/i, 'must be a host name or an IP address'),
  port: z.int().min(1).max(65_535),
  security: z.enum(['starttls', 'tls', 'none']),
  /** PEM certificates to trust in addition to the default CAs. */
  ca: pushCaSchema.nullable(),
  from: mailAddressSchema,
  user: lineSchema(200).min(1).nullable(),
})
export type MailRelay = z.infer<typeof mailRelay>

export const mailRelaySet = versioned.extend({
  /** Null removes the relay. */
  relay: mailRelay.nullable(),
  /** Absent: the stored password stays, provided that only `from` changes. */
  password: z.string().min(1).max(500).optional(),
})
export type MailRelaySet = z.infer<typeof mailRelaySet>

export interface AlertRuleView extends Omit<AlertRule, 'target'>, Owned {
  target:
    | { kind: 'mail'; to: string[] }
    /** `channel` is null if the caller is not a member. */
    | { kind: 'channel'; channel: { id: string; name: string } | null }
}

/** It rings the owners and operators for the level `alert`, and posts warnings to them. `alerts.test` takes its `id`. */
export const defaultDelivery = { id: 'ar_default0000000000000', ackWithinMs: 15 * 60_000 } as const

export const defaultDeliverySet = z.object({ isOn: z.boolean() })
export type DefaultDeliverySet = z.infer<typeof defaultDeliverySet>

export interface DefaultDeliveryView {
  /** `waiting`: a node of the cluster has not been updated. */
  state: 'on' | 'off' | 'waiting'
  /** The levels that it sends now. It leaves a level to any rule that rings for it. */
  levels: Alert['level'][]
  /** The display names of the owners and operators. */
  recipients: string[]
}

export interface AlertConfig {
  version: number
  defaultDelivery: DefaultDeliveryView
  rules: AlertRuleView[]
  relay: MailRelay | null
  /** Channels in which the caller may post. */
  channels: { id: string; name: string }[]
}

/** The code of the alert that is open while a rule cannot deliver. */
export const deliveryAlertCode = (ruleId: string): `alert-delivery:${string}` => `alert-delivery:${ruleId}`

export interface AlertsApi {
  list(caller: Caller): Promise<AlertList>
  /** The newest first. */
  resolved(caller: Caller): ResolvedAlert[]
  mute(value: AlertMute, caller: Caller): Promise<void>
  config(caller: Caller): AlertConfig
  saveRule(value: AlertRuleSave, caller: Caller): Promise<AlertConfig>
  removeRule(value: AlertRuleRemove, caller: Caller): Promise<AlertConfig>
  setRelay(value: MailRelaySet, caller: Caller): Promise<AlertConfig>
  setDefault(value: DefaultDeliverySet, caller: Caller): Promise<AlertConfig>
  /** Sends a test notification from the node that receives the call. */
  test(value: { id: string }, caller: Caller): Promise<void>
}
