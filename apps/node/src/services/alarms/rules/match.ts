/** Tests 1 rule against a report. Users' text never becomes a pattern, so the time is linear in the length of the report. */
import { isSameKey } from '@holdfast/api/contract/key-case'
import { type Severity, type SourceRule, severities } from '@holdfast/api/contract/source-rules'
import { betweenTimestamps, foldCase, tidy, unspacedLetter, wordsOf } from '@holdfast/api/contract/wording'
import type { Report } from './report.ts'

/** A letter or digit of a script that separates its words with spaces. */
const wordCharacter = String.raw`[[\p{L}\p{N}\p{M}]--${unspacedLetter}]`
const startsWord = new RegExp(`^${wordCharacter}`, 'v')
const endsWord = new RegExp(`${wordCharacter}$`, 'v')
const placeholder = /\{([^{}]+)\}/g
/** They stand between a name and the phrase or the time beside it. */
const separators = new Set(' :,;|-–—')

const fold = (text: string): string => foldCase(text.normalize('NFC'))
const searchable = (tidied: string): string => foldCase(tidied).replaceAll('\n', ' ')

/** Each rule's phrases as they are searched for. */
const phrasesOfRule = new WeakMap<SourceRule['when'], string[]>()
export const phrasesOf = ({ when }: Pick<SourceRule, 'when'>): string[] =>
  phrasesOfRule.getOrInsertComputed(when, () => (when.contains ?? []).map((each) => searchable(tidy(each))))

const spaced = (words: readonly string[]): string => ` ${words.join(' ')} `

const wordsOfRule = new WeakMap<SourceRule['when'], string[]>()
/** The words of each phrase; none if no phrase has a number. */
const numberedPhrasesOf = ({ when }: SourceRule): string[] =>
  wordsOfRule.getOrInsertComputed(when, ({ contains = [] }) =>
    contains.some((phrase) => /\p{N}/u.test(phrase))
      ? contains.map(wordsOf).flatMap((words) => (words.length > 0 ? spaced(words) : []))
      : [],
  )

interface Span {
  start: number
  end: number
}

export interface FaultKey {
  /** As the sender wrote it, without envelope or timestamp. */
  name: string
  /** The envelope, if the name is the text before a phrase. It may be all that tells 2 machines apart. */
  scope?: string | undefined
  /** The name with envelope and timestamp, if that differs. A stored alarm may have it. */
  whole?: string | undefined
}

/** A report, prepared for all rules of its source. */
export class Matcher {
  readonly #report: Report
  readonly #text: string
  /** `#text` without case and line breaks. Both have each character at the same position. */
  readonly #searchable: string
  readonly #bodyStart: number
  #words: string | undefined
  #fields: Map<string, string> | undefined

  constructor(report: Report) {
    const { text, envelopeLength = 0 } = report
    const envelope = tidy(text.slice(0, envelopeLength))
    this.#report = report
    this.#text = envelope + tidy(text.slice(envelopeLength))
    this.#searchable = searchable(this.#text)
    this.#bodyStart = envelope.length
  }

  /** The text without its envelope. */
  get body(): string {
    return this.#text.slice(this.#bodyStart)
  }

