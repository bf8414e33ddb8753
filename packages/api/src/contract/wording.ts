/** Splits a text from equipment into its words, and leaves out its numbers, dates and times. Every pattern takes linear time. */

/** In these scripts, a word can begin or end at any letter. */
export const unspacedLetter = String.raw`[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Thai}\p{scx=Lao}\p{scx=Khmer}\p{scx=Myanmar}]`

/** The composed form, with 1 space or line break in place of each run of white space. */
export const tidy = (text: string): string =>
  text.normalize('NFC').replaceAll(/\s{2,}|[^\S \n]/g, (run) => (run.includes('\n') ? '\n' : ' '))

/** Removes case, and keeps every character at its position. Turkish has 4 forms of "i", and Greek has 2 small sigmas. */
export const foldCase = (text: string): string =>
  text.replaceAll(/[İı]/g, 'i').toLowerCase().replaceAll('ς', 'σ')

const month =
  '(?:jan(?:uary?|vier|v)?|feb(?:ruary?|rero)?|févr(?:ier)?|mar(?:ch|s|zo)?|märz?|apr(?:il)?|a[vb]r(?:il)?|ma[yi]|mayo|jun[ei]?|junio|juin|jul[yi]?|julio|juil(?:let)?|' +
  'aug(?:ust)?|août|ago(?:sto)?|sept?(?:ember|i?embre)?|o[ck]t(?:ober|[ou]bre)?|nov(?:ember|i?embre)?|d[eéi][cz](?:ember|i?embre)?|ene(?:ro)?)\\.?'
const weekday = '(?:(?:mon|tue|wed|thu|fri|sat|sun)(?:day|sday|nesday|rsday|urday)?,? )?'
const day = '(?:0?[1-9]|[12]\\d|3[01])'
const year = '(?:19|20)\\d\\d'
const hourAndMinute = '(?:[01]?\\d|2[0-3]):[0-5]\\d'
const seconds = ':[0-5]\\d(?:[.,]\\d{1,9})?'
const meridiem = ' ?[ap]\\.?m\\b\\.?'
const zone = '(?:z| ?[+\\-]\\d\\d:?\\d\\d| (?:utc|gmt|[cew]es?t|bst|[ecmp][sd]t))?'
const time = `${hourAndMinute}(?:${seconds})?(?:${meridiem})?${zone}`
const dayOfMonth = `(?:${month} ${day}(?:st|nd|rd|th)?|${day}\\.?[ \\-]${month})`
const date = `(?:${year}[\\-\\/.]\\d\\d?[\\-\\/.]${day}|${day}[\\-\\/.]${day}[\\-\\/.]${year}|${dayOfMonth},?[ \\-]${year})`
/** Without a time, these could be a port or a room. */
const shortDate = `(?:${day}[\\-\\/.]${day}[\\-\\/.]\\d\\d|${dayOfMonth})`

/** A bare `01:12` may be a detector's address, so it is a time only at the start of a line or after a word that announces one. */
const timestamp = new RegExp(
  `(?<![\\p{L}\\p{N}]|\\d[.:\\/\\-])(?:(?:at|on|um|am|à|le|a las) )?(?:${[
    `${weekday}(?:${date}|${shortDate})(?:t|,? (?:at |um |- )?)${time}(?: ${year})?`,
    `${weekday}${date}`,
    `(?<=(?:\\bts|time|timestamp)"? ?[:=] ?)[12]\\d{9}(?:\\d{3}|\\.\\d{1,9})?`,
    `${hourAndMinute}(?:${seconds}(?:${meridiem})?|${meridiem})${zone}(?:,? (?:${date}|${shortDate}))?`,
    `${time},? (?:${date}|${shortDate})`,
    `(?<=^[\\[\\(]?|(?:^| )(?:at|um|à|las|time:|zeit:) )${time}`,
  ].join('|')})(?![\\p{L}\\p{N}]|[.:\\/]\\d)`,
  'gimv',
)

/** The parts of a text between its dates and times. */
export const betweenTimestamps = (text: string): string[] => text.split(timestamp)

const hex = '[\\da-f]'
/** Numbers that contain letters or a sign: hexadecimal, a UUID, a MAC address, "No. 3" and "+4". */
const number = new RegExp(
  `\\b(?:0x${hex}+|${hex}{8}(?:-${hex}{4}){3}-${hex}{12}|${hex}{2}(?:[:\\-]${hex}{2}){5})\\b|\\bno\\. ?(?=\\d)|\\+(?=\\d)`,
  'g',
)
/** A symbol counts as a word, because `≠` or `❌` can reverse a statement. So can `?`, `!` before a word, and the dashes of a missing value. */
const token = new RegExp(
  `[[\\p{L}\\p{M}]--${unspacedLetter}]+|[^\\s\\p{P}\\p{N}\\p{Cf}\\p{Cc}]|[?？؟]|!(?=\\p{L})|(?<!-)--[.,]?-`,
  'gv',
)

/** The words of a text in order, without case. Two texts with the same words have the same wording. */
export function wordsOf(text: string): string[] {
  const rest = foldCase(betweenTimestamps(tidy(text)).join(' '))
  return rest.replaceAll(number, ' ').match(token) ?? []
}

const loneZero = /(?<![\p{L}\p{N}]|\d[.,:/-])0(?:[.,]0{1,9})?(?!\p{N}|[.,:/-]\d)/gu

/** The words, and each 0 that stands alone: "0 faults" says something else than "3 faults". */
export const wordsAndZerosOf = (text: string): string[] =>
  wordsOf(betweenTimestamps(tidy(text)).join(' ').replaceAll(loneZero, '∅'))
