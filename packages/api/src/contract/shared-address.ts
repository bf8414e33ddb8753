/** The shared address: 1 IPv4 address that moves to a cluster member that can write. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import type { HasTexts } from './text-fields.ts'

export const sharedAddressSchema = z.object({ address: z.ipv4(), prefix: z.int().min(8).max(30) })
export type SharedAddress = z.infer<typeof sharedAddressSchema>

// Browsers load this file, and ipaddr.js would add 19 KB for these few lines.
const toNumber = (address: string): number =>
  address.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0)

/** False for anything but an IPv4 address. */
export function isInSubnet({ address, prefix }: SharedAddress, other: string | null): boolean {
  if (other === null || !z.ipv4().safeParse(other).success) return false
  const size = 2 ** (32 - prefix)
  return Math.floor(toNumber(address) / size) === Math.floor(toNumber(other) / size)
}

/** Neither the subnet's own address nor its broadcast address. */
export function isHostAddress({ address, prefix }: SharedAddress): boolean {
  const size = 2 ** (32 - prefix)
  return ![0, size - 1].includes(toNumber(address) % size)
}

/** Null unless the text has the form `10.0.0.50/24`. */
export function parseSharedAddress(text: string): SharedAddress | null {
  const [, address, prefix] = /^([\d.]+)\/(\d{1,2})$/.exec(text.trim()) ?? []
  return sharedAddressSchema.safeParse({ address, prefix: Number(prefix) }).data ?? null
}

export const formatSharedAddress = ({ address, prefix }: SharedAddress): string => `${address}/${prefix}`

export const sharedAddressInput = z.object({
  address: z
    .string()
    .max(64)
    .refine((text) => parseSharedAddress(text) !== null, {
      error: 'must be an IPv4 address with a prefix length of 8 to 30, such as 10.0.0.50/24',
    }),
})
export type SharedAddressInput = z.infer<typeof sharedAddressInput>

export interface SharedAddressNode extends HasTexts {
  nodeId: string
  name: string
  /** `standby`: it can take over. `read-only`: it takes over only if no node can write. `unavailable`: see `problem`. */
  state: 'holder' | 'standby' | 'read-only' | 'unavailable' | 'unreachable'
  problem: string | null
}

export const handoverTestSchema = z.object({
  id: z.string().max(64),
  /** The name of the node that gave up the address. */
  from: z.string().max(120),
  /** Time until the address accepted connections at another node; null: none took over. */
  pauseMs: z.number().nullable(),
})
export type HandoverTest = z.infer<typeof handoverTestSchema>

export interface SharedAddressView extends HasTexts {
  /** With its prefix length; null: none is set. */
  address: string | null
  url: string | null
  /** Node names. There is 1, unless something is wrong. */
  holders: string[]
  nodes: SharedAddressNode[]
  /** The current faults, as sentences. */
  problems: string[]
  /** Each node's latest test since its start. */
  tests: HandoverTest[]
}

export interface SharedAddressApi {
  get(): SharedAddressView
  set(input: SharedAddressInput, caller: Caller): Promise<void>
  clear(caller: Caller): Promise<void>
  /** Returns before the handover, which closes the caller's connection too. The result appears in `tests`. */
  test(caller: Caller): Promise<{ id: string; from: string }>
}
