/** Tests 1 rule against a report. Users' text never becomes a pattern, so the time is linear in the length of the report. */
import { type SourceRule, severities } from '@holdfast/api/contract/source-rules'
import type { Report } from './report.ts'

/** A letter or digit of a script that separates its words with spaces. */
const wordCharacter = String.raw`[[\p{L}\p{N}\p{M}]--[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Thai}\p{scx=Lao}\p{scx=Khmer}\p{scx=Myanmar}]]`
const startsWord = new RegExp(`^${wordCharacter}`, 'v')
const endsWord = new RegExp(`${wordCharacter}$`, 'v')

const fold = (text: string): string => text.normalize('NFC').toLowerCase()

/** A report, prepared for all rules of its source. */
export class Matcher {
  readonly #report: Report
  /** With single spaces. Lower case can change a text's length, so keys are cut from this form too. */
  #folded: string | undefined
  #fields: Map<string, string> | undefined

  constructor(report: Report) {
    this.#report = report
  }

  matches({ when: { contains = [], fields = [], minSeverity = 'low' } }: SourceRule): boolean {
    const { severity = this.#report.priority } = this.#report
    return (
      severities.indexOf(severity) >= severities.indexOf(minSeverity) &&
      fields.every(({ name, values }) => {
        const value = this.#field(name)
        return (
          value !== undefined && (values.length === 0 || values.some((each) => fold(each) === fold(value)))
        )
      }) &&
      contains.every((phrase) => this.#find(phrase) !== null)
    )
  }

  /** The key of a rule that matches. Undefined: it has none, or the report lacks a field that it names. */
  keyOf({ key, when }: SourceRule): string | undefined {
    let isComplete = true
    const expanded = key?.replaceAll(/\{([^{}]+)\}/g, (_, name: string) => {
      const value = this.#around(name, when.contains?.[0]) ?? this.#field(name)
      isComplete &&= value !== undefined
      return value ?? ''
    })
    return (isComplete && expanded?.replaceAll(/\s+/g, ' ').trim()) || undefined
  }

  get #text(): string {
    this.#folded ??= fold(this.#report.text).replaceAll(/[^\S\n]+/g, ' ')
    return this.#folded
  }

  #field(name: string): string | undefined {
    this.#fields ??= new Map(
      Object.entries(this.#report.fields ?? {})
        .reverse()
        .map(([each, value]) => [fold(each), value]),
    )
    return this.#fields.get(fold(name))
  }

  /** The first occurrence of a phrase as whole words: "OK" is not in "smoke". */
  #find(phrase: string, from = 0): { start: number; end: number } | null {
    const [text, words] = [this.#text, fold(phrase).replaceAll(/\s+/g, ' ')]
    const [checksStart, checksEnd] = [startsWord.test(words), endsWord.test(words)]
    for (let start = text.indexOf(words, from); start >= 0; start = text.indexOf(words, start + 1)) {
      const end = start + words.length
      if (checksStart && endsWord.test(text.slice(Math.max(0, start - 2), start))) continue
      if (!checksEnd || !startsWord.test(text.slice(end, end + 2))) return { start, end }
    }
    return null
  }

  /** Undefined also if further lines have the phrase beside other words: the report is then about several faults. */
  #around(name: string, phrase: string | undefined): string | undefined {
    if ((name !== 'before' && name !== 'after') || phrase === undefined) return undefined
    const text = this.#text
    const values = new Set<string>()
    for (let found = this.#find(phrase); found !== null && values.size < 2;) {
      const lineEnd = (text.indexOf('\n', found.end) + 1 || text.length + 1) - 1
      const lineStart = text.lastIndexOf('\n', found.start) + 1
      // A process ID in a syslog tag changes when the sender restarts.
      const before = text.slice(lineStart, found.start).replace(/\[\d{1,10}\]:/, ':')
      values.add((name === 'before' ? before : text.slice(found.end, lineEnd)).trim())
      found = this.#find(phrase, lineEnd)
    }
    return values.size === 1 ? [...values][0] : undefined
  }
}
