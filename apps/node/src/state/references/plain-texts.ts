/** Edits a node's entries that have only English text, without ID and values. The patterns match stored entries, so they never change. */
import { erasedFileName, erasedPersonName } from '../erased.ts'

/** Each matches a name or a list of names in a duty notice, an escalation or a posted alert. */
const namePatterns = [
  /(?<=^(?:You relieve|Now on duty:) ).+(?=\.$)/gm,
  /^.+(?= needs help\.$)/gm,
  /(?<=\balarm from ).+?(?= in (?:#\S|a direct conversation))/g,
  /(?<=\. Open #\S+ or ask ).+(?=\.$)/gm,
  /(?<=^No answer from \d+ of \d+ when this was sent: ).+?(?=(?: and \d+ more)?[.…]$)/gm,
  /(?<=^|: |• )[^:•\n]+(?= holds the duty role ")/gm,
  /(?<=" have no pager or chat that can sound: ).+(?=\.$)/gm,
]

/** Replaces whole items of a comma-separated list. An item may itself contain commas, as "Berg, Ida" does. */
export function replaceItems(list: string, items: readonly string[], placeholder: string): string {
  let padded = `, ${list}, `
  for (const item of items.toSorted((a, b) => b.length - a.length)) {
    // Adjacent items share a separator, so one pass replaces only every second one.
    for (let pass = 0; pass < 2; pass++) padded = padded.replaceAll(`, ${item}, `, `, ${placeholder}, `)
  }
  return padded.slice(2, -2)
}

export const withoutPlainNames = (body: string, names: readonly string[]): string =>
  namePatterns.reduce(
    (text, pattern) => text.replace(pattern, (list) => replaceItems(list, names, erasedPersonName)),
    body,
  )

/** Only for an escalation whose original's sender is erased, because the files are that sender's. */
export const withoutPlainFiles = (body: string): string =>
  body.replace(/(?<=^Not included: ).+(?=\. Open #)/m, erasedFileName)

/** A quote ends a line. It begins one, or follows a bullet or "step N): ". */
export function replacePlainQuote(body: string, before: string, after: string): string {
  const quote = new RegExp(`(?<=^|\\n|• |step \\d+\\): )${RegExp.escape(before)}(?=\\n|$)`, 'g')
  return body.replace(quote, () => after)
}
