/** Walks through the messages, reactions and pins of an export in time order, and proposes those that the state lacks. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { plainFileName } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import type { ImportKind } from '@holdfast/api/contract/imports'
import { limits } from '@holdfast/api/contract/limits'
import { findMentions } from '@holdfast/api/contract/mentions'
import type Database from 'better-sqlite3'
import { maxPins } from '../../../state/apply/messages.ts'
import type { ChannelRecord } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { admitFile, type Sum } from '../../../state/file-rules.ts'
import {
  type ImportedEntry,
  type ImportedFile,
  pinCountSql,
  type RefusedEntry,
  tooManyPins,
} from '../../../state/imports/import-entries.ts'
import { isUnfinishedImport } from '../../../state/imports/imported.ts'
import { messageKey, seqOf } from '../../../state/keys.ts'
import type { PlannedChannels } from './import-channels.ts'
import type { PlannedPeople } from './import-people.ts'
import type { ImportRun } from './import-run.ts'
import type { StagedAttachment, StagedEntry, StagedMessage, StagedPin } from './staged-export.ts'

/** One command is in flight at a time, so a live message waits for at most this much. */
const entriesPerCommand = 250
const charactersPerCommand = 100_000
const dayMs = 86_400_000

const countedAs = { message: 'messages', reaction: 'reactions', pin: 'pins' } as const satisfies Record<
  StagedEntry['kind'],
  ImportKind
>

export class EntryImport {
  readonly #run: ImportRun
  readonly #people: PlannedPeople
  readonly #channels: PlannedChannels
  /** New names by the name in the export. */
  readonly #renamed = new Map<string, string>()
  readonly #stored: Database.Statement<[number, string], { key: number; files: string | null }>
  /** Pins by the index of the staged channel, with those that are not proposed yet. */
  readonly #pins = new Map<number, number>()
  /** Messages that retention would delete at once, by the index of the staged channel. */
  readonly #expired = new Map<number, number>()
  #expiredFiles = 0
  /** Bytes of files that the state does not know yet, by the person's id; in total under the empty id. */
  readonly #pendingBytes = new Map<string, number>()
  #batch: { staged: StagedEntry; entry: ImportedEntry }[] = []
  #characters = 0

  constructor(run: ImportRun, people: PlannedPeople, channels: PlannedChannels) {
    this.#run = run
    this.#people = people
    this.#channels = channels
    this.#stored = run.db.prepare('SELECT key, files FROM message WHERE sender = ? AND clientId = ?')
    for (const { index, name } of run.staged.people) {
      const actual = people[index]?.name ?? name
      if (actual !== name) this.#renamed.set(name, actual)
    }
  }

  async run(): Promise<void> {
    const { staged, onProgress, pause } = this.#run
    for (let position = 0; position < staged.totals.entries; ) {
      const entries = staged.entries(position, entriesPerCommand)
      for (const entry of entries) {
        if (!this.#isWanted(entry)) continue
        const hasFiles = entry.kind === 'message' && entry.attachments.length > 0
        this.#add(entry, hasFiles ? await this.#storeFiles(entry) : [])
        if (this.#characters >= charactersPerCommand) await this.#flush()
      }
      await this.#flush()
      position = entries.at(-1)?.position ?? staged.totals.entries
      onProgress(position)
      await pause()
    }
    this.#reportRetention()
  }

  #channelOf({ channel }: StagedEntry): ChannelRecord | undefined {
    return this.#run.directory.channels.get(this.#channels[channel] ?? '')
  }

  #personOf(index: number) {
    return this.#run.directory.people.get(this.#people[index]?.id ?? '')
  }

