/** The backup target: a server or another node that receives a copy of each backup. */

import * as z from 'zod'
import { type Caller, reference } from './calls.ts'
import type { NodeText } from './node-text.ts'
import type { Owned } from './ownership.ts'
import type { HasTexts } from './text-fields.ts'

export const defaultTargetPorts = { smb: 445, sftp: 22 } as const

const host = z
  .string()
  .trim()
  .max(253)
  .regex(/^[A-Za-z0-9:][A-Za-z0-9._:-]*$/, 'must be a host name or an IP address')
const port = z.int().min(1).max(65_535)
// smbclient reads `%` as the start of a password.
const user = z
  .string()
  .trim()
  .max(128)
  .regex(/^[\p{L}\p{N}_][\p{L}\p{N} ._@$\\-]*$/u, 'must be a user name such as backup or DOMAIN\\backup')
/** smbclient reads at most 127 bytes. */
const password = z
  .string()
  .regex(/^\P{Cc}+$/u, 'must not be empty or contain control characters')
  .refine((text) => new TextEncoder().encode(text).length <= 127, 'must have at most 127 bytes')
/** Empty: the root of the share, or the SFTP user's home folder. */
const folder = z
  .string()
  .trim()
  .max(255)
  .regex(/^[^\p{Cc}";*?<>|\\]*$/u, 'must be a path such as backups/holdfast, without " ; * ? < > | or \\')

const smb = z.object({
  kind: z.literal('smb'),
  host,
  port: port.default(defaultTargetPorts.smb),
  share: z
    .string()
    .trim()
    .max(80)
    .regex(/^[^\p{Cc}";*?<>|\\/]+$/u, 'must be a share name, without a path'),
  folder: folder.default(''),
  user,
  /** Absent: the stored one, if the server and user are unchanged. */
  password: password.optional(),
})
const sftp = z.object({
  kind: z.literal('sftp'),
  host,
  port: port.default(defaultTargetPorts.sftp),
  folder: folder.default(''),
  user,
  /** `key`: the facility's SSH key, from `backupTarget.sshKey`. */
  auth: z.enum(['password', 'key']).default('password'),
  password: password.optional(),
  /** Absent: the key that is pinned for this server, or else the one that it presents. */
  hostKey: z
    .string()
    .trim()
    .regex(/^SHA256:[A-Za-z0-9+/]{43}$/, 'must be a fingerprint that starts with SHA256:')
    .optional(),
})
const node = z.object({ kind: z.literal('node'), node: reference })

export const backupTargetSchema = z.discriminatedUnion('kind', [smb, sftp, node])
export type BackupTargetInput = z.output<typeof backupTargetSchema>
export type SmbTarget = Omit<z.output<typeof smb>, 'password'>
export type SftpTarget = Omit<z.output<typeof sftp>, 'password'>
/** A target without its password. */
export type BackupTarget = SmbTarget | SftpTarget | z.output<typeof node>

export const backupTargetTestInput = z.object({ target: backupTargetSchema })
export const backupTargetSetInput = z.object({
  /** Refuses a stale writer. */
  version: z.int().min(0),
  /** Null removes the target; its copies stay. */
  target: backupTargetSchema.nullable(),
})
export type BackupTargetSetInput = z.output<typeof backupTargetSetInput>

export interface BackupTargetStatus extends HasTexts, Owned {
  target: BackupTarget | null
  version: number
  /** The other nodes of the facility, by name. */
  nodes: string[]
  /** The backup that this node is copying. */
  copying: string | null
  /** This node's last attempt, if it failed. */
  failure: { at: number; message: string; text?: NodeText | undefined; retryAt: number } | null
  /** Problems that did not prevent this node's last copy, such as failed pruning. */
  warnings: string[]
  /** Null: the facility has no SSH key yet. */
  sshPublicKey: string | null
}

export interface BackupTargetTest extends HasTexts {
  /** Null: a test file was written and renamed. */
  problem: string | null
  /** The file could not be read back or deleted. Copies work nevertheless. */
  warnings?: string[]
  /** Fingerprint of the host key that an SFTP server presented. */
  hostKey: string | null
}

export function targetLocation(target: BackupTarget): string {
  if (target.kind === 'node') return `node ${target.node}`
  const { kind, host, port } = target
  const server =
    (host.includes(':') ? `[${host}]` : host) + (port === defaultTargetPorts[kind] ? '' : `:${port}`)
  const base = kind === 'smb' ? target.share : target.folder.startsWith('/') ? '' : '~'
  return [`${kind}://${server}`, base, ...target.folder.split('/')].filter(Boolean).join('/')
}

export interface BackupTargetApi {
  status(): BackupTargetStatus
  test(target: BackupTargetInput, caller: Caller): Promise<BackupTargetTest>
  /** Tests the target, saves it and starts to copy the newest backup. A target that fails the test is not saved. */
  set(value: BackupTargetSetInput, caller: Caller): Promise<BackupTargetStatus>
  /** Retries a failed copy now. */
  retry(): BackupTargetStatus
  /** The facility's public SSH key, as a line for `authorized_keys`. The first call generates it. */
  sshKey(caller: Caller): Promise<{ publicKey: string }>
  /** Generates another SSH key. Copies fail until the server authorizes it. */
  replaceSshKey(caller: Caller): Promise<{ publicKey: string }>
}
