/** The machine that a node runs on: network cards, time servers and power. Only the appliance can change them. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { type NodeTarget, nodeTarget } from './nodes.ts'

/** A network change is reverted unless it is confirmed within this time. */
export const confirmWithinMs = 60_000

export const machineLimits = {
  cards: 32,
  addresses: 4,
  dnsServers: 3,
  routes: 16,
  timeServers: 8,
  backupCards: 3,
  searchDomains: 6,
} as const

// The patterns keep line breaks out of systemd's files. The node checks that the addresses are valid and fit together.
const ipAddress = z.string().regex(/^[\da-f:.]{2,45}$/i, 'must be an IP address, such as 10.0.0.1')
const withPrefix = (example: string) =>
  z.string().regex(/^[\da-f:.]{2,45}\/\d{1,3}$/i, `must include a prefix length, such as ${example}`)
const version = z.string().max(64)
const mac = z.string().regex(/^([\da-f]{2}:){5}[\da-f]{2}$/, 'must be a MAC address in lower case')

export const backupCardsSchema = z.array(mac).max(machineLimits.backupCards)
export const searchDomainsSchema = z
  .array(
    z
      .string()
      .max(253)
      .regex(/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/, 'must be a domain, such as plant.example'),
  )
  .max(machineLimits.searchDomains)

/** The DHCPv4 client identifier: the MAC address, or a DUID derived from the machine ID (RFC 4361). */
export const clientIdSchema = z.enum(['mac', 'duid'])
export type ClientId = z.infer<typeof clientIdSchema>

/** An optional field keeps its saved value if a change omits it, and is not reported while it has its default. */
export const cardSettingsSchema = z.strictObject({
  /** Identifies the card, because its name can change with a kernel update. */
  mac,
  mode: z.enum(['dhcp', 'static', 'off']),
  /** Static mode only. */
  addresses: z.array(withPrefix('10.0.0.5/24')).max(machineLimits.addresses),
  /** Static mode only. */
  gateway: ipAddress.nullable(),
  /** 802.1Q VLAN ID; null: untagged. */
  vlan: z.int('must be a number').min(1, 'must be 1 to 4094').max(4094, 'must be 1 to 4094').nullable(),
  /** With DHCP, these replace the servers of the lease. */
  dns: z.array(ipAddress).max(machineLimits.dnsServers),
  routes: z
    .array(z.strictObject({ destination: withPrefix('10.8.0.0/16'), gateway: ipAddress }))
    .max(machineLimits.routes),
  /** Makes this the primary card of an active-backup bond with these cards, which must be unlisted or have the mode `off`. */
  backups: backupCardsSchema.optional(),
  /** With DHCP, these replace the domains of the lease. */
  searchDomains: searchDomainsSchema.optional(),
  clientId: clientIdSchema.optional(),
})
export type CardSettings = z.infer<typeof cardSettingsSchema>

export function disabledCard(mac: string): CardSettings {
  return { mac, mode: 'off', addresses: [], gateway: null, vlan: null, dns: [], routes: [] }
}

/** Replaces the settings of 1 card, and disables its backup cards. */
export const withCard = (settings: readonly CardSettings[], changed: CardSettings): CardSettings[] =>
  settings.map((card) => {
    if (card.mac === changed.mac) return changed
    return changed.backups?.includes(card.mac) ? disabledCard(card.mac) : card
  })

/** The MAC address of the primary card of the bond that a card belongs to; undefined: it is in no bond. */
export const primaryOf = (settings: readonly CardSettings[], member: string): string | undefined =>
  settings.find(({ mac, backups = [] }) => backups.length > 0 && [mac, ...backups].includes(member))?.mac

/** A card that is not listed uses DHCP. */
export const networkSettingsSchema = z.array(cardSettingsSchema).max(machineLimits.cards)

export const timeServersSchema = z
  .array(z.string().regex(/^[\da-z:][\da-z:.-]{0,252}$/i, 'must be an IP address or a host name'))
  .max(machineLimits.timeServers)

export const powerActionSchema = z.enum(['reboot', 'shutdown'])
export type PowerAction = z.infer<typeof powerActionSchema>