  #find({ author, key }: { author: number; key: string }) {
    const person = this.#personOf(author)
    return person && this.#stored.get(person.no, key)
  }

  /** Whether this import stored the entry with this key, possibly before a restart. */
  #isNew(key: number, channel: ChannelRecord | undefined): boolean {
    return seqOf(key) > (this.#run.baseline.heads[channel?.no ?? 0] ?? 0)
  }

  /** Counts or reports the entries that need no command. */
  #isWanted(entry: StagedEntry): boolean {
    const { report, directory, now } = this.#run
    if (this.#channels[entry.channel] === null) return false
    const channel = this.#channelOf(entry)
    const stored = entry.kind === 'pin' ? undefined : this.#find(entry)
    if (stored !== undefined) {
      const isNew = this.#isNew(stored.key, channel)
      report.count(countedAs[entry.kind], isNew)
      if (entry.kind === 'message' && entry.attachments.length > 0)
        this.#countFiles(entry, stored.files, isNew)
      return false
    }
    const days = channel ? channel.retentionDays : facilitySettings(directory).defaultRetentionDays
    if (days !== null && entry.at < now - days * dayMs) {
      if (entry.kind === 'message')
        this.#expired.set(entry.channel, (this.#expired.get(entry.channel) ?? 0) + 1)
      return false
    }
    if (this.#personOf(entry.author)?.status === 'erased') return this.#skip(entry, 'The author was erased.')
    return entry.kind !== 'pin' || this.#isPinWanted(entry, channel)
  }

  #isPinWanted(pin: StagedPin, channel: ChannelRecord | undefined): boolean {
    const { db, report } = this.#run
    const key = this.#find(pin.target)?.key
    if (key !== undefined) {
      const isNew = this.#isNew(key, channel)
      if (db.prepare('SELECT 1 FROM pin WHERE key = ?').get(key) !== undefined) {
        report.count('pins', isNew)
        return false
      }
      // Somebody may have unpinned it here.
      if (!isNew && !(channel && isUnfinishedImport(channel)))
        return this.#skip(pin, 'An earlier import added the message, and it is not pinned here.')
    }
    const range = [messageKey(channel?.no ?? 0, 0), messageKey((channel?.no ?? 0) + 1, 0)]
    const pins =
      this.#pins.get(pin.channel) ??
      (db
        .prepare(pinCountSql)
        .pluck()
        .get(...range) as number)
    if (pins >= maxPins) return this.#skip(pin, tooManyPins)
    this.#pins.set(pin.channel, pins + 1)
    return true
  }

  #skip(entry: StagedEntry, reason: string, subject: string = entry.kind): false {
    const { staged, report } = this.#run
    const [author, channel] = [staged.people[entry.author]?.key, staged.channels[entry.channel]?.label]
    report.add(
      'skipped',
      `${subject} by ${author} in ${channel} at ${new Date(entry.at).toISOString()}`,
      reason,
    )
    return false
  }

  #add(staged: StagedEntry, files: ImportedFile[]): void {
    const { report, writer } = this.#run
    report.count(countedAs[staged.kind], true)
    if (writer === null) return
    const { kind, key: clientId, at, target } = staged
    const body =
      staged.kind === 'message'
        ? this.#withNewNames(staged.text)
        : staged.kind === 'reaction'
          ? staged.emoji
          : ''
    const channelNo = this.#channelOf(staged)?.no ?? 0
    const entry: ImportedEntry = {
      kind,
      channelNo,
      personNo: this.#personOf(staged.author)?.no ?? 0,
      clientId,
      at,
      body,
    }
    if (target !== null) entry.target = [this.#personOf(target.author)?.no ?? 0, target.key]
    if (files.length > 0) entry.files = files
    this.#batch.push({ staged, entry })
    this.#characters += body.length + (files.length > 0 ? JSON.stringify(files).length : 0)
  }

  async #flush(): Promise<void> {
    const { report, writer } = this.#run
    const batch = this.#batch
    if (writer === null || batch.length === 0) return
    this.#batch = []
    this.#characters = 0
    const entries = batch.map(({ entry }) => entry)
    const refused = new Map((await writer.propose('import.addEntries', { entries })) as RefusedEntry[])
    this.#pendingBytes.clear()
    for (const [index, { staged, entry }] of batch.entries()) {
      const reason = refused.get(index)
      if (reason === undefined && entry.files !== undefined) await writer.replicate(entry.files)
      if (reason === undefined) continue
      report.count(countedAs[staged.kind], true, -1)
      report.count('files', true, -(entry.files?.length ?? 0))
      this.#skip(staged, reason)
    }
  }

  /** `@ann` must not seem to address the other person who has that name here. */
  #withNewNames(text: string): string {
    if (this.#renamed.size === 0) return text
    const result = findMentions(text, (name) => this.#renamed.get(name)).reduceRight(
      (rest, { start, end, target }) => `${rest.slice(0, start)}@${target}${rest.slice(end)}`,
      text,
    )
    return Buffer.byteLength(result) <= limits.bodyBytes ? result : text
  }

  async #storeFiles(message: StagedMessage): Promise<ImportedFile[]> {
    const { report, writer } = this.#run
    const files: ImportedFile[] = []
    for (const attachment of message.attachments) {
      let fault = this.#fileFault(message, attachment)
      if (fault === null && writer !== null) {
        const file = await writer.storeFile(attachment)
        if (file === null) fault = 'Its data in the archive is damaged.'
        else files.push(file)
        if (file?.held !== undefined)
          report.add('changed', `attachment ${file.name}`, `Quarantined by the malware scan: ${file.held}`)
      }
      if (fault !== null) {
        this.#skip(message, fault, `attachment ${attachment.name}`)
        continue
      }
      report.count('files', true)
      for (const id of ['', this.#people[message.author]?.id ?? ''])
        this.#pendingBytes.set(id, (this.#pendingBytes.get(id) ?? 0) + attachment.bytes)
    }
    return files
  }

  /** Applies the facility's rules for uploads and its file retention. */
  #fileFault(message: StagedMessage, { name, bytes }: StagedAttachment): string | null {
    const { directory, db, now } = this.#run
    const rules = facilitySettings(directory)
    const days = Math.min(
      rules.fileRetentionDays ?? Infinity,
      this.#channelOf(message)?.fileRetentionDays ?? Infinity,
    )
    if (message.at < now - days * dayMs) {
      this.#expiredFiles += 1
      return `It is older than the file retention period of ${days} days.`
    }
    const sum: Sum = (sql, ...person) =>
      (db
        .prepare(sql)
        .pluck()
        .get(...person) as number) +
      (this.#pendingBytes.get(person.length === 0 ? '' : (this.#people[message.author]?.id ?? '')) ?? 0)
    try {
      const personNo = this.#personOf(message.author)?.no ?? 0
      admitFile(rules, { name: plainFileName(name), size: bytes, personNo }, sum)
      return null
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      return error.code === 'too-many'
        ? 'It would exceed the file quota of its author or of the facility.'
        : error.message
    }
  }

  #countFiles(message: StagedMessage, stored: string | null, isNew: boolean): void {
    const names = new Set((JSON.parse(stored ?? '[]') as FileView[]).map(({ name }) => name))
    for (const attachment of message.attachments)
      if (names.has(plainFileName(attachment.name))) this.#run.report.count('files', isNew)
      else {
        const reason = this.#fileFault(message, attachment) ?? 'Its message is already stored without it.'
        this.#skip(message, reason, `attachment ${attachment.name}`)
      }
  }

  #reportRetention(): void {
    const { staged, report } = this.#run
    let total = 0
    for (const [index, count] of this.#expired) {
      total += count
      const reason =
        'They are older than the retention period. Their reactions, pins and files are skipped too.'
      report.add('skipped', `messages in ${staged.channels[index]?.label}: ${count}`, reason)
    }
    if (total > 0)
      report.warnings.push(
        `Messages that are skipped because retention would delete them at once: ${total}. To keep them, extend the default retention period before the first import.`,
      )
    if (this.#expiredFiles > 0)
      report.warnings.push(
        `Files that are skipped because file retention would delete them at once: ${this.#expiredFiles}. To keep them, extend the file retention period before the first import.`,
      )
  }
}
