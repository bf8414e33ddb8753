/** Bytes of a file's name in UTF-8. Most file systems take 255, and programs append something while they save. */
const nameBytes = 240
/** Letters of an ending that stays when a name is cut. */
const endingLength = 16
const utf8 = new TextEncoder()
const bytesOf = (text: string): number => utf8.encode(text).length
/** Names that Windows gives to devices, whatever ending follows. */
const deviceNames = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i

/** Signs that cannot be seen, or turn the writing; joiners are looked at by themselves. */
const unseen = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Co}\p{Cn}\ufffd]/gu
/**
 * Joiners (ZWNJ, ZWJ) that join nothing. Persian and the scripts of India spell with them, and many emoji consist of several: between two
 * letters or pictures they stay.
 */
const looseJoiners =
  /(?<![\p{L}\p{M}\p{Emoji_Modifier}\p{Extended_Pictographic}])[\u200c\u200d]|[\u200c\u200d](?![\p{L}\p{M}\p{N}\p{Extended_Pictographic}])/gu

/**
 * The name under which a file can be stored on any system and shown in any list: the last part of a path, without control
 * characters and marks that turn the writing, without the signs that Windows refuses, not too long.
 */
export function plainFileName(text: string): string {
  const last = text.toWellFormed().split(/[/\\]/).at(-1) ?? ''
  const clean = trimmed(
    last
      .replace(unseen, '')
      .replace(looseJoiners, '')
      .normalize('NFC')
      .replace(/[<>:"|?*]/g, '_')
      .replace(/\s+/g, ' '),
  )
  if (clean === '') return 'file'
  return shortened(deviceNames.test(clean) ? `_${clean}` : clean)
}

/** A leading dot stays if a name follows it directly, as in `.env`. */
const trimmed = (name: string): string =>
  name.replace(/[ .\u200c\u200d]+$/, '').replace(/^[ .]+/, (start) => (start.endsWith('.') ? '.' : ''))

function shortened(name: string): string {
  if (bytesOf(name) <= nameBytes) return name
  const ending = name.match(/\.[^.\s]+$/)?.[0] ?? ''
  const kept = ending.length <= endingLength ? ending : ''
  let stem = ''
  let left = nameBytes - bytesOf(kept)
  for (const letter of name) {
    left -= bytesOf(letter)
    if (left < 0) break
    stem += letter
  }
  return trimmed(stem) + kept
}

/** The text of a message that has nothing to say but its files. */
export const fileNames = (files: readonly { name: string }[]): string =>
  files.map(({ name }) => name).join(', ')

const typePattern = /^[a-z]+\/[a-z\d][a-z\d.+-]{0,80}$/

/** A media type in its plain form (RFC 6838, section 4.2); what is none is of no known type. */
export function plainMediaType(text: string): string {
  const [type = ''] = text.toLowerCase().split(';')
  return typePattern.test(type.trim()) ? type.trim() : 'application/octet-stream'
}
