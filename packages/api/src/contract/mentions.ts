/** Mentions: their syntax, and whom they address. Has no schemas, so that any client can load it. */

import { clientLimits } from './client-limits.ts'
import { fencedBlocks } from './code-fences.ts'
import { plainName } from './name-text.ts'

/** `@channel` addresses every member, even if a person or group has this name. */
export const channelMention = 'channel'
/** These mean `@channel` unless a person or group has the name. */
export const channelAliases: readonly string[] = ['all', 'here', 'everyone']

export interface Mentions {
  /** Person IDs; only members of the channel. */
  people?: string[]
  /** Those of `people` who are mentioned as the holders of a duty role. */
  holders?: string[]
  /** Group IDs. */
  groups?: string[]
  channel?: true
  /** The ID behind each name in the text, for highlighting. */
  names?: Record<string, string>
  /** ID of the person whose message this one answers. Never a program. */
  repliedTo?: string
  /** For each person ID, group ID or `channel` that an edit has added: the client ID of that edit. */
  added?: Record<string, string>
}

/** The IDs of the people and groups that are addressed, and `channel`. */
export const mentionTargets = ({ people = [], groups = [], channel, repliedTo }: Mentions = {}): string[] => [
  ...people,
  ...groups,
  ...(channel ? [channelMention] : []),
  ...(repliedTo ? [repliedTo] : []),
]

/** A user with the IDs of their groups, such as `client.person`. */
export interface MentionedUser {
  id: string
  groups?: readonly string[] | undefined
}

/** Whether a stored or queued message of somebody else mentions the user: directly, by group, by `@channel` or as a reply. */
export function mentionsUser(
  entry: { from: string; kind: string; data?: { mentions?: Mentions } | undefined },
  user: MentionedUser | null | undefined,
): boolean {
  const mentions = entry.data?.mentions
  if (!mentions || !user || entry.kind !== 'text' || entry.from === user.id) return false
  return (
    mentions.channel === true ||
    mentions.repliedTo === user.id ||
    (mentions.people?.includes(user.id) ?? false) ||
    (mentions.groups?.some((id) => user.groups?.includes(id)) ?? false)
  )
}

/** Whether this entry is the first of its message to mention the user: the message itself, or the edit that added the mention. */
export function addsMention(
  entry: Parameters<typeof mentionsUser>[0] & { id: string },
  user: MentionedUser,
): boolean {
  const { added, ...mentions } = entry.data?.mentions ?? {}
  if (added === undefined || entry.from === user.id) return mentionsUser(entry, user)
  const edits = mentionTargets(mentions)
    .filter((id) => id === channelMention || id === user.id || user.groups?.includes(id))
    .map((id) => added[id])
  return edits.includes(undefined) ? entry.kind === 'text' : entry.kind === 'edit' && edits.includes(entry.id)
}

export interface FoundMention<Target> {
  /** Offsets of `@name` in the text. */
  start: number
  end: number
  name: string
  target: Target
}

/** Input methods for Chinese and Japanese type the full-width sign. */
export const atSign = /[@＠]/

/** A character of a script that has no spaces between words, or of Korean, which attaches particles to names. */
export const unspaced = String.raw`[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}ーｰﾞﾟ\u3099\u309a]`
const addressOrMention = /\bhttps?:\/\/[^\s、。，！？]+|[@＠][\p{L}\p{N}][\p{L}\p{M}\p{N}._-]*/giu
/** The end of the local part of an e-mail address, or of a path. */
const attached = /(?:[\p{L}\p{M}\p{N}][._+-]?|[/\\@＠=])$/u
const endsUnspaced = new RegExp(`${unspaced}[._+-]?$`, 'u')
/** As in "ポンプP3@bo". */
const endsInNumber = new RegExp(String.raw`${unspaced}[A-Z-]{0,3}\p{Nd}+$`, 'u')
/** A name may end in punctuation, but so does a sentence, as in "@bo...". */
const afterName = new RegExp(String.raw`^(?!\p{M})[._-]{0,3}(?:$|${unspaced})`, 'u')
const restOfDomain = new RegExp(String.raw`^${unspaced}*\.\p{L}`, 'u')

