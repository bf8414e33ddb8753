/** The language of each user's pagers. Translations are read from the built UI when a pager first needs them. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  fillIn,
  type Sentences,
  sentenceTranslator,
  type Translate,
} from '@holdfast/api/client/translation/sentences'
import { deadlineParts, formatDeadline } from '@holdfast/api/contract/deadline'
import type Database from 'better-sqlite3'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import { accountLanguages } from '../../../state/preferences.ts'

/** A template tag that translates. `npm run docs` adds each template whose tag is named `say` to the PO files. */
export interface Say {
  (literals: TemplateStringsArray, ...values: (string | number)[]): string
  /** For text that the node has stored in English. */
  translate: Translate
  deadline(ms: number): string
}

export function createSay(language: string, templates: Sentences, translate: Translate): Say {
  const known = new WeakMap<TemplateStringsArray, string>()
  const tag = (literals: TemplateStringsArray, ...values: (string | number)[]) => {
    let text = known.get(literals)
    if (text === undefined) {
      const source = literals.reduce((start, literal, at) => `${start}{${at - 1}}${literal}`)
      text = templates[source] ?? source
      known.set(literals, text)
    }
    return values.length === 0 ? text : fillIn(text, (name) => values[Number(name)])
  }
  const deadline = (ms: number) => {
    if (language === 'en') return formatDeadline(ms)
    const { count, unit } = deadlineParts(ms)
    return count.toLocaleString(language, { style: 'unit', unit, numberingSystem: 'latn' })
  }
  return Object.assign(tag, { translate, deadline })
}

export const english = createSay('en', {}, () => null)

/** Keeps 1 rendering of an object for each language. */
export class Renderings<Source extends object, Result> {
  readonly #byLanguage = new Map<Say, WeakMap<Source, Result>>()

  get(source: Source, say: Say, render: () => Result): Result {
    const results = this.#byLanguage.get(say) ?? new WeakMap<Source, Result>()
    let result = results.get(source)
    if (result === undefined) {
      result = render()
      this.#byLanguage.set(say, results.set(source, result))
    }
    return result
  }
}

export interface PagerLanguagesOptions {
  directory: Directory
  db: Database.Database
  logger: Pick<Logger, 'warn'>
  /** Null: the UI is not built. */
  uiFolder: string | null
}

export class PagerLanguages {
  readonly #o: PagerLanguagesOptions
  readonly #byLanguage = new Map([['en', english]])
  /** An alarm to thousands should not read their preferences. */
  readonly #byPerson = new Map<number, Say>()

  constructor(options: PagerLanguagesOptions) {
    this.#o = options
  }

  of(personNo: number): Say {
    let say = this.#byPerson.get(personNo)
    if (say === undefined) {
      const { db, directory } = this.#o
      const { browserLanguage = 'en', language = browserLanguage } = accountLanguages(
        db,
        directory.peopleByNo.get(personNo)?.id ?? '',
      )
      say = this.#byLanguage.get(language) ?? this.#load(language)
      this.#byLanguage.set(language, say)
      this.#byPerson.set(personNo, say)
    }
    return say
  }

  preferencesChanged(personId: string): void {
    this.#byPerson.delete(this.#o.directory.people.get(personId)?.no ?? 0)
  }

  /** A missing translation must not stop an alarm. */
  #load(language: string): Say {
    try {
      return createSay(
        language,
        this.#read(`${language}.pager.`),
        sentenceTranslator(this.#read(`${language}.server.`)),
      )
    } catch (error) {
      this.#o.logger.warn(
        { err: error, language },
        'pagers use English, because the translation is unreadable',
      )
      return english
    }
  }

  /** The second line of a part is its JSON (apps/admin/locales/compile.ts). */
  #read(prefix: string): Sentences {
    if (this.#o.uiFolder === null) throw new Error('The browser UI is not built.')
    const folder = join(this.#o.uiFolder, 'locales')
    const file = readdirSync(folder).find((name) => name.startsWith(prefix) && name.endsWith('.js'))
    return JSON.parse(readFileSync(join(folder, file ?? prefix), 'utf8').split('\n')[1] ?? '')
  }
}
