/** One node's settings (docs/reference/settings.md), its inputs and its metrics token. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { type NodeTarget, nodeTarget } from './nodes.ts'
import { optionalTexts } from './texts-schema.ts'

const settingValueSchema = z.union([z.string(), z.number(), z.array(z.string())]).nullable()
export type SettingValue = z.infer<typeof settingValueSchema>
const settingSourceSchema = z.enum(['default', 'file', 'variable', 'flag'])
export type SettingSource = z.infer<typeof settingSourceSchema>

export const nodeSettingSchema = z.object({
  key: z.string(),
  /** With Markdown code spans. */
  description: z.string(),
  /** The effective value. */
  value: settingValueSchema,
  /** The value for the next start. */
  configured: settingValueSchema,
  default: settingValueSchema,
  /** Source of `configured`. */
  source: settingSourceSchema,
  locked: z.boolean(),
  /** Why the API cannot change the setting, and where it is set instead. */
  lockReason: z.string().nullable(),
  texts: optionalTexts,
  /** A saved change takes effect at the next restart. */
  restartPending: z.boolean(),
  appliesImmediately: z.boolean(),
  /** The allowed values of an enumeration. */
  choices: z.array(z.string()).nullable(),
})
export type NodeSetting = z.infer<typeof nodeSettingSchema>

/** Time from the node's start in which new settings must be confirmed. It covers a sign-in at a new address. */
export const settingsTrialMs = 5 * 60_000

const settingsTrialSchema = z.object({
  keys: z.array(z.string().max(64)).max(64),
  /** Null: the trial begins at the next start. */
  remainingMs: z.number().nullable(),
})
export type SettingsTrialView = z.infer<typeof settingsTrialSchema>

export const nodeConfigViewSchema = z.object({
  node: z.string(),
  settings: z.array(nodeSettingSchema),
  /** Why holdfast.json is unusable. No setting can be changed until it is corrected. */
  fileError: z.string().nullable(),
  texts: optionalTexts,
  /** When the generated metrics token was created; null: there is none. */
  metricsTokenCreatedAt: z.number().nullable(),
  /** The changes that are reverted unless someone confirms them. */
  trial: settingsTrialSchema.nullish(),
})
export type NodeConfigView = z.infer<typeof nodeConfigViewSchema>

/** The origin at which a client that reaches a node at `url` finds it after its next restart. */
export function originAfterRestart(url: string, settings: readonly NodeSetting[]): string {
  const next = new URL(url)
  const pending = (name: string) => settings.find(({ key, restartPending }) => key === name && restartPending)
  const [port, host] = [pending('port'), settingText(pending('host')?.configured ?? '::')]
  // Another port belongs to a proxy or to socket activation, and stays.
  if (port?.value === Number(next.port || 443)) next.port = settingText(port.configured)
  if (host !== '::' && host !== '0.0.0.0') next.hostname = host.includes(':') ? `[${host}]` : host
  return next.origin
}

/** A value in the notation of flags and variables. */
export const settingText = (value: SettingValue): string =>
  Array.isArray(value) ? value.join(',') : String(value ?? '')

/** Holds the longest list: 32 host names. */
export const settingTextSchema = z.string().max(8192)

export const settingChange = z.object({
  key: z.string().regex(/^[\w-]{1,64}$/, 'must be the name of a setting, such as logLevel'),
  /** As `settingText` writes it; null resets the setting to its default. */
  value: settingTextSchema.nullable(),
  /** The configured value that the caller last saw. If it has changed since, the call fails with `conflict`. */
  expected: settingTextSchema.optional(),
})
export type SettingChange = z.infer<typeof settingChange>
export const nodeSettingChange = nodeTarget.extend(settingChange.shape)

/** The inputs, by the setting that holds the port. */
export const inputKinds = {
  syslogPort: { protocol: 'syslog', transports: ['UDP', 'TCP'], standardPort: 514, unprivilegedPort: 5514 },
  snmpPort: { protocol: 'snmp', transports: ['UDP'], standardPort: 162, unprivilegedPort: 1162 },
  smtpPort: { protocol: 'smtp', transports: ['TCP'], standardPort: 25, unprivilegedPort: 2525 },
  mqttPort: { protocol: 'mqtt', transports: ['TCP'], standardPort: 1883, unprivilegedPort: 1883 },
} as const
export type InputKey = keyof typeof inputKinds
export const inputKeys = Object.keys(inputKinds) as InputKey[]

const dropReasonSchema = z.enum([
  'unknown-sender',
  'unauthenticated',
  'too-many-connections',
  'refused-envelope',
  'malformed',
  'too-large',
  'empty',
  'severity',
  'repeat',
  'rate-limit',
  'not-stored',
  'truncated',
  'attachment',
])
export type DropReason = z.infer<typeof dropReasonSchema>

const refusedSenderSchema = z.object({
  address: z.string(),
  reason: dropReasonSchema,
  count: z.number(),
  lastAt: z.number(),
})
export type RefusedSender = z.infer<typeof refusedSenderSchema>

/** Traffic since the node started. It has no content, because staff may not be members of the channels. */
const inputActivitySchema = z.object({
  lastReceived: z.object({ at: z.number(), address: z.string(), program: z.string() }).nullable(),
  /** The most recent first. */
  refused: z.array(refusedSenderSchema),
})
export type InputActivity = z.infer<typeof inputActivitySchema>

const inputViewSchema = inputActivitySchema.extend({
  key: z.enum(inputKeys),
  /** 0: off. */
  port: z.number(),
  configuredPort: z.number(),
  state: z.enum(['off', 'listening', 'failed']),
  /** Why the port could not be opened. */
  error: z.string().nullable(),
  lockReason: z.string().nullable(),
  texts: optionalTexts,
})
export type InputView = z.infer<typeof inputViewSchema>

const platformSchema = z.enum(['appliance', 'package', 'container', 'program'])
export type Platform = z.infer<typeof platformSchema>

export const inputsViewSchema = z.object({
  node: z.string(),
  platform: platformSchema,
  /** The node's addresses that devices can send to. */
  addresses: z.array(z.string()),
  /** The cluster's shared address, which is also the first of `addresses`. */
  sharedAddress: z.string().max(64).optional(),
  /** The first name for which the node serves a site certificate. */
  siteName: z.string().max(253).optional(),
  /** Null on a gateway, which has no inputs. */
  inputs: z.array(inputViewSchema).nullable(),
})
export type InputsView = z.infer<typeof inputsViewSchema>

export interface NodeConfigApi {
  get(target: NodeTarget): Promise<NodeConfigView>
  set(change: NodeTarget & SettingChange, caller: Caller): Promise<NodeSetting>
  /** Keeps the settings on trial. */
  confirm(target: NodeTarget, caller: Caller): Promise<void>
  /** Restarts the node with the settings that it had before the trial. */
  revert(target: NodeTarget, caller: Caller): Promise<void>
  inputs(target: NodeTarget): Promise<InputsView>
  /** Replaces the generated token. Only its hash is stored. */
  createMetricsToken(target: NodeTarget, caller: Caller): Promise<{ token: string }>
  revokeMetricsToken(target: NodeTarget, caller: Caller): Promise<void>
}