/** Whether an `@` at this offset may begin a mention. */
export const beginsMention = (text: string, offset: number): boolean =>
  findMentions(`${text.slice(0, offset)}@x`, () => true).at(-1)?.start === offset

/**
 * Finds the mentions outside code, URLs and e-mail addresses, in linear time.
 * @param resolve gets a normalised name; undefined: the name stays text
 */
export function findMentions<Target>(
  text: string,
  resolve: (name: string) => Target | undefined,
): FoundMention<Target>[] {
  if (!atSign.test(text)) return []
  const found: FoundMention<Target>[] = []
  let previousEnd: number | undefined
  for (const { 0: match, index: start } of withoutCode(text).matchAll(addressOrMention)) {
    if (!atSign.test(match.charAt(0))) continue
    const before = text.slice(Math.max(0, start - 3), start)
    const followsText =
      endsUnspaced.test(before) || endsInNumber.test(text.slice(Math.max(0, start - 12), start))
    const continuesList = previousEnd === start - 1 && /[/+]$/.test(before)
    if (attached.test(before) && !followsText && !continuesList) continue
    previousEnd = start + match.length
    // As in "@bo@example.org".
    const isLocalPart = atSign.test(text.charAt(previousEnd))
    if (isLocalPart && !endsUnspaced.test(match)) continue
    for (const [name, length] of namesIn(match, followsText)) {
      const target = resolve(name)
      if (target === undefined) continue
      found.push({ start, end: start + length, name, target })
      break
    }
  }
  return found
}

/**
 * The names that `@word` may begin with, longest first, and their typed lengths. Beside an unspaced script, a name can end anywhere.
 * @param mayBeAddress the word is not split if it looks like a domain
 */
function* namesIn(word: string, mayBeAddress: boolean): Generator<[name: string, length: number]> {
  for (let end = Math.min(word.length, clientLimits.nameLength + 4); end > 1; end--) {
    const [typed, rest] = [word.slice(1, end), word.slice(end)]
    const canEnd = afterName.test(rest) || (endsUnspaced.test(typed) && !/^\p{M}/u.test(rest))
    if (!canEnd || (mayBeAddress && restOfDomain.test(rest))) continue
    const name = plainName(typed)
    yield [name, end]
    if (/[０-ｚ]/.test(name)) yield [name.normalize('NFKC'), end]
  }
}

const blank = (text: string): string => ' '.repeat(text.length)
/** A fence may be inside a quote or a list item. */
const fenceLine = /^(?:[ \t>]|[-+*] |\d{1,9}[.)] ){0,32}(`{3,}(?=[^`]*$)|~{3,})(.*)/

/** Replaces fenced and inline code with spaces, so that offsets stay. Applies to plain text too. */
function withoutCode(text: string): string {
  if (!/`|~~~/.test(text)) return text
  let outside = ''
  for (const { start, end } of fencedBlocks(text))
    outside += text.slice(outside.length, start) + ' '.repeat(end - start)
  outside += text.slice(outside.length)
  let open: string | null = null
  const lines = outside.split('\n').map((line) => {
    const [, fence, rest = ''] = fenceLine.exec(line) ?? []
    if (open === null && fence === undefined) return line
    if (open === null) open = fence ?? null
    else if (fence?.startsWith(open) && rest.trim() === '') open = null
    return blank(line)
  })
  // A code span ends with its paragraph.
  const paragraphs: string[][] = [[]]
  for (const line of lines) {
    paragraphs.at(-1)?.push(line)
    if (line.trim() === '') paragraphs.push([])
  }
  return paragraphs.flatMap((each) => (each.length === 0 ? [] : withoutSpans(each.join('\n')))).join('\n')
}

/** A run of backticks opens a span that the next run of the same length closes (CommonMark, section 6.1). */
function withoutSpans(paragraph: string): string {
  const runs = [...paragraph.matchAll(/`+/g)]
  const lastOfLength = new Map(runs.map((run) => [run[0].length, run]))
  let result = ''
  let open: RegExpExecArray | null = null
  for (const run of runs) {
    if (open === null) open = lastOfLength.get(run[0].length) === run ? null : run
    else if (run[0] === open[0]) {
      const end = run.index + run[0].length
      result += paragraph.slice(result.length, open.index) + ' '.repeat(end - open.index)
      open = null
    }
  }
  return result + paragraph.slice(result.length)
}
