/** Fits the parts of an alarm key to their lengths. */
import { hash } from 'node:crypto'

const nameLength = 80

/** A hash replaces the end of a longer text. */
export const fitted = (text: string, length: number): string =>
  text.length <= length
    ? text
    : `${text.slice(0, length - 12).toWellFormed()}…${hash('sha256', text, 'base64url').slice(0, 11)}`

export const keyLine = (text: string, length: number): string =>
  fitted(text.replaceAll(/\s{2,}|[^\S ]/g, ' '), length)

/** A fault's name or text, as the first line of a device's alarm key has it. */
export const keyName = (name: string): string => keyLine(name, nameLength)
