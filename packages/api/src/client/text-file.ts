/** Text of files that people bring, whichever program saved them. */

import { encodingOfMark } from '../contract/encodings.ts'

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'windows-1252'

export interface DecodedText {
  text: string
  encoding: TextEncoding
}

/** Of the first bytes so many are looked at, where nothing else tells the encoding. */
const lookedAtBytes = 4096

/**
 * The text without its byte order mark. What is neither UTF-8 nor UTF-16 is taken for Windows-1252, which older spreadsheets write: every
 * byte has a meaning there, so that a person has to see whether it is the right one.
 * @param options.isBeginning more follows, so that the last letter may be cut; it is then left out
 */
export function decodeText(bytes: Uint8Array, { isBeginning = false } = {}): DecodedText {
  const decode = (encoding: TextEncoding, fatal = false): DecodedText => ({
    text: new TextDecoder(encoding, { fatal }).decode(bytes, { stream: isBeginning }),
    encoding,
  })
  const utf16 = utf16Of(bytes)
  if (utf16 !== null) return decode(utf16)
  try {
    return decode('utf-8', true)
  } catch {
    return decode('windows-1252')
  }
}

/** By the byte order mark, or by the zeros of which half of the text consists where it is Latin. */
function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  const marked = encodingOfMark(bytes)
  if (marked !== undefined) return marked === 'utf-8' ? null : marked
  const zeros = [0, 0]
  const looked = bytes.subarray(0, lookedAtBytes)
  looked.forEach((byte, index) => {
    if (byte === 0) zeros[index % 2]! += 1
  })
  const [even, odd] = zeros as [number, number]
  if (even + odd <= looked.length / 4) return null
  return odd > even ? 'utf-16le' : 'utf-16be'
}
