/** Declares every key of the table `setting` in cluster.db. Keys and released fields are stored data, and never change. */

import { alarmTemplate, escalationRepeat } from '@holdfast/api/contract/alarm-policy'
import { forwardingFailure, logServer } from '@holdfast/api/contract/audit-forwarding'
import { backupTargetSchema } from '@holdfast/api/contract/backup-target'
import { backupTestFailedInput } from '@holdfast/api/contract/backup-test'
import { backupCopy, backupMade, backupSettingsInput } from '@holdfast/api/contract/backups'
import { certificateView } from '@holdfast/api/contract/certificate'
import { ldapConfig } from '@holdfast/api/contract/ldap'
import { oidcConfig } from '@holdfast/api/contract/oidc'
import { settingsUpdate } from '@holdfast/api/contract/settings'
import { sharedAddressSchema } from '@holdfast/api/contract/shared-address'
import { drawingSchema, topologySetPicture } from '@holdfast/api/contract/topology'
import * as z from 'zod'
import { alertConfigSchema, deferredMailSchema, notifiedSchema } from '../alert-settings.ts'
import { dutyRecordSchema } from '../duty/record.ts'
import { dutyRoleSchema } from '../duty/roles.ts'
import { ldapSyncSchema, neverSynced } from '../identities/ldap-sync-state.ts'
import { rolloutSchema } from '../rollout.ts'
import { rotationSchema } from '../rotation.ts'
import { noSiteCertificate, siteCertificateSchema } from '../site-certificate.ts'
import { siteBundleSchema, siteRecordSchema } from '../site-update.ts'

/**
 * The edge nodes that receive a setting: none, all, or those that serve the channel in its key.
 * Each edge node writes its own `local` settings. The core computes `derived` ones for each edge node, and does not store them.
 */
type Edges = 'none' | 'all' | 'channel' | 'local' | 'derived'

interface Declaration<Value = unknown> {
  schema: z.ZodType<Value>
  /** The value while none is stored. */
  default: Value
  edges: Edges
}

function setting<T>(schema: z.ZodType<T>, value: NoInfer<T>, edges: Edges = 'none'): Declaration<T> {
  return { schema, default: value, edges }
}
const optional = <T>(schema: z.ZodType<T>, edges?: Edges) => setting(schema.nullable(), null, edges)
const map = <T>(schema: z.ZodType<T>) => setting(z.record(z.string(), schema), {})

const text = z.string()
const ids = z.array(text)
const memberships = z.array(z.object({ channelId: text, personId: text }))
/** An encrypted secret. */
const sealed = text
/** Milliseconds since 1970. */
const time = z.number()
const count = z.int().min(0).max(0xffff_ffff)

const caChange = z.object({
  /** The new CA. All 3 certificates are PEM. */
  certificate: text,
  /** The new CA, cross-signed by the previous one. */
  bridge: text,
  former: text,
  formerDomain: text.nullable(),
  /** Clients that trust only the previous CA are served until this time. */
  endsAt: time,
})

const escalationStep = z.object({
  /** The delay after the previous step; 0 for step 1, which is due at the deadline. */
  afterMs: z.number(),
  people: ids,
  channels: ids,
  /** The channels that get the escalation: `channels`, and each person's direct conversation with the sender. */
  targets: ids,
  /** Duty roles. Their channels are in `channels`. */
  roles: ids.optional(),
})

export const maxOfflineUsers = 20_000
export const offlineReport = z.object({
  leaseHours: count,
  /** User number, whether a password is cached (0 or 1), approved devices, whether a second factor is overdue (0 or 1). */
  users: z.array(z.tuple([count, count, count, count])).max(maxOfflineUsers),
})

