/** The security report, and the recovery keys of encrypted disks. */
import * as z from 'zod'
import type { ForwardingFailure } from './audit-forwarding.ts'
import { type Caller, reference } from './calls.ts'
import type { Role } from './policy-rule.ts'
import type { HasTexts } from './text-fields.ts'
import { optionalTexts } from './texts-schema.ts'

export const securityLimits = {
  ports: 32,
  destinationsPerNode: 200,
  addressChars: 300,
  names: 100,
  issuerChars: 500,
  errorChars: 1000,
  keys: 1000,
} as const

const time = z.number().min(0).max(8e15)

const listeningPort = z.object({
  /** `acme` listens only during an HTTP-01 validation. */
  service: z.enum(['https', 'peer', 'raft', 'mdns', 'beacon', 'syslog', 'snmp', 'smtp', 'mqtt', 'acme']),
  port: z.int().min(1).max(65_535),
  protocol: z.enum(['tcp', 'udp']),
})
export type ListeningPort = z.infer<typeof listeningPort>

const nodeDestination = z.object({
  purpose: z.enum(['core', 'member', 'static-peer', 'dns', 'time']),
  address: z.string().max(securityLimits.addressChars),
})
export type NodeDestination = z.infer<typeof nodeDestination>

/** A server to which any core node may connect. */
export interface FacilityDestination {
  purpose:
    | 'directory'
    | 'identity-provider'
    | 'mail-relay'
    | 'log-server'
    | 'backup-target'
    | 'webhook'
    | 'acme'
  /** Without credentials. The address of a webhook also lacks its path and query. */
  address: string
  /** The program, for a webhook. */
  name?: string
  /** Backups count as encrypted with any transport. */
  isEncrypted: boolean
}

/** A node's statement about itself. */
export const nodeSecuritySchema = z.object({
  version: z.string().max(64),
  isAppliance: z.boolean(),
  /** `dm-crypt`: encrypted by the host system. `recovery-key`: the next boot waits for a person. */
  encryption: z.enum(['tpm', 'stick', 'recovery-key', 'dm-crypt', 'none', 'unknown']),
  /** Null: unknown. */
  hasTpm: z.boolean().nullable(),
  /** Null: the disk has no recovery key. */
  diskKey: z.enum(['saved', 'unsaved']).nullable(),
  secureBoot: z.enum(['on', 'off', 'bios', 'unknown']),
  /** Null except on an appliance that has passed its health check. */
  bootLoader: z.enum(['current', 'outdated', 'pending', 'failed']).nullable(),
  /** Of the certificate from the facility's CA. Null at a relay, which does not terminate TLS. */
  certificateExpiresAt: time.nullable(),
  /** The certificate from the site's own CA that the node serves; null: none. */
  siteCertificate: z
    .object({
      names: z.array(z.string().max(253)).max(securityLimits.names),
      issuer: z.string().max(securityLimits.issuerChars),
      expiresAt: time,
      state: z.enum(['valid', 'expiring', 'expired']),
    })
    .nullable(),
  /** The reason why the node refuses its site certificate files. */
  certificateFileError: z.string().max(securityLimits.errorChars).nullable(),
  texts: optionalTexts,
  ports: z.array(listeningPort).max(securityLimits.ports),
  destinations: z.array(nodeDestination).max(securityLimits.destinationsPerNode),
})
export type NodeSecurity = z.infer<typeof nodeSecuritySchema>

export type FacilityCheck = 'ca' | 'second-factors' | 'audit-forwarding' | 'outgoing'
export type NodeCheck =
  | 'report'
  | 'encryption'
  | 'disk-key'
  | 'secure-boot'
  | 'boot-loader'
  | 'certificate'
  | 'site-certificate'
  | 'ports'
  | 'outgoing'
  | 'version'

export interface SecurityFinding<Check = FacilityCheck | NodeCheck> extends HasTexts {
  check: Check
  /** `info`: an inventory that Holdfast does not judge. */
  level: 'ok' | 'info' | 'warning' | 'unknown'
  summary: string
  remedy: string | null
}

export interface SecurityNode {
  id: string
  name: string
  kind: 'single' | 'member' | 'edge' | 'gateway' | 'relay'
  /** The last known version, if the node did not report. */
  version: string
  state: 'reported' | 'unreachable'
  facts: NodeSecurity | null
  findings: SecurityFinding<NodeCheck>[]
}

export interface FacilitySecurity {
  ca: { fingerprint: string; expiresAt: number }
  /** Active people with a role other than member. */
  staff: { name: string; role: Role; hasFactor: boolean; isRequired: boolean; usesSingleSignOn: boolean }[]
  /** Null: forwarding is off. */
  auditForwarding: {
    address: string
    deliveredAt: number | null
    failure: ForwardingFailure | null
    /** During a restore drill. */
    isPaused: boolean
  } | null
  destinations: FacilityDestination[]
}

export interface SecurityReport {
  facility: string
  createdAt: number
  facts: FacilitySecurity
  findings: SecurityFinding<FacilityCheck>[]
  nodes: SecurityNode[]
}

/** Unlike in `nodeTarget`, an absent node means all nodes. */
export const diskKeysInput = z.object({ node: reference.optional() })

/** The key's SHA-256, so that a confirmation cannot apply to a later key. */
export const diskKeyId = z.string().regex(/^[0-9a-f]{64}$/)
export const diskKeysSaved = z.object({
  keys: z
    .array(z.object({ nodeId: reference, keyId: diskKeyId }))
    .min(1)
    .max(securityLimits.keys),
})

export interface DiskKey {
  /** The node's name. */
  node: string
  nodeId: string
  recoveryKey: string
  keyId: string
}

export interface DiskKeys {
  keys: DiskKey[]
  /** Names of the nodes that did not answer, and may have a key. */
  unreachable: string[]
}

export interface SecurityApi {
  report(): Promise<SecurityReport>
  diskKeys(input: z.infer<typeof diskKeysInput>, caller: Caller): Promise<DiskKeys>
  /** Clears the alert `disk-key-unsaved`. */
  markDiskKeysSaved(input: z.infer<typeof diskKeysSaved>, caller: Caller): Promise<void>
}
