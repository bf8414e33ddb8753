/** How a node makes itself known and looks for others. */
import * as z from 'zod'
import type { DnsView } from './dns.ts'

/** Interfaces that may be named; more than any machine of a facility has. */
const maxInterfaces = 32

/** Each static peer costs one name look-up per scan and one datagram per interval. */
const maxStaticPeers = 64

/** A Linux interface name: up to 15 bytes without a slash or white space (IFNAMSIZ). */
const interfaceNameSchema = z
  .string()
  .regex(
    /^[^\s/]{1,15}$/,
    'must be an interface name as shown by "ip link": 1 to 15 characters, without spaces or slashes',
  )

const staticPeerSchema = z
  .string()
  .max(260)
  .refine((text) => parseHostPort(text) !== undefined, {
    error: 'must be host:port, for example 10.1.2.3:7443, node-2.example:7443 or [fd00::3]:7443',
  })

export const discoverySettingsSchema = z.object({
  enabled: z
    .boolean()
    .describe(
      'Announce this node and discover others. When off, the node sends no discovery packets and opens no discovery ports.',
    ),
  interfaces: z
    .union([z.literal('lan'), z.array(interfaceNameSchema).max(maxInterfaces)])
    .describe(
      '`lan` selects the local network interfaces; a list of names selects exactly those interfaces.',
    ),
  mdns: z.boolean().describe('Announce `_holdfast._tcp` by mDNS/DNS-SD on 5353/udp.'),
  beacon: z.boolean().describe('Send and answer signed beacons on 7447/udp.'),
  staticPeers: z
    .array(staticPeerSchema)
    .max(maxStaticPeers)
    .describe(
      'Nodes behind a router, as host:port of their HTTPS service; beacons are also sent to them directly.',
    ),
})
export type DiscoverySettings = z.infer<typeof discoverySettingsSchema>

export const defaultDiscoverySettings: DiscoverySettings = {
  enabled: true,
  interfaces: 'lan',
  mdns: true,
  beacon: true,
  staticPeers: [],
}

export type HostPort = { host: string; port: number }

/** Splits `host:port` (IPv6 in brackets, RFC 3986 section 3.2.2); undefined when it is not one. */
export function parseHostPort(text: string): HostPort | undefined {
  const match = /^(?:\[([0-9a-fA-F:]+)\]|([A-Za-z0-9](?:[A-Za-z0-9.-]{0,252}))):(\d{1,5})$/.exec(text)
  if (!match) return undefined
  const port = Number(match[3])
  const host = match[1] ?? match[2] ?? ''
  if (port < 1 || port > 65_535) return undefined
  if (match[1] !== undefined && !z.ipv6().safeParse(host).success) return undefined
  // Digits and dots alone are meant as an IPv4 address; a wrong one would otherwise become a slow name look-up.
  if (/^[\d.]+$/.test(host) && !z.ipv4().safeParse(host).success) return undefined
  return { host: host.toLowerCase(), port }
}

export interface PeerView {
  nodeId: string
  name: string
  facility: string
  addresses: string[]
  port: number
  origin: string
  verified: boolean
  lastSeenAt: number
  self: boolean
  /** Whether it holds a facility already; absent: it does not say. */
  setUp?: boolean
}

export interface DiscoveryApi {
  peers(): PeerView[]
  /** What the site's DNS has to know. */
  dns(): DnsView
}
