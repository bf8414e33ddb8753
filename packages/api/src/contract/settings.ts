/** Settings of the facility and of one node: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { discoverySettingsSchema } from './discovery.ts'
import { factorRules } from './factors.ts'
import { limits } from './limits.ts'
import { displayNameSchema, retentionDaysSchema } from './names.ts'

/** Endings of names, such as `exe`, separated by spaces. */
const fileEndings = z
  .string()
  .max(1000)
  .overwrite((text) => [...new Set(text.toLowerCase().match(/[^\s,;.*]+/g))].join(' '))

/** Origins of pages, such as `https://wall.kaldvik.internal`, separated by spaces; `null` is that of a page in a file. */
const pageOrigins = z
  .string()
  .max(1000)
  .overwrite((text) =>
    (text.match(/[^\s,;]+/g) ?? [])
      .map((each) => (URL.canParse(each) ? new URL(each).origin : each))
      .join(' '),
  )
  .refine((text) => text.split(' ').every((each) => ['', 'null'].includes(each) || URL.canParse(each)), {
    error: 'must be web origins, such as https://wall.kaldvik.internal',
  })

export const settingsUpdate = z.object({
  /** Refuses a stale writer. */
  version: z.int().min(0),
  facility: displayNameSchema.optional(),
  deviceApproval: z.enum(['auto', 'manual']).optional(),
  /** Whether messaging demands an approved device. */
  deviceRequired: z.boolean().optional(),
  sessionDays: z.int().min(1).max(365).optional(),
  /** Days after which a session that nobody uses ends; one that is bound to a device does not. */
  sessionIdleDays: z.int().min(1).max(365).optional(),
  /** The lease: how long after its last contact with the core an edge node lets users sign in; 0: never. */
  offlineSignInHours: z.int().min(0).max(720).optional(),
  lockoutAttempts: z.int().min(3).max(100).optional(),
  passwordMinLength: z.int().min(8).max(128).optional(),
  defaultRetentionDays: retentionDaysSchema.optional(),
  /** Whether all direct conversations follow `defaultRetentionDays`. Otherwise each keeps the period from its creation. */
  directRetention: z.boolean().optional(),
  /** Whether members may create channels, and managers archive theirs. */
  memberChannels: z.boolean().optional(),
  factorRules: factorRules.optional(),
  /** Whether owners and security officers need a second factor for privileged actions. */
  staffFactor: z.boolean().optional(),
  /** Time to add a factor, from when it is asked of somebody. */
  factorGraceDays: z.int().min(0).max(365).optional(),
  /** Whether browsers may store recent messages, drafts and unsent messages beyond the life of a tab. */
  browserStorage: z.boolean().optional(),
  /** Whether notifications on pagers contain the message's text. */
  pagerText: z.boolean().optional(),
  /** Whether an alarm keeps its buttons on pagers while `pagerText` is off. */
  pagerAckWithoutText: z.boolean().optional(),
  /** How many times the budget of a person an account of a service has. */
  serviceBudget: z.int().min(1).max(1000).optional(),
  /** Pages of other servers that may come in with a token. */
  allowedOrigins: pageOrigins.optional(),
  /** 0: nobody sends files. */
  largestFileMb: z
    .int()
    .min(0)
    .max(limits.fileBytes / 1024 ** 2)
    .optional(),
  /** What the files of one person, one channel and the facility may take together; 0: no limit. */
  personFilesGb: z.int().min(0).max(1_000_000).optional(),
  channelFilesGb: z.int().min(0).max(1_000_000).optional(),
  facilityFilesGb: z.int().min(0).max(1_000_000).optional(),
  /** Files whose names end so are refused. */
  refusedFileTypes: fileEndings.optional(),
  /** What becomes of files that the malware scanner cannot check, such as larger ones than it takes. */
  uncheckedFiles: z.enum(['send', 'hold']).optional(),
  /** The longest time for which any channel keeps files; null: as long as their messages. */
  fileRetentionDays: retentionDaysSchema.optional(),
})
export type SettingsUpdate = z.infer<typeof settingsUpdate>
export type FacilitySettings = Required<SettingsUpdate>

/** The retention period in days that direct conversations would follow; null: forever; default: `defaultRetentionDays`. */
export const retentionPreviewQuery = z.object({ days: retentionDaysSchema.optional() }).prefault({})
export type RetentionPreviewQuery = z.infer<typeof retentionPreviewQuery>

/** The messages in direct conversations that are older than the period, and the number of conversations that have any. */
export interface RetentionPreview {
  messages: number
  conversations: number
}

export const nodeSettingsSchema = z.object({ discovery: discoverySettingsSchema })
export type NodeSettings = z.infer<typeof nodeSettingsSchema>

export interface NodeSettingsView extends NodeSettings {
  interfaces: { name: string; addresses: string[]; announced: boolean; reason: string }[]
}

export interface SettingsApi {
  get(): FacilitySettings
  update(value: SettingsUpdate, caller: Caller): Promise<FacilitySettings>
  previewDirectRetention(query: RetentionPreviewQuery): Promise<RetentionPreview>
  node(): NodeSettingsView
  updateNode(value: NodeSettings, caller: Caller): Promise<NodeSettingsView>
}
