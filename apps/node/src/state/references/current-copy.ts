/** Derives what an entry should say now from the messages that it quotes and the people whom it names. It writes nothing. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import { firstEscalated } from '../alarm-policy.ts'
import { type Alarm, isReopened } from '../alarms/alarm.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { alarmText } from '../alarms/alarm-view.ts'
import type { Applying } from '../applying.ts'
import { retentionDaysOf } from '../facility-settings.ts'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import {
  fileQuoteOf,
  fitted,
  isShortened,
  mapTexts,
  quoteOf,
  quotesText,
  withoutNames,
} from './text-parts.ts'

export const deletedQuote = msg`This message was deleted.`
export const correctedQuote = (text: string | NodeText): NodeText => msg`Corrected: ${text}`
export const withheldQuote = msg`This message was changed.`
const deletedFiles = msg`a deleted file`
const dayMs = 86_400_000

export interface Copy {
  channelId: string
  body: string
  data: MessageData
  /** Only while it arrives: when it was written. Its originals may then still be queued at its site. */
  writtenAt?: number
}

type Original = Row<'message', 'key' | 'sender' | 'clientId' | 'revision' | 'body' | 'data'>
const originalSql = 'SELECT key, sender, clientId, revision, body, data FROM message'

export class CurrentCopy {
  readonly #applying: Applying
  readonly #rows: AlarmRows
  readonly #copy: Copy
  readonly #isErased = (id: string): boolean => this.#applying.directory.people.get(id)?.status === 'erased'

  constructor(applying: Applying, copy: Copy) {
    this.#applying = applying
    this.#rows = new AlarmRows(applying)
    this.#copy = copy
  }

  get isEscalation(): boolean {
    return this.#copy.data.escalates !== undefined
  }

  /** Whether the message that opened its alarm is deleted or has expired. */
  get isOriginalGone(): boolean {
    const { escalates } = this.#copy.data
    return escalates !== undefined && this.#find(alarmId(escalates)) === 'gone'
  }

  /** Whether no report of its alarm remains. */
  get isAlarmGone(): boolean {
    const { escalates } = this.#copy.data
    if (escalates === undefined || !this.isOriginalGone) return false
    const alarm = this.#rows.ofRef(escalates)
    return alarm === undefined || this.#newestReport(alarm) === undefined
  }

  /** Whether the alarm that it escalates is still open. */
  get isOriginalOpen(): boolean {
    const { escalates } = this.#copy.data
    return escalates !== undefined && this.#rows.ofRef(escalates)?.closed === null
  }

  /** Null: it is a text without ID and values. @param isNeeded it still rings, so it must show a text if the alarm has one */
  text(isNeeded = false): NodeText | null {
    const { nodeText } = this.#copy.data
    if (nodeText === undefined) return null
    const replaced = (fallback?: NodeText) =>
      mapTexts(withoutNames(nodeText, this.#isErased), (part) => {
        if (part.quotesFiles !== undefined) return this.#files(part, part.quotesFiles)
        if (part.quotes === undefined) return part
        const current = this.#quote(part, part.quotes)
        if (current !== deletedQuote || fallback === undefined) return current
        const first = fallback
        fallback = undefined
        return first
      })
    const text = replaced()
    return fitted(isNeeded && !quotesText(text) ? replaced(this.remainingQuote()) : text)
  }

