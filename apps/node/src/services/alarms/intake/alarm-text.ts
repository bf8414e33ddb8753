import { limits } from '@holdfast/api/contract/limits'
import { inEnglish, joinTexts, msg, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'

const truncationNote = msg`Truncated: a message holds ${limits.bodyBytes / 1024} KB.`

/** Keeps line breaks and tabs, and replaces other control characters. */
export const cleanText = (text: string): string =>
  text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/[^\P{Cc}\n\t]+/gu, ' ')
    .trim()
    .toWellFormed()

/** The envelope's length once `cleanText` has been applied to a text that starts with it. An envelope that is the whole text counts as text. */
export function envelopeLengthIn(text: string, envelope: string): number {
  if (envelope === '') return 0
  const length = cleanText(`${envelope}.`).length - 1
  return length < cleanText(text).length ? length : 0
}

/** The first `bytes` of the UTF-8 encoding, without a split character. The result is a copy, so it does not pin a long text in memory. */
export function firstBytes(text: string, bytes: number): string {
  const room = Buffer.allocUnsafe(Math.min(bytes, text.length * 3))
  return room.toString('utf8', 0, room.write(text))
}

export interface MessageParts {
  /** Names of the sender, shown before the text. */
  sender: readonly string[]
  text: string
  /** `text` as an ID with values, if the node wrote it. */
  nodeText?: NodeText | undefined
  /** The node's own remarks, each on a line after the text. */
  notes: readonly TextValue[]
}

const noteLine = (note: TextValue): NodeText => msg`\n[${note}]`

/** Only the device's text is truncated to fit a message, never the sender or a note. */
export function messageText({ sender, text, nodeText, notes }: MessageParts): {
  text: string
  /** Absent if the node wrote no part of it. */
  nodeText?: NodeText
  isTruncated: boolean
} {
  const before = sender.length === 0 ? '' : `[${sender.join(' ')}] `
  const after = notes.map(noteLine)
  const room = limits.bodyBytes - Buffer.byteLength(before + after.map(inEnglish).join(''))
  const isTruncated = Buffer.byteLength(text) > room
  const mark = noteLine(truncationNote)
  const shown = isTruncated ? [firstBytes(text, room - inEnglish(mark).length), mark] : [nodeText ?? text]
  const parts = [...(before ? [before] : []), ...shown, ...after]
  if (parts.every((part) => typeof part === 'string')) return { text: before + text, isTruncated }
  const whole = parts.length === 1 && nodeText ? nodeText : joinTexts(parts, '')
  return { text: inEnglish(whole), nodeText: whole, isTruncated }
}

/** A name that a device chose, on one line of at most 120 bytes. */
export const shortName = (name: string): string => firstBytes(cleanText(name).replaceAll(/\s+/g, ' '), 120)

export const utcTime = (at: number): string =>
  `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')} UTC`
