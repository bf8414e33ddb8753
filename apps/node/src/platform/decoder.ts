/**
 * Turns the bytes of equipment into text, for every protocol. Nothing is guessed: the encoding is the one that the input
 * declares, or else the source's setting. What cannot be read that way is noted, so that it rings instead of missing a rule.
 */
import { isAscii, isUtf8 } from 'node:buffer'
import { MIMEType } from 'node:util'
import { encodingOfLabel, encodingOfMark } from '@holdfast/api/contract/encodings'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'

/** A byte that the encoding lacks, a shift of ISO-2022-JP, or the zero bytes of UTF-16. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: They are the signs of another encoding.
const undecoded = /\ufffd|\x1b\$[@B]|[^\0]\0[^\0]\0[^\0]\0/
/** Mail programs write these whatever they send. They say nothing about the bytes above 127. */
const emptyLabel = /^(?:(?:us-)?ascii|ansi_x3\.4-1968)$/i

export const undecodedUrlNote = msg`Some characters of the URL are not UTF-8. The source's encoding setting applies only to the body.`
export const tooLargeNote = msg`The input is too large, so it could not be read in full.`

export interface Remarks {
  notes?: NodeText[]
  isUnreadable?: true
}

/** Reads the parts of 1 input, and collects what is wrong with them. */
export class Decoder {
  readonly setting: string
  readonly #notes = new Map<string, NodeText>()

  /** @param setting the source's encoding */
  constructor(setting?: string) {
    this.setting = encodingOfLabel(setting) ?? 'utf-8'
  }

  /**
   * A byte that does not fit becomes U+FFFD, and damages no other character.
   * @param charset the label that the input declares. A byte order mark overrides it.
   */
  text(bytes: Uint8Array, charset?: string): string {
    const declared = encodingOfMark(bytes) ?? declaredEncoding(charset)
    const encoding = declared ?? this.setting
    const text = new TextDecoder(encoding).decode(bytes)
    // Most encodings accept the bytes of UTF-8, and give other letters for them.
    const isMisread = !encoding.startsWith('utf-') && !isAscii(bytes) && isUtf8(bytes)
    if (isMisread || undecoded.test(text))
      this.note(
        declared === undefined
          ? msg`Some characters could not be read as ${encoding}. Check the source's encoding setting.`
          : msg`Some characters could not be read as ${encoding}, which the sender declares. The source's encoding setting applies only if it declares none.`,
      )
    return text
  }

  /** The text of bytes that may be binary data. It notes nothing. */
  peek(bytes: Uint8Array, charset?: string): string {
    return new Decoder(this.setting).text(bytes, charset)
  }

  /** Records that the input cannot be read as its sender meant it. */
  note(note: NodeText): void {
    this.#notes.set(inEnglish(note), note)
  }

  /** The fields of the input's report. */
  get remarks(): Remarks {
    return this.#notes.size === 0 ? {} : { notes: [...this.#notes.values()], isUnreadable: true }
  }
}

/** Undefined: the label declares nothing, or is unknown. */
export const declaredEncoding = (charset: string | undefined): string | undefined =>
  charset === undefined || emptyLabel.test(charset.trim()) ? undefined : encodingOfLabel(charset)

export function charsetOf(contentType = ''): string | undefined {
  return /charset/i.test(contentType)
    ? (mediaTypeOf(contentType)?.params.get('charset') ?? undefined)
    : undefined
}

function mediaTypeOf(contentType: string): MIMEType | undefined {
  try {
    return new MIMEType(contentType)
  } catch {
    return undefined
  }
}

/** Whether decoded bytes are an image or a number rather than text. Text in the wrong encoding has no control characters. */
export function isBinary(text: string): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: ISO-2022-JP and colours use the escape character.
  const controls = text.length - text.replaceAll(/[^\P{Cc}\s\x1b]/gu, '').length
  const damaged = text.length - text.replaceAll('\ufffd', '').length
  if (controls > 1 && controls + damaged > text.length / 3) return true
  return controls > text.length / 10 || (text.length <= 4 && damaged >= 2)
}
