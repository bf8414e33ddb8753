/** Finds the wordings in a source's recent messages that its rules would quiet if someone confirmed them. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { UnconfirmedWording } from '@holdfast/api/contract/equipment'
import type { FileView } from '@holdfast/api/contract/files'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { entryKinds } from '@holdfast/api/contract/protocol'
import {
  isLongWording,
  type NewWording,
  type SourceRule,
  sourceRuleLimits,
  type Wording,
} from '@holdfast/api/contract/source-rules'
import { prepared } from '@holdfast/db'
import type { Clock } from '../../../platform/clock.ts'
import { subkeySeparator } from '../../../state/alarms/alarm.ts'
import { firstReadable, mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import type { KnownFaultsOptions } from './known-faults.ts'
import { Matcher } from './match.ts'
import { fieldsOfLines, type Report } from './report.ts'
import {
  isCovered,
  type Knowledge,
  newWordingOf,
  quietsByWords,
  ruleIdOf,
  stemOf,
  wholeTextOf,
  wordingOf,
} from './wordings.ts'

const reviewLimits = {
  /** The latest entries of a channel. */
  entries: 200_000,
  /** The entries that are read in 1 turn of the main thread. */
  slice: 250,
  /** Of 1 source; the most frequent are listed. */
  wordings: 1000,
  /** Of 1 source, the texts that are longer than a stored wording; the first found are listed. */
  longTexts: 250,
} as const
const dayMs = 86_400_000

export interface ReviewOptions extends KnownFaultsOptions {
  clock: Pick<Clock, 'now'>
}

interface Stored {
  kind: number
  at: number
  clientId: string
  body: string
  data: string | null
  files: string | null
}

/** What is left of a report in a message or in the input log. */
type Shown = Pick<Report, 'text' | 'fileNames'>

/** For 1 source and 1 reader. */
export class Review {
  readonly #o: ReviewOptions
  readonly #rules: readonly SourceRule[]
  readonly #ruleIds: string[]
  readonly #known: Knowledge
  readonly #found = new Map<string, UnconfirmedWording>()
  #longTexts = 0

  constructor(options: ReviewOptions, rules: readonly SourceRule[], known: Knowledge) {
    this.#o = options
    this.#rules = rules
    this.#ruleIds = rules.map(ruleIdOf)
    this.#known = known
  }

  /** The most frequent first. */
  get wordings(): UnconfirmedWording[] {
    return [...this.#found.values()]
      .sort((a, b) => b.count - a.count || b.lastAt - a.lastAt)
      .slice(0, reviewLimits.wordings)
  }

  async addChannel(program: PersonRecord, channel: ChannelRecord, readerNo: number): Promise<void> {
    const { db, clock } = this.#o
    const since = clock.now() - sourceRuleLimits.reviewDays * dayMs
    const sql = `SELECT kind, at, clientId, files, iif(sender = :sender AND revision IS NULL, body, '') AS body, iif(sender = :sender, data) AS data
      FROM message WHERE key BETWEEN :from AND :to ORDER BY key DESC`
    const oldest = channel.head - reviewLimits.entries
    for (let to = channel.head; to > oldest && mayRead(channel, readerNo); to -= reviewLimits.slice) {
      const from = Math.max(firstReadable(channel, readerNo), to - reviewLimits.slice + 1)
      if (from > to) return
      const range = { sender: program.no, from: messageKey(channel.no, from), to: messageKey(channel.no, to) }
      for (const message of prepared(db, sql).all(range) as Stored[]) {
        if (message.at < since) return
        if (entryKinds[message.kind] === 'text' && message.body !== '') this.#addMessage(message)
      }
      await nextTurn()
    }
  }

  /** An input counts only if no message has its wording, because most inputs are also messages. */
  addInput(wording: NewWording, report: Shown, at: number): void {
    if (!this.#found.has(stemOf(wording.id))) this.#add(wording, report, at)
  }

  #addMessage({ at, clientId, body, data, files }: Stored): void {
    const { ack, alarmKey, fault }: MessageData = JSON.parse(data ?? '{}')
    if (ack !== undefined && !fault?.newWording) return
    const fileNames = (JSON.parse(files ?? '[]') as FileView[]).map(({ name }) => name)
    const report = { ...this.#o.reportOf(body, clientId), fileNames }
    if (fault?.newWording) this.#add(fault.newWording, report, at)
    if (ack !== undefined) return
    // A message keeps neither its severity nor all of its fields, so only a rule's phrases are compared.
    const matcher = new Matcher({
      ...report,
      priority: 'normal',
      severity: 'low',
      fields: fieldsOfLines(report.text),
    })
    const name = alarmKey?.split(subkeySeparator, 1)[0]
    const rules = this.#rules.filter((rule) => quietsByWords(rule) && matcher.hasPhrasesOf(rule))
    const isNew = (rule: SourceRule) =>
      newWordingOf(rule, matcher, this.#known, matcher.keyOf(rule)?.name ?? name)
    if (rules[0] && rules.every(isNew)) this.#add(wordingOf(rules[0], matcher.content), report, at)
  }

  #add(wording: Wording & Partial<NewWording>, report: Shown, at: number): void {
    const { id, rule } = wording
    const index = this.#ruleIds.indexOf(rule)
    const own = this.#rules[index]
    if (own === undefined || isCovered(this.#known, id)) return
    const text = this.#found.get(stemOf(id))?.text ?? this.#textOf(own, wording, report)
    if (text === undefined) return
    const found = this.#found.getOrInsert(stemOf(id), {
      id,
      rule,
      text,
      position: index + 1,
      action: wording.action ?? own.do,
      count: 0,
      lastAt: at,
    })
    found.count += 1
    // The greater ID has the higher severity.
    if (id > found.id) found.id = id
    found.lastAt = Math.max(found.lastAt, at)
  }

  /** Nobody may confirm words that they were not shown, so a wording is listed with its whole text or not at all. */
  #textOf(rule: SourceRule, wording: Wording, { text, fileNames }: Shown): string | undefined {
    if (!isLongWording(wording)) return wording.text
    if (this.#longTexts >= reviewLimits.longTexts) return undefined
    const whole = wholeTextOf(rule, wording, new Matcher({ text, fileNames, priority: 'normal' }).content)
    if (whole === undefined || whole.length > sourceRuleLimits.reviewTextLength) return undefined
    this.#longTexts += 1
    return whole
  }
}
