/** The SNMPv3 user of a device (RFC 3414). Protocols have Net-SNMP's names, in lower case. */
import * as z from 'zod'

export const snmpAuthProtocols = ['md5', 'sha', 'sha-224', 'sha-256', 'sha-384', 'sha-512'] as const
export type SnmpAuthProtocol = (typeof snmpAuthProtocols)[number]

/** The suffix `-c` selects Cisco's key extension. */
export const snmpPrivProtocols = ['des', 'aes', 'aes-192', 'aes-256', 'aes-192-c', 'aes-256-c'] as const
export type SnmpPrivProtocol = (typeof snmpPrivProtocols)[number]

export const snmpUserName = z
  .string()
  .refine((name) => name !== '' && new TextEncoder().encode(name).length <= 32, 'must have 1 to 32 bytes')
  .refine((name) => !/\p{Cc}/u.test(name), 'must not contain control characters')

export const snmpPassword = z
  .string()
  .min(8, 'must have at least 8 characters')
  .max(256, 'must have at most 256 characters')

export const snmpUser = z.object({
  name: snmpUserName,
  auth: z.object({ protocol: z.enum(snmpAuthProtocols), password: snmpPassword }),
  /** With it the security level is authPriv, without it authNoPriv. */
  priv: z.object({ protocol: z.enum(snmpPrivProtocols), password: snmpPassword }).optional(),
})
export type SnmpUser = z.output<typeof snmpUser>

export const snmpUserView = z.object({
  name: z.string(),
  auth: z.enum(snmpAuthProtocols),
  /** Null: messages are not encrypted. */
  priv: z.enum(snmpPrivProtocols).nullable(),
})
export type SnmpUserView = z.infer<typeof snmpUserView>
