import { isUtf8 } from 'node:buffer'

const windows1252 = new TextDecoder('windows-1252')
/** In a string with one character per byte: a candidate for a UTF-8 sequence, or another byte above ASCII. */
const nonAscii = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g

/**
 * Decodes text of an undeclared encoding: UTF-8 where it is valid, otherwise Windows-1252. The fallback applies per character,
 * because relays cut UTF-8 in mid-sequence and put UTF-8 headers before legacy text.
 */
export function decodeLegacyText(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString()
  return bytes.toString('latin1').replace(nonAscii, (match) => {
    const sequence = Buffer.from(match, 'latin1')
    return isUtf8(sequence) ? sequence.toString() : windows1252.decode(sequence)
  })
}
