/** The text of a header of a mail or an ntfy request: raw bytes, and the encoded words of RFC 2047. */
import type { Decoder } from './decoder.ts'

const encodedWord = /=\?([^?\s*]{1,40})(?:\*[\w-]{1,20})?\?([bq])\?([^?]{0,4096})\?=/gi

const bytesOf = (method: string, text: string): Buffer =>
  method.toLowerCase() === 'b'
    ? Buffer.from(text, 'base64')
    : Buffer.from(
        text
          .replaceAll('_', ' ')
          .replace(/=([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
        'latin1',
      )

/** @param charset applies to the bytes outside encoded words */
export function decodeHeader(bytes: Buffer, decoder: Decoder, charset?: string): string {
  const source = bytes.toString('latin1')
  const runs: { label: string | undefined; parts: Buffer[] }[] = []
  let copiedTo = 0
  for (const { 0: whole, 1: label, 2: method = '', 3: text = '', index } of source.matchAll(encodedWord)) {
    const isAdjacent = runs.length > 0 && source.slice(copiedTo, index).trim() === ''
    if (!isAdjacent) runs.push({ label: charset, parts: [bytes.subarray(copiedTo, index)] })
    // Senders split a letter between words. In ISO-2022-JP, each word has its own shifts, which must not meet.
    if (!isAdjacent || runs.at(-1)?.label !== label || /2022/.test(label ?? ''))
      runs.push({ label, parts: [] })
    runs.at(-1)?.parts.push(bytesOf(method, text))
    copiedTo = index + whole.length
  }
  runs.push({ label: charset, parts: [bytes.subarray(copiedTo)] })
  return runs.map(({ label, parts }) => decoder.text(Buffer.concat(parts), label)).join('')
}
