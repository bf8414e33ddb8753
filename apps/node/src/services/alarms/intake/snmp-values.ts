/** Formats the values of SNMP variables by their type (RFC 2578, section 7.1). */
import { isUtf8 } from 'node:buffer'
import type { Decoder } from '../../../platform/decoder.ts'
import { type Element, oidOf, tags } from './snmp-ber.ts'

const hex = (bytes: Buffer): string =>
  bytes.length === 0 ? '""' : bytes.toString('hex').replaceAll(/..(?!$)/g, '$&:')

/** 64 bits and a sign byte. */
const maxIntegerBytes = 9
const integer =
  (format: (value: bigint, bits: number) => string) =>
  (bytes: Buffer): string | null =>
    bytes.length === 0 || bytes.length > maxIntegerBytes
      ? null
      : format(BigInt(`0x${bytes.toString('hex')}`), bytes.length * 8)
const signed = integer((value, bits) => String(BigInt.asIntN(bits, value)))
const unsigned = integer(String)

/** Net-SNMP wraps the types that SNMP lacks in an Opaque: 0x9f, the type, the length and the value. */
function opaque(bytes: Buffer): string | null {
  const [marker, type, length] = bytes
  const value = bytes.subarray(3)
  if (marker !== 0x9f || length !== value.length) return null
  if (type === 0x78 && length === 4) return String(Number(value.readFloatBE().toPrecision(7)))
  if (type === 0x79 && length === 8) return String(value.readDoubleBE())
  if (type === 0x7a) return signed(value)
  return type === 0x76 || type === 0x7b ? unsigned(value) : null
}

/** DateAndTime (RFC 2579) is an octet string, so it is recognised by its length and the ranges of its fields. */
function dateAndTime(bytes: Buffer): string | null {
  if (bytes.length !== 8 && bytes.length !== 11) return null
  const year = bytes.readUInt16BE()
  const [month = 0, day = 0, hour = 0, minute = 0, second = 0, tenths = 0, sign, ...zone] = bytes.subarray(2)
  const isDate = year >= 1970 && year < 2200 && month >= 1 && month <= 12 && day >= 1 && day <= 31
  if (!isDate || hour > 23 || minute > 59 || second > 60 || tenths > 9) return null
  const join = (fields: number[], separator: string) =>
    fields.map((field) => String(field).padStart(2, '0')).join(separator)
  const offset = sign === undefined ? '' : ` ${sign === 0x2d ? '-' : '+'}${join(zone, ':')}`
  return `${join([year, month, day], '-')} ${join([hour, minute, second], ':')}${tenths ? `.${tenths}` : ''}${offset}`
}

/** By BER tag. Null: the content does not fit the type. */
const formats: Record<number, (content: Buffer) => string | null> = {
  [tags.integer]: signed,
  [tags.octets]: dateAndTime,
  5: () => 'null',
  [tags.oid]: oidOf,
  // IpAddress
  64: (bytes) => (bytes.length === 4 ? bytes.join('.') : null),
  // Counter32, Gauge32
  65: unsigned,
  66: unsigned,
  // TimeTicks
  67: integer((hundredths) => `${Number(hundredths) / 100} s`),
  68: opaque,
  // Counter64, UInteger32
  70: unsigned,
  71: unsigned,
  128: () => 'noSuchObject',
  129: () => 'noSuchInstance',
  130: () => 'endOfMibView',
}

/** Unknown types and binary strings appear in hexadecimal. */
export const formatValue = ({ tag, content }: Element): string => formats[tag]?.(content) ?? hex(content)

const controls = /[^\P{Cc}\t\r\n]/u
const wordCharacters = /[\p{L}\d\s.,:!?%°/()+=_€–\ufffd-]/gu
/** Up to this length, a string may well be an address or a bit field. */
const shortBytes = 8

/** The text of an octet string; null: the value has another type, or is empty or binary. */
export function textOf({ tag, content }: Element, decoder: Decoder): string | null {
  if (tag !== tags.octets) return null
  // Agents written in C send the terminating NUL, or a whole padded buffer.
  const bytes = content.subarray(0, content.findLastIndex((byte) => byte !== 0) + 1)
  const text = decoder.peek(bytes)
  if (text.trim() === '') return null
  const hasControls = controls.test(text)
  // Almost any bytes are valid in some encodings, so the result must also look like words.
  const wordShare = (text.match(wordCharacters)?.length ?? 0) / text.length
  const isMostlyAscii = bytes.filter((byte) => byte < 0x80).length * 2 >= bytes.length
  const isShort = bytes.length <= shortBytes
  const isWords =
    isMostlyAscii ||
    isUtf8(bytes) ||
    (!hasControls && (!isShort || /^[^\p{Script=Latin}\ufffd]+$/u.test(text)))
  const isText = (isUtf8(bytes) && !hasControls) || (isWords && wordShare >= (isShort ? 1 : 0.8))
  return isText ? decoder.text(bytes).replaceAll(new RegExp(controls, 'gu'), ' ').trim() : null
}
