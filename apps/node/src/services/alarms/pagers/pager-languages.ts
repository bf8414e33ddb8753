/** The language of each user's pagers. Translations are read from the built UI when a pager first needs them. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Sentences,
  sentenceTranslator,
  type Translate,
} from '@holdfast/api/client/translation/frozen-sentences'
import { createRenderer, type Render, type RendererOptions } from '@holdfast/api/client/translation/render'
import { inEnglish, type TextValue } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import { accountLanguages } from '../../../state/preferences.ts'

/** Renders the node's texts in 1 language. */
export interface Say extends Render {
  /** For entries without an ID and values. */
  translateFrozen: Translate
}

type Messages = RendererOptions['messages']

export interface Catalogues {
  messages: Messages
  frozen(): Sentences
}

export function createSay(
  language: string,
  { messages, frozen }: Catalogues,
  nameOf: RendererOptions['nameOf'],
): Say {
  let translate: Translate | undefined
  const translateFrozen: Translate = (text) => {
    translate ??= sentenceTranslator(frozen())
    return translate(text)
  }
  return Object.assign(createRenderer({ locale: language, messages, nameOf, isLocalTime: false }), {
    translateFrozen,
  })
}

export const english: Say = Object.assign((text: TextValue) => inEnglish(text), {
  translateFrozen: () => null,
})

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
    const messages = this.#read<Messages>(`${language}.node.json`)
    if (messages === null) return english
    const frozen = () => this.#read<Sentences>(`${language}.frozen.json`) ?? {}
    return createSay(language, { messages, frozen }, (id) => this.#o.directory.people.get(id)?.displayName)
  }

  /** A missing translation must not stop an alarm. apps/admin/locales/compile.ts writes the files. */
  #read<Catalogue>(file: string): Catalogue | null {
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
