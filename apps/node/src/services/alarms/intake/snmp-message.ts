/**
 * Opens SNMP messages and builds their replies. Version 3 follows RFC 3414, section 3.2:
 * 1. A message without an engine ID is a discovery request, and gets ours.
 * 2. The user and the security level are checked, then the authentication code.
 * 3. The PDU is decrypted.
 *
 * Any engine ID, boot count and time are accepted and echoed. An inform is therefore valid on every node of a cluster, and no
 * alarm is lost after a restart or a clock correction on either side. The price is that replays are not detected.
 */
import { timingSafeEqual } from 'node:crypto'
import { type Engine, type SnmpCredentials, SnmpKeys } from '../../../trust/snmp-keys.ts'
import { BerReader, type Element, encode, encodeInteger, MalformedSnmp, tags } from './snmp-ber.ts'
import { isNotification, report, requestIdOf } from './snmp-pdu.ts'

export type Opened =
  | { kind: 'pdu'; pdu: Element; wrap: (reply: Buffer) => Buffer }
  | { kind: 'discovery'; reply: Buffer }
  | { kind: 'unauthenticated'; detail: string; reply: Buffer | null }

/** RFC 3411 format 4 (text), without an enterprise number. */
const ownEngineId = Buffer.concat([Buffer.from([0x80, 0, 0, 0, 4]), Buffer.from('holdfast')])
const maxMessageBytes = 65_507
/** RFC 3414, section 2.4, for both the engine ID and the user name. */
const maxNameBytes = 32
const userBasedModel = 3
const flags = { auth: 1, priv: 2, reportable: 4 } as const
const usmStats = (counter: number) => `1.3.6.1.6.3.15.1.1.${counter}.0`
const counters = {
  unsupportedLevel: usmStats(1),
  notInTimeWindow: usmStats(2),
  unknownUser: usmStats(3),
  unknownEngine: usmStats(4),
  wrongDigest: usmStats(5),
  decryptionError: usmStats(6),
}
const empty = Buffer.alloc(0)
const keysByUser = new WeakMap<SnmpCredentials, SnmpKeys>()

interface V3Header {
  id: number
  level: number
  isReportable: boolean
  engine: Engine
  userName: Buffer
  mac: Buffer
  salt: Buffer
}

interface ScopedPdu {
  /** The encoded context engine ID and context name. */
  context: Buffer
  pdu: Element
}

/**
 * @param userOf returns the SNMPv3 user of the sender's program. If it has one, only that user's messages are accepted.
 * @throws MalformedSnmp
 */
export function openMessage(datagram: Buffer, userOf: () => SnmpCredentials | null): Opened {
  const reader = new BerReader(datagram).sequence()
  const version = reader.integer()
  const user = userOf()
  if (version === 3) return openV3(datagram, reader, user)
  if (version !== 0 && version !== 1) throw new MalformedSnmp(`the version field is ${version}`)
  if (user !== null)
    return {
      kind: 'unauthenticated',
      detail: `SNMPv${version === 0 ? '1' : '2c'}: the source has an SNMPv3 user, so it must use SNMPv3`,
      reply: null,
    }
  const header = [encodeInteger(version), encode(tags.octets, reader.octets())]
  return { kind: 'pdu', pdu: reader.next(), wrap: (reply) => encode(tags.sequence, ...header, reply) }
}

