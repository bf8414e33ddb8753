/** SNMP's protocol data units (RFC 1157, section 4.1.6; RFC 3416, section 3). */
import { BerReader, type Element, encode, encodeInteger, encodeOid, tags } from './snmp-ber.ts'

export const pduTags = { response: 0xa2, trapV1: 0xa4, inform: 0xa6, trap: 0xa7, report: 0xa8 } as const
const counter32 = 0x41

export interface Varbind extends Element {
  oid: string
}

/** A trap or inform of any version. */
export interface Notification {
  oid: string
  /** The originator's address, which differs from the sender's behind a relay. */
  agent?: string
  /** sysUpTime, in hundredths of a second. */
  uptime?: number
  varbinds: readonly Varbind[]
}

const oids = {
  uptime: '1.3.6.1.2.1.1.3',
  standardTraps: '1.3.6.1.6.3.1.1.5',
  trapOid: '1.3.6.1.6.3.1.1.4.1',
  trapAddress: '1.3.6.1.6.3.18.1.3',
}
/** These describe the transport: sysUpTime, snmpTrapOID, snmpTrapEnterprise, snmpTrapAddress, and snmpTrapCommunity, a secret. */
const envelope = [oids.uptime, oids.trapOid, '1.3.6.1.6.3.1.1.4.3', oids.trapAddress, '1.3.6.1.6.3.18.1.4']
const enterpriseSpecific = 6

export const isNotification = ({ tag }: Element): boolean =>
  tag === pduTags.trapV1 || tag === pduTags.trap || tag === pduTags.inform

/** @throws MalformedSnmp */
export function readNotification({ tag, content }: Element): Notification {
  const reader = new BerReader(content)
  const v1 = tag === pduTags.trapV1 ? readV1Header(reader) : undefined
  // The request id, error status and error index.
  if (v1 === undefined) for (let field = 0; field < 3; field++) reader.integer()
  const all: Varbind[] = []
  for (const list = reader.isDone ? reader : reader.sequence(); !list.isDone;) {
    const varbind = list.sequence()
    all.push({ oid: varbind.oid(), ...varbind.next() })
  }
  const named = (object: string) => all.find(({ oid }) => isScalar(oid, object))
  const trapOid = named(oids.trapOid)
  const oid = v1?.oid ?? (trapOid ? new BerReader(encode(trapOid.tag, trapOid.content)).oid() : '')
  const agent = addressOf(named(oids.trapAddress)?.content) ?? addressOf(v1?.agent)
  const varbinds = all.filter((varbind) => !envelope.some((object) => isScalar(varbind.oid, object)))
  const uptime = (v1?.uptime ?? named(oids.uptime)?.content)?.reduce((sum, byte) => sum * 256 + byte, 0) ?? 0
  return { oid, varbinds, uptime, ...(agent !== undefined && { agent }) }
}

/** Some agents omit the instance `.0`. */
const isScalar = (oid: string, object: string): boolean => oid === object || oid === `${object}.0`

const addressOf = (bytes: Buffer | undefined): string | undefined =>
  bytes?.length === 4 && bytes.some((byte) => byte !== 0) ? bytes.join('.') : undefined

/** Derives the trap's OID as in RFC 3584, section 3.1. */
function readV1Header(reader: BerReader): { oid: string; agent: Buffer; uptime: Buffer } {
  const enterprise = reader.oid()
  const agent = reader.next().content
  const [generic, specific] = [reader.integer(), reader.integer()]
  const uptime = reader.next().content
  const oid =
    generic === enterpriseSpecific ? `${enterprise}.0.${specific}` : `${oids.standardTraps}.${generic + 1}`
  return { oid, agent, uptime }
}

export const requestIdOf = ({ content }: Element): number => new BerReader(content).integer()

/** The acknowledgement of an inform repeats its request id and variables (RFC 3416, section 4.2.7). */
export const responseTo = (inform: Element): Buffer => encode(pduTags.response, inform.content)

/** Tells an SNMPv3 sender which error counter its message has raised. */
export function report(requestId: number, counter: string): Buffer {
  const varbind = encode(tags.sequence, encodeOid(counter), encodeInteger(1, counter32))
  const header = [requestId, 0, 0].map((value) => encodeInteger(value))
  return encode(pduTags.report, ...header, encode(tags.sequence, varbind))
}