  /** Whether its recipients may still receive a text of the alarm's channel. */
  mayReceive(key: number): boolean {
    const { directory } = this.#applying
    const source = directory.channelsByNo.get(channelNoOf(key))?.id ?? ''
    const { steps } = directory.settings.get(`alarms.policy.${source}`)
    return steps.some(({ people, channels, targets }) => {
      const named = [...people, ...channels][targets.indexOf(this.#copy.channelId)]
      return named !== undefined && firstEscalated(directory, source, named) <= seqOf(key)
    })
  }

  #quote(part: NodeText, subject: string): NodeText {
    const original = this.#find(subject)
    if (original === 'gone') return deletedQuote
    if (original === undefined || this.#isAhead()) return part
    const content = this.#contentOf(original)
    const [shown, current] = [inEnglish(part), inEnglish(content)]
    const forms = [current, inEnglish(correctedQuote(current))]
    if (forms.some((form) => form === shown || isShortened(this.#copy.body, shown, form))) return part
    // A duty notice never gets new text, so a stolen edge node cannot request a message through one.
    if (!this.isEscalation) return original.revision === null ? part : withheldQuote
    if (!this.mayReceive(original.key)) return withheldQuote
    // Without a revision, an erasure has removed a file's name.
    return quoteOf(subject, original.revision === null ? content : correctedQuote(content))
  }

  #files(part: NodeText, subject: string): NodeText {
    const original = this.#find(subject)
    if (original === 'gone') return deletedFiles
    if (original === undefined || this.#copy.writtenAt !== undefined) return part
    const files = this.#rows.files(
      { channelNo: channelNoOf(original.key), senderNo: original.sender },
      seqOf(original.key),
    )
    const names = fileNames(files)
    if (names === inEnglish(part)) return part
    return files.length > 0 && this.mayReceive(original.key) ? fileQuoteOf(subject, names) : deletedFiles
  }

  /** After a deletion, an open alarm shows its previous message again. */
  remainingQuote(): NodeText | undefined {
    const { escalates } = this.#copy.data
    const alarm = escalates && this.#rows.ofRef(escalates)
    if (escalates === undefined || alarm === undefined) return undefined
    const key = messageKey(alarm.channelNo, this.#newestReport(alarm) ?? 0)
    const row = this.#applying.get<Original>(`${originalSql} WHERE key = ? AND body <> ''`, key)
    if (row === undefined || !this.mayReceive(key)) return undefined
    return quoteOf(alarmId({ from: escalates.from, id: row.clientId }), this.#contentOf(row))
  }

  #newestReport(alarm: Alarm): number | undefined {
    const floor = this.#applying.directory.channelsByNo.get(alarm.channelNo)?.floor
    return this.#rows.remainingReports(alarm, 1, floor)[0]
  }

  /** A site forwards urgent messages first, so an escalation may precede the edit whose text it has. */
  #isAhead(): boolean {
    const { data, writtenAt } = this.#copy
    const { from = '', revision } = data.escalates ?? {}
    return (
      writtenAt !== undefined &&
      revision !== undefined &&
      !isReopened({ id: '', revision }) &&
      this.#row(alarmId({ from, id: revision })) === undefined
    )
  }

  /** Undefined: it has not arrived from its site. */
  #find(subject: string): Original | 'gone' | undefined {
    const { directory, at } = this.#applying
    const { data, writtenAt = at } = this.#copy
    const row = this.#row(subject)
    const channel = data.escalates
      ? directory.channels.get(data.escalates.channel)
      : row && directory.channelsByNo.get(channelNoOf(row.key))
    if (channel === undefined) return undefined
    if (row !== undefined)
      return row.body === '' || channelNoOf(row.key) !== channel.no || seqOf(row.key) < channel.floor
        ? 'gone'
        : row
    const isTooOld = at - writtenAt > (retentionDaysOf(directory, channel) ?? Infinity) * dayMs
    return isTooOld || (data.escalates?.seq ?? Infinity) < channel.floor ? 'gone' : undefined
  }

  #contentOf(original: Original): string | NodeText {
    const content = contentOf(original)
    return typeof content === 'string' ? content : withoutNames(content, this.#isErased)
  }

  #row(subject: string): Original | undefined {
    const [from = '', clientId] = subject.split(' ')
    const sender = this.#applying.directory.people.get(from)?.no ?? 0
    return this.#applying.get<Original>(`${originalSql} WHERE sender = ? AND clientId = ?`, sender, clientId)
  }
}

/** What a quote of this message says. */
export function contentOf({ body, data: json }: Pick<Original, 'body' | 'data'>): string | NodeText {
  const data: MessageData = JSON.parse(json ?? '{}')
  return data.nodeText ?? alarmText({ body, data })
}
