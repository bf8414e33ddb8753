/** The language of each user's pagers. Translations are read from the built UI when a pager first needs them. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createRenderer, type Render, type RendererOptions } from '@holdfast/api/client/translation/render'
import { inEnglish } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import { accountLanguages } from '../../../state/preferences.ts'

/** Renders the node's texts in 1 language. */
export type Say = Render

type Messages = RendererOptions['messages']

export const createSay = (language: string, messages: Messages, nameOf: RendererOptions['nameOf']): Say =>
  createRenderer({ locale: language, messages, nameOf, isLocalTime: false })

export const english: Say = (text) => inEnglish(text)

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

  #load(language: string): Say {
    const messages = this.#read(`${language}.node.json`)
    if (messages === null) return english
    return createSay(language, messages, (id) => this.#o.directory.people.get(id)?.displayName)
  }

  /** A missing translation must not stop an alarm. apps/admin/locales/compile.ts writes the files. */
  #read(file: string): Messages | null {
    const { uiFolder, logger } = this.#o
    try {
      if (uiFolder === null) throw new Error('The browser UI is not built.')
      return JSON.parse(readFileSync(join(uiFolder, 'locales', file), 'utf8'))
    } catch (error) {
      logger.warn({ err: error, file }, 'pagers use English, because the translation is unreadable')
      return null
    }
  }
}
