/** Scoped grants: the owner sets the limits, and the script chooses the input of each call within them. */
import * as z from 'zod'
import { reference } from './calls.ts'
import { limits } from './limits.ts'
import { idSchema, retentionDaysSchema, roleSchema } from './names.ts'
import { personAdd } from './people.ts'
import { settingsUpdate } from './settings.ts'

/** The roles that a staff grant can name. An owner could create further grants, so no staff grant covers one. */
export const staffRoles = ['security', 'operator', 'helpdesk', 'installer', 'auditor'] as const
export type StaffRole = (typeof staffRoles)[number]

const settingValues = settingsUpdate.omit({ version: true }).strict()
export const settingKeys = settingValues.keyof().options
export type SettingKey = (typeof settingKeys)[number]

/** Channels that one retention grant can name. */
const scopeChannels = 100

export const grantScope = z.discriminatedUnion('action', [
  z.object({
    action: z.literal('scope.settings'),
    input: z.strictObject({ keys: z.array(z.enum(settingKeys)).min(1).max(settingKeys.length) }),
  }),
  z.object({
    action: z.literal('scope.staff'),
    /** The role `member` is always included. */
    input: z.strictObject({ roles: z.array(z.enum(staffRoles)).min(1).max(staffRoles.length) }),
  }),
  z.object({
    action: z.literal('scope.retention'),
    input: z.strictObject({
      /** Null: every channel except direct ones. */
      channels: z.array(idSchema).min(1).max(scopeChannels).nullable(),
      /** The shortest retention that the script may set, for messages and for files. */
      minDays: z.int().min(1).max(limits.retentionDaysMax),
    }),
  }),
])
export type GrantScope = z.output<typeof grantScope>

/** The call that a script requests. It has no session to look up ids or the settings' version, so the node does that. */
export const grantRequest = z.discriminatedUnion('action', [
  z.object({ action: z.literal('settings.update'), input: settingValues }),
  z.object({ action: z.literal('people.add'), input: personAdd }),
  z.object({
    action: z.literal('people.setRole'),
    input: z.strictObject({ person: reference, role: roleSchema }),
  }),
  z.object({
    action: z.literal('channels.update'),
    input: z.strictObject({
      channel: reference,
      retentionDays: retentionDaysSchema.optional(),
      fileRetentionDays: retentionDaysSchema.optional(),
    }),
  }),
])
export type GrantRequest = z.output<typeof grantRequest>
export type GrantRequestInput = z.input<typeof grantRequest>

/** The calls that each scope accepts. */
export const scopeActions: Record<GrantScope['action'], readonly GrantRequest['action'][]> = {
  'scope.settings': ['settings.update'],
  'scope.staff': ['people.add', 'people.setRole'],
  'scope.retention': ['channels.update'],
}

/** The commands that take the code of each scope. */
export const scopeCommands: Record<GrantScope['action'], readonly string[]> = {
  'scope.settings': ['holdfast settings set SETTING VALUE --grant-file FILE'],
  'scope.staff': [
    'holdfast person add NAME --role ROLE --grant-file FILE',
    'holdfast person set-role NAME ROLE --grant-file FILE',
  ],
  'scope.retention': ['holdfast channel set CHANNEL --retention-days DAYS --grant-file FILE'],
}

export const isScopeAction = (action: string): action is GrantScope['action'] =>
  Object.hasOwn(scopeActions, action)

export const isScope = (grant: { action: string }): grant is GrantScope => isScopeAction(grant.action)
