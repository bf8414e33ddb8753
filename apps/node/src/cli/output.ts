/** What commands print: tables for people, JSON for programs. */

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { oneLine, printable, printableJson } from '@holdfast/api/contract/printable'
import { sizeText } from '@holdfast/api/contract/size-text'
import { readEnvironment } from '../config/env.ts'

/** Begins the program's own colours. Others cannot know it, so whatever they wrote is shown and never obeyed. */
const ownEscape = `\u001b${randomUUID()}`

/** A text as a terminal may have it: the program's own colours, and everything else made printable. */
export function forTerminal(text: string): string {
  return text.split(ownEscape).map(printable).join('\u001b')
}

/** Exact bytes for a file or a pipe; somebody who reads them on a terminal is protected. */
export function printExact(text: string): void {
  process.stdout.write(process.stdout.isTTY ? forTerminal(text.replaceAll('\r\n', '\n')) : text)
}

export function print(line: string): void {
  process.stdout.write(`${forTerminal(line)}\n`)
}

/** A word of warning that is not part of the result. */
export function note(line: string): void {
  process.stderr.write(`${forTerminal(line)}\n`)
}

/** What is shown once: alone on standard output, so that a file of it is what the next command or program takes. */
export function printSecret(secret: string, words: { before: string; after: readonly string[] }): void {
  note(`${words.before}\n`)
  print(secret)
  note(['', ...words.after].join('\n'))
}

/** A question, after which the cursor stays. */
export function prompt(question: string): void {
  process.stderr.write(forTerminal(question))
}

/** Draws the last line of a terminal again; null: the next output begins below it. */
export function redraw(line: string | null): void {
  process.stderr.write(line === null ? '\n' : `\r\u001b[K${forTerminal(line)}`)
}

/** Bytes as they are, for another program. */
export async function printBytes(content: Uint8Array): Promise<void> {
  if (!process.stdout.write(content)) await once(process.stdout, 'drain')
}

/** A pipe takes long output in several writes, which `process.exit` would cut off. */
export function afterOutputIsFlushed(callback: () => void): void {
  process.stdout.write('', callback)
}

export function clearScreen(): void {
  process.stdout.write('\u001b[H\u001b[2J')
}

/** A note in one line: what stands on a stick or in a set-up gets no more of a machine's screen. */
export function say(line: string): void {
  note(oneLine(line))
}

/** JSON in one line. */
export const jsonText = (value: unknown): string => printableJson(JSON.stringify(value))

export function printJson(value: unknown): void {
  process.stdout.write(`${jsonText(value)}\n`)
}

/** One JSON value per row, or a table. `empty` is what people read when there is no row. */
export function printRows<Row extends object>(
  rows: readonly Row[],
  options: { json?: boolean | undefined; columns: Column<Row>[]; empty: string },
): void {
  if (options.json) for (const row of rows) printJson(row)
  else if (rows.length === 0) print(options.empty)
  else for (const line of table(rows, options.columns)) print(line)
}

export interface Column<Row> {
  title: string
  value(row: Row): string | number | null
  /** Numbers read better at the right. */
  right?: boolean
}

/** Aligned lines, the first one with the titles. */
export function table<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string[] {
  const cells = rows.map((row) => columns.map((column) => cellText(column.value(row))))
  const widths = columns.map((column, i) =>
    Math.max(width(column.title), ...cells.map((line) => width(line[i]!))),
  )
  const line = (texts: string[]): string =>
    texts
      .map((text, i) => pad(text, widths[i]!, columns[i]!.right === true))
      .join('  ')
      .trimEnd()
  return [bold(line(columns.map((column) => column.title.toUpperCase()))), ...cells.map(line)]
}

/** `name: value` lines with the values aligned. */
export function facts(pairs: readonly (readonly [string, string | number | null])[]): string[] {
  const longest = Math.max(...pairs.map(([name]) => width(name)))
  return pairs.map(([name, value]) => `${pad(`${name}:`, longest + 1, false)}  ${cellText(value)}`)
}

/** The start of a text, on 1 line. An ellipsis marks the omission. */
export function excerpt(text: string, length: number): string {
  const characters = [...text.replaceAll(/\s+/g, ' ')]
  return characters.slice(0, length).join('') + (characters.length > length ? '…' : '')
}

export const indented = (text: string): string => text.replaceAll(/^/gm, '  ')

function cellText(value: string | number | null): string {
  return value === null || value === '' ? '-' : oneLine(String(value))
}

function pad(text: string, to: number, right: boolean): string {
  const space = ' '.repeat(Math.max(0, to - width(text)))
  return right ? space + text : text + space
}

const wide =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|\p{Emoji_Presentation}/u

/** Created on first use, which loads Unicode's tables. */
let graphemes: Intl.Segmenter | undefined

/** Columns that a text takes on a terminal. */
export function width(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length
  graphemes ??= new Intl.Segmenter()
  let columns = 0
  for (const { segment } of graphemes.segment(text)) columns += wide.test(segment) ? 2 : 1
  return columns
}

/** How long ago, in the largest unit that says something: `12s`, `5m`, `3h`, `8d`. */
export function age(atMs: number | null, nowMs: number = Date.now()): string {
  if (atMs === null) return 'never'
  const seconds = Math.max(0, Math.floor((nowMs - atMs) / 1000))
  if (seconds < 60) return `${seconds}s`
  if (seconds < 3600) return `${Math.floor(seconds / 60)}m`
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)}h`
  return `${Math.floor(seconds / 86_400)}d`
}

export const bytes = sizeText

/** `1 segment`, `2 segments`; a noun that takes no s brings its plural: `1 person`, `2 people`. */
export function count(number: number, noun: string, plural = `${noun}s`): string {
  return `${number} ${number === 1 ? noun : plural}`
}

/** Local date and time, to the second. */
export function dateTime(atMs: number): string {
  const at = new Date(atMs)
  const two = (value: number): string => String(value).padStart(2, '0')
  return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`
}

function coloured(): boolean {
  return process.stdout.isTTY === true && !readEnvironment().noColor
}

const painted = (text: string, on: number, off: number): string =>
  coloured() ? `${ownEscape}[${on}m${text}${ownEscape}[${off}m` : text

export const bold = (text: string): string => painted(text, 1, 22)
export const dim = (text: string): string => painted(text, 2, 22)
export const italic = (text: string): string => painted(text, 3, 23)
export const underline = (text: string): string => painted(text, 4, 24)
export const cyan = (text: string): string => painted(text, 36, 39)
export const red = (text: string): string => painted(text, 31, 39)
export const green = (text: string): string => painted(text, 32, 39)