function openV3(datagram: Buffer, reader: BerReader, user: SnmpCredentials | null): Opened {
  const header = readHeader(reader)
  const { level, engine, userName } = header
  const isEncrypted = (level & flags.priv) !== 0
  const data = reader.content(isEncrypted ? tags.octets : tags.sequence)
  const plain = isEncrypted ? null : readScoped(new BerReader(data))
  const reportOf = (counter: string, changes: Partial<V3Header> = {}, keys: SnmpKeys | null = null) => {
    const context = Buffer.concat([encode(tags.octets, ownEngineId), encode(tags.octets)])
    const pdu = report(plain === null ? 0 : requestIdOf(plain.pdu), counter)
    return encodeV3({ ...header, level: 0, ...changes }, encode(tags.sequence, context, pdu), keys)
  }
  const refuse = (counter: string, problem: string): Opened => ({
    kind: 'unauthenticated',
    detail: `SNMPv3 user ${JSON.stringify(userName.toString())}: ${problem}`,
    reply: header.isReportable ? reportOf(counter) : null,
  })
  const accept = ({ context, pdu }: ScopedPdu, keys: SnmpKeys | null): Opened => ({
    kind: 'pdu',
    pdu,
    wrap: (reply) => encodeV3(header, encode(tags.sequence, context, reply), keys),
  })

  if (engine.id.length === 0 && header.isReportable) {
    const own = { id: ownEngineId, boots: 1, time: 1 }
    return { kind: 'discovery', reply: reportOf(counters.unknownEngine, { engine: own }) }
  }
  if (user === null && level === 0 && plain !== null) return accept(plain, null)
  if (user === null || !userName.equals(Buffer.from(user.name)))
    return refuse(counters.unknownUser, 'unknown user; set it with holdfast equipment snmp-user')
  if (level !== (user.priv ? flags.auth | flags.priv : flags.auth))
    return refuse(
      counters.unsupportedLevel,
      `the security level must be ${user.priv ? 'authPriv' : 'authNoPriv'}`,
    )
  const keys = keysByUser.get(user) ?? new SnmpKeys(user)
  keysByUser.set(user, keys)
  if (!isAuthentic(datagram, header, keys))
    return refuse(counters.wrongDigest, 'wrong authentication password or protocol')
  const scoped = plain ?? decrypt(data, header, keys)
  if (scoped === null) return refuse(counters.decryptionError, 'wrong privacy password or protocol')
  // Some senders synchronise their time with an authenticated request before the first inform (RFC 3414, section 4).
  if (!isNotification(scoped.pdu) && header.isReportable && engine.boots === 0 && engine.time === 0) {
    const changes = { level: flags.auth, engine: { ...engine, boots: 1, time: 1 } }
    return { kind: 'discovery', reply: reportOf(counters.notInTimeWindow, changes, keys) }
  }
  return accept(scoped, keys)
}

function readHeader(reader: BerReader): V3Header {
  const global = reader.sequence()
  const id = global.integer()
  // The sender's maximum message size.
  global.integer()
  const [bits = 0] = global.octets()
  if (global.integer() !== userBasedModel) throw new MalformedSnmp('the security model is not USM')
  const level = bits & (flags.auth | flags.priv)
  if (level === flags.priv) throw new MalformedSnmp('privacy is requested without authentication')
  const usm = new BerReader(reader.octets()).sequence()
  const engine = { id: usm.octets(), boots: usm.integer(), time: usm.integer() }
  const userName = usm.octets()
  if (engine.id.length > maxNameBytes || userName.length > maxNameBytes)
    throw new MalformedSnmp(`the engine ID or the user name exceeds ${maxNameBytes} bytes`)
  const isReportable = (bits & flags.reportable) !== 0
  return { id, level, isReportable, engine, userName, mac: usm.octets(), salt: usm.octets() }
}

const readScoped = (reader: BerReader): ScopedPdu => ({
  context: Buffer.concat([encode(tags.octets, reader.octets()), encode(tags.octets, reader.octets())]),
  pdu: reader.next(),
})

function isAuthentic(datagram: Buffer, { mac, engine }: V3Header, keys: SnmpKeys): boolean {
  if (mac.length !== keys.macBytes) return false
  const start = mac.byteOffset - datagram.byteOffset
  return timingSafeEqual(mac, keys.mac(Buffer.from(datagram).fill(0, start, start + mac.length), engine))
}

function decrypt(data: Buffer, { engine, salt }: V3Header, keys: SnmpKeys): ScopedPdu | null {
  try {
    return readScoped(new BerReader(keys.decrypt(data, engine, salt)).sequence())
  } catch {
    return null
  }
}

/** @param keys null at the level noAuthNoPriv */
function encodeV3({ id, level, engine, userName }: V3Header, scoped: Buffer, keys: SnmpKeys | null): Buffer {
  const encrypted = keys !== null && level & flags.priv ? keys.encrypt(scoped, engine) : null
  const octets = (bytes: Buffer) => encode(tags.octets, bytes)
  const global = [encodeInteger(id), encodeInteger(maxMessageBytes), octets(Buffer.from([level]))]
  const sender = [
    octets(engine.id),
    encodeInteger(engine.boots),
    encodeInteger(engine.time),
    octets(userName),
  ]
  const withMac = (mac: Buffer) =>
    encode(
      tags.sequence,
      encodeInteger(3),
      encode(tags.sequence, ...global, encodeInteger(userBasedModel)),
      octets(encode(tags.sequence, ...sender, octets(mac), octets(encrypted?.salt ?? empty))),
      encrypted === null ? scoped : octets(encrypted.data),
    )
  return withMac(keys === null ? empty : keys.mac(withMac(Buffer.alloc(keys.macBytes)), engine))
}
