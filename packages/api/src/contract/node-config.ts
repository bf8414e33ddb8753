/** One node's settings (docs/reference/settings.md), its inputs and its metrics token. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { type NodeTarget, nodeTarget } from './nodes.ts'

export type SettingValue = string | number | string[] | null
export type SettingSource = 'default' | 'file' | 'variable' | 'flag'

export interface NodeSetting {
  key: string
  /** With Markdown code spans. */
  description: string
  /** The effective value. */
  value: SettingValue
  /** The value for the next start. */
  configured: SettingValue
  default: SettingValue
  /** Source of `configured`. */
  source: SettingSource
  locked: boolean
  /** Why the API cannot change the setting, and where it is set instead. */
  lockReason: string | null
  /** A saved change takes effect at the next restart. */
  restartPending: boolean
  appliesImmediately: boolean
  /** The allowed values of an enumeration. */
  choices: string[] | null
}

export interface NodeConfigView {
  node: string
  settings: NodeSetting[]
  /** Why holdfast.json is unusable. No setting can be changed until it is corrected. */
  fileError: string | null
  /** When the generated metrics token was created; null: there is none. */
  metricsTokenCreatedAt: number | null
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

export type DropReason =
  | 'unknown-sender'
  | 'unauthenticated'
  | 'too-many-connections'
  | 'refused-envelope'
  | 'malformed'
  | 'too-large'
  | 'empty'
  | 'severity'
  | 'repeat'
  | 'rate-limit'
  | 'not-stored'
  | 'truncated'
  | 'attachment'

export interface RefusedSender {
  address: string
  reason: DropReason
  count: number
  lastAt: number
}

/** Traffic since the node started. It has no content, because staff may not be members of the channels. */
export interface InputActivity {
  lastReceived: { at: number; address: string; program: string } | null
  /** The most recent first. */
  refused: RefusedSender[]
}

export interface InputView extends InputActivity {
  key: InputKey
  /** 0: off. */
  port: number
  configuredPort: number
  state: 'off' | 'listening' | 'failed'
  /** Why the port could not be opened. */
  error: string | null
  lockReason: string | null
}

export type Platform = 'appliance' | 'package' | 'container' | 'program'

export interface InputsView {
  node: string
  platform: Platform
  /** The node's addresses that devices can send to. */
  addresses: string[]
  /** Null on a gateway or an edge node before 0.3.0, which have no inputs. */
  inputs: InputView[] | null
}

export interface NodeConfigApi {
  get(target: NodeTarget): Promise<NodeConfigView>
  set(change: NodeTarget & SettingChange, caller: Caller): Promise<NodeSetting>
  inputs(target: NodeTarget): Promise<InputsView>
  /** Replaces the generated token. Only its hash is stored. */
  createMetricsToken(target: NodeTarget, caller: Caller): Promise<{ token: string }>
  revokeMetricsToken(target: NodeTarget, caller: Caller): Promise<void>
}