export const settingsByKey = {
  facility: setting(text, '', 'all'),
  /** In ASCII. A facility may have none. */
  domain: optional(text, 'all'),
  /** `facilitySettings` adds the default of each missing field. */
  policy: setting(settingsUpdate.omit({ version: true, facility: true }), {}, 'all'),
  ca: optional(caChange, 'all'),
  /** The site certificates that core nodes have loaded from files, by node ID. */
  'certificate.files': map(certificateView),
  /** The IDs of the CAs that an owner has accepted for site certificates from files or ACME. */
  'certificate.anchors': setting(ids, [], 'all'),
  /** The channels that new users join. */
  defaultChannels: setting(ids, []),
  /** The numbers of the erased users whose names have been removed. */
  'scrubbed-copies': setting(z.array(z.int()), []),
  /** The existing users that an export's users were matched with, by the ID that the import would have assigned. */
  'import.matches': map(text),
  /** The IDs of the programs that may not read because of their owner. `OwnershipGuard` keeps it current. */
  'programs.paused': setting(ids, [], 'all'),
  /** The IDs of the resources that their owner did not recognise in a password change. They need a new owner. */
  disowned: setting(ids, []),
  topology: setting(drawingSchema, { places: {}, networks: {} }),
  topologyPicture: setting(topologySetPicture.shape.picture, null),

  /** By node ID: the node's last reported time, and the time that it knows to have passed. */
  time: optional(z.record(text, z.object({ now: time, certain: time }))),
  /** The last time that an operator confirmed. A node whose clock agrees with it trusts that clock. */
  'time.confirmed': setting(z.object({ at: time }), { at: 0 }),
  'cluster.shared-address': optional(sharedAddressSchema),
  interconnect: optional(rotationSchema),
  rollout: optional(rolloutSchema),
  /** The update bundle that the core stores for edge nodes and relays. */
  'site-bundle': optional(siteBundleSchema),

  /** When `staffFactor` was last turned on. Absent if the facility began with it. */
  'factors.staffSince': optional(z.number()),
  'factors.key': optional(sealed),
  'ldap.config': optional(z.object({ config: ldapConfig, sealedPassword: sealed })),
  'ldap.sync': setting(ldapSyncSchema, neverSynced),
  /** A public client has no secret. */
  oidc: setting(z.object({ config: oidcConfig.nullable(), sealedSecret: sealed.nullable() }), {
    config: null,
    sealedSecret: null,
  }),

  /** The ID of the program "Holdfast alarms"; null until the first escalation step, time to clear, silence or duty role is saved. */
  'alarms.sender': optional(text, 'all'),
  /** The IDs of the duty roles. */
  'duty.roles': setting(ids, [], 'all'),
  'alerts.config': setting(alertConfigSchema, { rules: [], relay: null, senderId: null }),
  /** Staff have switched the default delivery of alerts off. */
  'alerts.defaultOff': setting(z.boolean(), false),
  /** The recipients of the default delivery: by person ID, the ID of their conversation with "Holdfast alerts". */
  'alerts.recipients': map(text),
  /** The end of each mute, by `alertKey`. */
  'alerts.mutes': map(time),
  /** An edge node's name, mutes and ringing rules. */
  'alerts.site': optional(
    alertConfigSchema
      .pick({ rules: true })
      .extend({ node: text, senderId: text, mutes: z.record(text, time) }),
    'derived',
  ),

  /** Nodes whose history differs: the size of the first checkpoint that each could not confirm, and its own root in Base64. */
  'audit.disputes': setting(z.array(z.object({ node: text, size: z.int(), root: text, at: time })), []),
  /** `eventSeq` is the audit event that records this configuration. */
  'audit.forwarding': setting(z.object({ server: logServer.nullable(), eventSeq: z.int() }), {
    server: null,
    eventSeq: 0,
  }),
  'audit.forwarding.progress': setting(
    z.object({ position: z.int(), deliveredAt: time.nullable(), failure: forwardingFailure.nullable() }),
    { position: 0, deliveredAt: null, failure: null },
  ),

  backup: setting(
    backupSettingsInput
      .omit({ version: true })
      .extend({ recipient: text.nullish(), scheduledAt: time.optional() }),
    {},
  ),
  /** The secret that signs the backups for a recovery key. */
  'backup-signing': optional(z.object({ recipient: text, signingKey: text })),
  /** The newest backup, by node ID. */
  'backup-made': map(backupMade),
  /** Verified backups, by the file's SHA-256. */
  'backup-proofs': map(z.object({ at: time, file: text, index: z.int() })),
  /** The backups whose last completed test failed, the latest result first. `isSuperseded`: a newer backup has passed since. */
  'backup-failures': setting(
    z.array(backupTestFailedInput.extend({ at: time, isSuperseded: z.boolean() })),
    [],
  ),
  /** The file that each node is testing, by node ID. No node prunes it meanwhile. */
  'backup-tests': map(text),
  'backup-outside': optional(backupCopy),
  /** `sealed` is the password. */
  'backup-target': setting(
    z.object({ target: backupTargetSchema.nullable(), sealed: sealed.nullable(), setAt: time }),
    { target: null, sealed: null, setAt: 0 },
  ),
  'backup-ssh-key': optional(z.object({ publicKey: text, sealed })),
  /** The result of `channel.reviewMemberships`. */
  'membership-review': optional(z.object({ at: time, closed: memberships, leftovers: memberships })),
  /** Present while the facility is a restore drill. */
  'restore-drill': optional(z.object({ since: time })),

  /** The version of the core node that sent all the replica's records. */
  followed: optional(text, 'local'),
  /** This edge node's version when it last received all records. */
  copiedFor: optional(text, 'local'),
  /** The reason why the core rejects this edge node. */
  refused: optional(text, 'local'),
  /** The keys of the entries to fetch again, as JSON. */
  stale: optional(text, 'local'),
  /** The row's `updatedAt` is the start of the lease for offline sign-in. */
  'lease-renewed': setting(z.null(), null, 'local'),
}

