/**
 * What a proxy says of a connection before it hands it on: the PROXY protocol, versions 1 (section 2.1) and 2 (section 2.2).
 *
 * A relay of the facility adds a proof, which covers the header and the client's first TLS record. That record has the client's part of the key
 * exchange: who repeats both from elsewhere is taken for that client, and cannot go on.
 */

import { isIP, isIPv4, SocketAddress } from 'node:net'
import ipaddr from 'ipaddr.js'
import { unmapped } from '../../platform/address-scope.ts'
import { isProven, type Prove, proofBytes } from '../../trust/relay-proof.ts'

const signature = Buffer.from('0d0a0d0a000d0a515549540a', 'hex')
const headBytes = 16
/** Addresses, ports and what a proxy may add to them. */
export const mostHeaderBytes = 2048
/** Address families with TCP over IPv4 and IPv6, and the bytes of an address. */
const families = { 17: 4, 33: 16 } as const
/** Of the types that are left to applications, with the length of its value. */
const proofTlv = Buffer.from([0xe0, 0, proofBytes])

const textSignature = Buffer.from('PROXY ')
/** The longest version 1 line, including CRLF. */
const mostTextBytes = 107
const textLine = /^PROXY TCP([46]) ([\da-fA-F.:]+) \S+ \d{1,5} \d{1,5}\r\n$/

const recordHeadBytes = 5
const mostRecordBytes = recordHeadBytes + 2 ** 14
const handshakeRecord = 22

export interface HandedOn {
  from: string
  to: string
  fromPort: number
  toPort: number
}

/** Bytes of the header that a connection begins with. More than were said: it may be one; 0: it is none. */
export function headerBytes(received: Buffer): number {
  if (mayStartWith(received, signature))
    return received.length < headBytes ? headBytes : headBytes + received.readUInt16BE(14)
  if (!mayStartWith(received, textSignature)) return 0
  const lineEnd = received.subarray(0, mostTextBytes).indexOf('\r\n')
  if (lineEnd >= 0) return lineEnd + 2
  return received.length < mostTextBytes ? received.length + 1 : Number.POSITIVE_INFINITY
}

function mayStartWith(received: Buffer, start: Buffer): boolean {
  const known = Math.min(received.length, start.length)
  return start.subarray(0, known).equals(received.subarray(0, known))
}

/** Bytes of the TLS record that a client begins with. More than were said: it may be one; 0: it is none. */
export function helloBytes(received: Buffer): number {
  if (received.length > 0 && received[0] !== handshakeRecord) return 0
  if (received.length < recordHeadBytes) return recordHeadBytes
  const bytes = recordHeadBytes + received.readUInt16BE(3)
  return bytes > mostRecordBytes ? 0 : bytes
}

/** The header of a relay. @param received the first bytes from the client, including its first TLS record */
export function provenHeader({ from, to, ...ports }: HandedOn, received: Buffer, prove: Prove): Buffer {
  const numbers = Buffer.alloc(4)
  numbers.writeUInt16BE(ports.fromPort)
  numbers.writeUInt16BE(ports.toPort, 2)
  const body = Buffer.concat([bytesOf(from), bytesOf(to), numbers, proofTlv])
  const family = isIPv4(from) ? 0x11 : 0x21
  const header = Buffer.concat([signature, Buffer.from([0x21, family, 0, body.length + proofBytes]), body])
  return Buffer.concat([header, prove(Buffer.concat([header, received.subarray(0, helloBytes(received))]))])
}

/** Whether a header is of a relay with one of these keys, and of the connection that goes on with `said`. */
export function isOfRelay(header: Buffer, received: Buffer, keys: readonly string[]): boolean {
  const hello = received.subarray(0, helloBytes(received))
  const proven = header.subarray(0, -proofBytes)
  if (hello.length === 0 || !proven.subarray(-proofTlv.length).equals(proofTlv)) return false
  return isProven(Buffer.concat([proven, hello]), header.subarray(-proofBytes), keys)
}

/** The client's address; null: the header names none. */
export function addressIn(header: Buffer): string | null {
  if (header[0] === textSignature[0]) return addressInText(header.toString('latin1'))
  const bytes = families[header[13] as keyof typeof families]
  if (header[12] !== 0x21 || bytes === undefined || header.length < headBytes + bytes) return null
  const address = ipaddr.fromByteArray([...header.subarray(headBytes, headBytes + bytes)])
  return ipaddr.process(address.toString()).toString()
}

function addressInText(line: string): string | null {
  const [, version, address = ''] = textLine.exec(line) ?? []
  if (isIP(address) !== Number(version)) return null
  return version === '4' ? address : unmapped(new SocketAddress({ address, family: 'ipv6' }).address)
}

/** An address as its 4 or 16 bytes. A socket that has closed has no address, which is sent as `::`. */
function bytesOf(address: string): Buffer {
  const [plain = ''] = address.split('%')
  return Buffer.from(ipaddr.parse(isIP(plain) === 0 ? '::' : plain).toByteArray())
}