  /** The body, and the names of its attachments. */
  get content(): string {
    return [this.body, ...(this.#report.fileNames ?? [])].join('\n')
  }

  get severity(): Severity {
    return this.#report.severity ?? this.#report.priority
  }

  matches(rule: SourceRule): boolean {
    return this.#meets(rule.when) && this.hasPhrasesOf(rule)
  }

  /** Whether a rule whose phrases have numbers would match if those were the text's. */
  matchesOtherNumbers(rule: SourceRule): boolean {
    const phrases = numberedPhrasesOf(rule)
    if (phrases.length === 0 || !this.#meets(rule.when)) return false
    this.#words ??= spaced(wordsOf(this.body))
    return phrases.every((words) => this.#words?.includes(words))
  }

  #meets({ fields = [], minSeverity = 'low', maxSeverity = 'urgent' }: SourceRule['when']): boolean {
    const severity = severities.indexOf(this.severity)
    return (
      severity >= severities.indexOf(minSeverity) &&
      severity <= severities.indexOf(maxSeverity) &&
      fields.every(({ name, values }) => {
        const value = this.#field(name)
        return (
          value !== undefined && (values.length === 0 || values.some((each) => fold(each) === fold(value)))
        )
      })
    )
  }

  hasPhrasesOf(rule: SourceRule): boolean {
    return phrasesOf(rule).every((phrase) => this.#find(phrase, 0, rule.do === 'ring') !== null)
  }

  /** The lines of the content, split at the rule's own words: its phrases, and the fields that it names. */
  partsBeside(rule: SourceRule): string[] {
    const named = [
      ...(rule.when.fields ?? []).flatMap(({ name, values }) => [name, ...values]),
      ...Array.from(rule.key?.matchAll(placeholder) ?? [], ([, name = '']) => name).filter(
        (name) => this.#field(name) !== undefined,
      ),
    ]
    const spans = [...phrasesOf(rule), ...named.map((each) => searchable(tidy(each)))]
      .flatMap((phrase) => [...this.#findAll(phrase)])
      .sort((a, b) => a.start - b.start)
    const parts: string[] = []
    let from = this.#bodyStart
    for (const { start, end } of spans) {
      // "!OK" is a negation.
      if (start > from) parts.push(this.#text.slice(from, start).replace(/!$/, '¬'))
      from = Math.max(from, end)
    }
    const lines = [...parts, this.#text.slice(from)].flatMap((part) => part.split('\n'))
    // So is "OK: 0".
    return [...lines.map((line) => line.replace(/^ ?: ?0$/, '¬')), ...(this.#report.fileNames ?? [])]
  }

  /** The key of a rule that matches. Undefined: it has none, or the report lacks a field that it names. */
  keyOf(rule: SourceRule): FaultKey | undefined {
    const { key } = rule
    if (key === undefined) return undefined
    // A rule for "Room 12" rings for "Room 12-3" too, but that is another fault.
    if (!key.includes('{') && phrasesOf(rule).some((phrase) => this.#find(phrase) === null)) return undefined
    // A process ID in a syslog tag changes when the sender restarts.
    const envelope = withoutProcessId(this.#text.slice(0, this.#bodyStart))
    // A trap's number names no machine, and its all-clear has another.
    const scope =
      key.includes('{before}') && this.#field('trap') === undefined
        ? trimmed(envelope) || undefined
        : undefined
    const plain = ({ start, end }: Span) => nameIn(this.#text.slice(Math.max(start, this.#bodyStart), end))
    const name = this.#expand(rule, plain)
    if (name === undefined || (name === '' && scope === undefined)) return undefined
    const whole = this.#expand(rule, ({ start, end }) =>
      withoutProcessId(this.#text.slice(start, end)).trim().toLowerCase(),
    )
    // A tag may be the whole name, as in "pump3: tripped".
    return {
      ...(name === '' ? { name: scope ?? '' } : { name, scope }),
      ...(!isSameKey(whole, name) && { whole }),
    }
  }

  #expand(rule: SourceRule, read: (span: Span) => string): string | undefined {
    let isComplete = true
    const expanded = rule.key?.replaceAll(placeholder, (_, name: string) => {
      const value = this.#around(name, phrasesOf(rule)[0], read) ?? this.#field(name)
      isComplete &&= value !== undefined
      return value ?? ''
    })
    return isComplete ? expanded?.replaceAll(/\s+/g, ' ').trim() : undefined
  }

  #field(name: string): string | undefined {
    this.#fields ??= new Map(
      Object.entries(this.#report.fields ?? {})
        .reverse()
        .map(([each, value]) => [fold(each), value]),
    )
    return this.#fields.get(fold(name))
  }

  /**
   * The first occurrence of a phrase as whole words: "OK" is not in "smoke".
   * @param splitsNumbers whether "0" is in "1.0" and "12" in "12/2"
   */
  #find(phrase: string, from = 0, splitsNumbers = false): Span | null {
    const text = this.#searchable
    for (let start = text.indexOf(phrase, from); start >= 0; start = text.indexOf(phrase, start + 1)) {
      const end = start + phrase.length
      if (!splitsNumbers && splitsNumber(text, { start, end })) continue
      if (startsWord.test(phrase) && endsWord.test(text.slice(Math.max(0, start - 2), start))) continue
      if (!endsWord.test(phrase.slice(-2)) || !startsWord.test(text.slice(end, end + 2)))
        return { start, end }
    }
    return null
  }

  *#findAll(phrase: string): Generator<Span> {
    for (let found = this.#find(phrase); found !== null; found = this.#find(phrase, found.end)) yield found
  }

  /** Undefined also if further lines have the phrase beside other words: the report is then about several faults. */
  #around(name: string, phrase: string | undefined, read: (span: Span) => string): string | undefined {
    if ((name !== 'before' && name !== 'after') || phrase === undefined) return undefined
    const text = this.#text
    let value: string | undefined
    for (let found = this.#find(phrase); found !== null;) {
      const lineEnd = (text.indexOf('\n', found.end) + 1 || text.length + 1) - 1
      const lineStart = text.lastIndexOf('\n', found.start) + 1
      const next = read(
        name === 'before' ? { start: lineStart, end: found.start } : { start: found.end, end: lineEnd },
      )
      value ??= next
      if (foldCase(next) !== foldCase(value)) return undefined
      found = this.#find(phrase, lineEnd)
    }
    return value
  }
}

/** Whether a span begins or ends inside a number, or leaves out its minus sign. */
const splitsNumber = (text: string, { start, end }: Span): boolean =>
  /(?:\d[.,:/-]|(?:^|[ (=:])[-−])\d$/.test(text.slice(Math.max(0, start - 2), start + 1)) ||
  /^\d[.,:/-]\d/.test(text.slice(end - 1, end + 2))

const withoutProcessId = (text: string): string => text.replace(/\[\d{1,10}\]:/, ':')

function trimmed(text: string): string {
  let [start, end] = [0, text.length]
  while (separators.has(text[start] ?? '')) start += 1
  while (end > start && separators.has(text[end - 1] ?? '')) end -= 1
  return text.slice(start, end)
}

/** The brackets around a timestamp go with it. */
const nameIn = (text: string): string =>
  trimmed(
    betweenTimestamps(text)
      .join('\0')
      .replaceAll(/[[(]\0[\])]|\0/g, ' '),
  )