/** Settings whose key is a prefix followed by a record's ID. */
export const settingsByPrefix = {
  /** By channel. `senderId` is the program that posts the steps. An edge node may lack some target channels. */
  'alarms.policy.': setting(
    z.object({
      senderId: text.nullable(),
      steps: z.array(escalationStep),
      /**
       * For each person or channel in a step, by ID: the access of the author who added it. `from`: the author's first readable sequence.
       * `byRole`: the ID of an author who was not a manager of the channel.
       * `by`: the ID of any author. Absent if unknown. A target may also lack the whole entry.
       */
      authors: z
        .record(z.string(), z.object({ from: z.number(), byRole: text.optional(), by: text.optional() }))
        .optional(),
      templates: z.array(alarmTemplate),
      /** Duty roles, which may have been removed since. */
      ringFirst: ids.optional(),
      repeat: escalationRepeat.nullish(),
      /** The time to clear a taken alarm. It does not apply to those that were taken before `since`. */
      clearing: z.object({ withinMs: z.number(), since: time }).nullish(),
      /** Only managers may shelve. */
      forbidsShelving: z.literal(true).optional(),
    }),
    { senderId: null, steps: [], templates: [] },
    'channel',
  ),
  /** By channel: its active and recently ended maintenance silences. */
  'alarms.silences.': setting(
    z.array(
      z.object({
        id: text,
        source: text.nullable(),
        key: text.nullable(),
        reason: text,
        by: text,
        at: time,
        until: time,
        shelved: z.literal(true).optional(),
        /** It covers the fault up to this index in `priorities`. */
        priority: z.int().optional(),
        /** The same for the sender's own severity. */
        severity: z.int().optional(),
        /** Absent: the key may begin with a syslog host and tag, which the keys of reports do not. */
        hasPlainKey: z.literal(true).optional(),
        /** Its author is no manager, so it does not cover a roll call. */
        isByMember: z.literal(true).optional(),
        /** The ID of the alert program, if the silence names no source and its author may not mute alerts. */
        exceptSource: text.optional(),
        /** It covers only these members of a monitor's group. */
        members: z.array(text).optional(),
      }),
    ),
    [],
    'channel',
  ),
  /** By channel: the numbers of the managers who appointed themselves by their staff role. */
  'channel.selfAppointed.': setting(z.array(z.int()), [], 'channel'),
  /** By resource: the ID of its owner. */
  'owner.': optional(text),
  /** By duty role. */
  'duty.role.': optional(dutyRoleSchema, 'all'),
  /** By duty role: its last recorded holders. It outlasts a removed role until they have been told. */
  'duty.holders.': optional(dutyRecordSchema, 'all'),
  /** By delivery rule, then by `alertKey`. */
  'alerts.notified.': map(notifiedSchema),
  /** By delivery rule, then by mail ID. */
  'alerts.deferred.': map(deferredMailSchema),
  /** By scope: `core`, or an edge node. */
  'certificate:': setting(siteCertificateSchema, noSiteCertificate),
  /** By edge node: the users who can sign in there during an outage. */
  'offline-users:': optional(offlineReport),
  /** By edge node or relay: its installation type and its latest update from the core. */
  'site-update:': setting(siteRecordSchema, { machine: null, update: null }),
}

type Prefix = keyof typeof settingsByPrefix
type Table = typeof settingsByKey & { [P in Prefix as `${P}${string}`]: (typeof settingsByPrefix)[P] }

export type SettingKey = keyof Table
export type SettingValue<Key extends SettingKey> = Table[Key]['default']
/** The value of a setting that is set. */
export type Setting<Key extends SettingKey> = NonNullable<SettingValue<Key>>

const byKey = new Map<string, Declaration>(Object.entries(settingsByKey))
const prefixes = Object.keys(settingsByPrefix) as Prefix[]
const prefixOf = (key: string) => prefixes.find((prefix) => key.startsWith(prefix))

/** Undefined for a key of a newer version. */
export function declarationOf(key: string): Declaration | undefined {
  return byKey.get(key) ?? settingsByPrefix[prefixOf(key) as Prefix]
}

/** The ID of the channel that decides which edge nodes receive a setting; null if it has another scope. */
export const channelOfSetting = (key: string): string | null =>
  declarationOf(key)?.edges === 'channel' ? key.slice(prefixOf(key)?.length) : null