export const networkChange = nodeTarget.extend({ version, cards: networkSettingsSchema })
export const networkDecision = nodeTarget.extend({ id: z.string().max(64) })
export const networkToken = z.object({ token: z.string().max(64) })
export const timeServersChange = nodeTarget.extend({ version, servers: timeServersSchema })
export const powerInput = nodeTarget.extend({ action: powerActionSchema })

export const machinePlatformSchema = z.enum(['appliance', 'debian', 'container', 'kubernetes', 'other'])
export type MachinePlatform = z.infer<typeof machinePlatformSchema>

const networkCardSchema = z.object({
  name: z.string(),
  mac: z.string(),
  hasLink: z.boolean(),
  /** In Mbit/s; null: unknown. */
  speed: z.number().nullable(),
  /** The addresses in use, with prefix length. A bond's addresses are listed at its primary card. */
  addresses: z.array(z.string()),
  /** The bond that the card has joined, and whether the card carries its traffic. */
  bond: z.object({ name: z.string(), isActive: z.boolean() }).optional(),
  /** A member of a bond that the machine no longer detects. Its name is its MAC address. */
  isMissing: z.boolean().optional(),
})
export type NetworkCard = z.infer<typeof networkCardSchema>

/** Values from the hardware or a set-up file need not be valid input. */
const reportedSettings = z.object({
  ...cardSettingsSchema.shape,
  mac: z.string(),
  addresses: z.array(z.string()),
  gateway: z.string().nullable(),
  dns: z.array(z.string()),
})

export const networkViewSchema = z.object({
  platform: machinePlatformSchema,
  /** While a change is pending, `settings` are the pending ones. They are null except on the appliance. */
  cards: z.array(networkCardSchema.extend({ settings: reportedSettings.nullable() })),
  /** Detects concurrent edits. */
  version: z.string(),
  /** One static address applies to every card, because the stored settings or the set-up file name no card. */
  hasSharedAddress: z.boolean(),
  /** Applies to cards without `clientId`. Only an appliance has it. */
  defaultClientId: clientIdSchema.optional(),
  /** The latest change since the machine booted. */
  change: z
    .object({
      id: z.string(),
      state: z.enum(['pending', 'confirmed', 'reverted', 'failed']),
      /** A pending change can be confirmed once it is in effect. */
      isApplied: z.boolean(),
      remainingMs: z.number(),
      problem: z.string().nullable(),
    })
    .nullable(),
})
export type NetworkView = z.infer<typeof networkViewSchema>

export const timeServersViewSchema = z.object({
  platform: machinePlatformSchema,
  /** The configured servers; empty except on the appliance. */
  servers: z.array(z.string()),
  /** Detects concurrent edits. */
  version: z.string(),
  /** The server that is being polled, which may come from DHCP; null: none or unknown. */
  current: z.string().nullable(),
  status: z.enum(['reached', 'not-reached', 'none']),
  /** The machine's clock. */
  clock: z.number(),
  /** The latest change since the node started; null: none. */
  change: z.object({ isPending: z.boolean(), problem: z.string().nullable() }).nullable(),
})
export type TimeServersView = z.infer<typeof timeServersViewSchema>

export interface MachineApi {
  network(target: NodeTarget): Promise<NetworkView>
  /** Returns before the change takes effect, because it may end the caller's connection. */
  changeNetwork(change: z.infer<typeof networkChange>, caller: Caller): Promise<{ id: string; token: string }>
  confirmNetwork(decision: z.infer<typeof networkDecision>, caller: Caller): Promise<void>
  /** Confirms with the token from `changeNetwork`, because the session cookie is not sent to a new address. */
  confirmNetworkByToken(input: z.infer<typeof networkToken>): Promise<{ node: string }>
  revertNetwork(decision: z.infer<typeof networkDecision>, caller: Caller): Promise<void>
  timeServers(target: NodeTarget): Promise<TimeServersView>
  /** On a slow machine, it returns while `change` is pending; `timeServers` then reports the result. */
  setTimeServers(change: z.infer<typeof timeServersChange>, caller: Caller): Promise<TimeServersView>
  platform(target: NodeTarget): Promise<MachinePlatform>
  power(input: z.infer<typeof powerInput>, caller: Caller): Promise<void>
  /** On UEFI, the next boot tries the new loader once. */
  updateBootLoader(target: NodeTarget, caller: Caller): Promise<void>
}
