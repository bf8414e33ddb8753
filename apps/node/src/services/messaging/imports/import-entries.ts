/** Walks through the messages, reactions and pins of an export in time order, and proposes those that the state lacks. */

import { plainFileName } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import { limits } from '@holdfast/api/contract/limits'
import { findMentions } from '@holdfast/api/contract/mentions'
import { maxPins } from '../../../state/apply/messages.ts'
import type { ChannelRecord } from '../../../state/directory.ts'
import { facilitySettings, retentionDaysOf } from '../../../state/facility-settings.ts'
import {
  type ImportedEntry,
  pinCountSql,
  type RefusedEntry,
  tooManyPins,
} from '../../../state/imports/import-entries.ts'
import { isUnfinishedImport } from '../../../state/imports/imported.ts'
import { channelNoOf, messageKey, seqOf } from '../../../state/keys.ts'
import type { EarlierEntries, StoredRow } from './earlier-entries.ts'
import { keyOf, updateKeyOf } from './entry-keys.ts'
import { AttachmentImport } from './import-attachments.ts'
import type { PlannedPeople } from './import-audience.ts'
import { type PlannedChannel, type PlannedChannels, skippedConversation } from './import-channels.ts'
import type { ImportRun } from './import-run.ts'
import { MessageMatching } from './message-matching.ts'
import type { StagedEntry, StagedMessage, StagedPin, StagedReaction } from './staged-export.ts'

/** One command is in flight at a time, so a live message waits for at most this much. */
const entriesPerCommand = 250
const charactersPerCommand = 100_000
const dayMs = 86_400_000

const tooOld = 'The message is older than the retention period.'
const erased = 'The author was erased.'
const widerAudience = 'Its channel has readers here who cannot read it in the source.'

interface Pending {
  staged: StagedEntry
  entry: ImportedEntry
  /** An edit or an added file, which is not an entry of the export. */
  isUpdate: boolean
  /** In a dry run, `entry` has no files. */
  fileCount: number
}

export class EntryImport {
  readonly #run: ImportRun
  readonly #people: PlannedPeople
  readonly #channels: PlannedChannels
  readonly #earlier: EarlierEntries
  readonly #matching: MessageMatching
  readonly #attachments: AttachmentImport
  /** New names by the name in the export. */
  readonly #renamed = new Map<string, string>()
  /** Pins by the channel's id, with those that are not proposed yet. */
  readonly #pins = new Map<string, number>()
  /** Messages that retention would delete at once, by the index of the staged channel. */
  readonly #expired = new Map<number, number>()
  #edits = 0
  #keptTexts = 0
  /** Whether the first part of the current message keeps its stored text, so that no further part may be added. */
  #isTextKept = false
  #batch: Pending[] = []
  #characters = 0

  constructor(
    run: ImportRun,
    {
      people,
      channels,
      earlier,
    }: { people: PlannedPeople; channels: PlannedChannels; earlier: EarlierEntries },
  ) {
    this.#run = run
    this.#people = people
    this.#channels = channels
    this.#earlier = earlier
    this.#matching = new MessageMatching(run.staged, earlier)
    this.#attachments = new AttachmentImport(run, people, (message, name, reason) =>
      this.#note('skipped', message, reason, `attachment ${name}`),
    )
    for (const { index, name } of run.staged.people) {
      const actual = people[index]?.name ?? name
      if (actual !== name) this.#renamed.set(name, actual)
    }
  }

  async run(): Promise<void> {
    const { staged, onProgress, pause } = this.#run
    for (let position = 0; position < staged.totals.entries;) {
      const entries = staged.entries(position, entriesPerCommand)
      for (const entry of entries) {
        const plan = this.#channels[entry.channel]
        if (plan == null) this.#countSkipped(entry, 'skipped-conversation', skippedConversation)
        else if (entry.kind === 'message') await this.#importMessage(entry, plan)
        else this.#importAnnotation(entry, plan)
        if (this.#characters >= charactersPerCommand) await this.#flush()
      }
      await this.#flush()
      position = entries.at(-1)?.position ?? staged.totals.entries
      onProgress(position)
      await pause()
    }
    this.#summarize()
  }

  #personOf(index: number) {
    return this.#run.directory.people.get(this.#people[index]?.id ?? '')
  }

  /** The channel for new entries; undefined if it does not exist yet. */
  #destination({ writableIds }: PlannedChannel): ChannelRecord | undefined {
    return this.#run.directory.channels.get(writableIds.at(-1) ?? '')
  }

  #channelOf({ key }: StoredRow): ChannelRecord | undefined {
    return this.#run.directory.channelsByNo.get(channelNoOf(key))
  }

  #isWritable(row: StoredRow, { writableIds }: PlannedChannel): boolean {
    return writableIds.includes(this.#channelOf(row)?.id ?? '')
  }

  /** Whether this import stored the entry with this key, possibly before a restart. */
  #isNew(key: number): boolean {
    return seqOf(key) > (this.#run.baseline.heads[channelNoOf(key)] ?? 0)
  }

  #isExpired({ at }: StagedEntry, channel: ChannelRecord | undefined): boolean {
    const { directory, now } = this.#run
    const days = channel
      ? retentionDaysOf(directory, channel)
      : facilitySettings(directory).defaultRetentionDays
    return days !== null && at < now - days * dayMs
  }

  /** The time of the newest message that earlier imports stored in the row's channel. */
  #importedUntil({ key }: StoredRow): number {
    return this.#earlier.newestAt.get(channelNoOf(key)) ?? 0
  }

  async #importMessage(message: StagedMessage, plan: PlannedChannel): Promise<void> {
    const { directory, report } = this.#run
    const person = this.#personOf(message.author)
    const clientId = this.#matching.clientIdOf(message, {
      sender: person?.no,
      channelNos: plan.ids.flatMap((id) => directory.channels.get(id)?.no ?? []),
      bodyOf: ({ text }) => this.#withNewNames(text),
      // An edit that the readers here must not see becomes a message in the continuation.
      mayDiffer: (row, { editedAt }) =>
        this.#isWritable(row, plan) ||
        this.#earlier.isChangedHere(row) ||
        editedAt <= this.#importedUntil(row),
    })
    const stored = this.#earlier.find(person?.no, clientId)
    if (message.part === 0) this.#isTextKept = false
    if (stored !== undefined) {
      if (message.part === 0) report.count('messages', this.#isNew(stored.key))
      this.#updateText(message, stored, plan)
      if (stored.body !== '') await this.#updateFiles(message, stored, plan)
    } else if (this.#isExpired(message, this.#destination(plan))) {
      if (message.part === 0)
        this.#expired.set(message.channel, (this.#expired.get(message.channel) ?? 0) + 1)
      this.#countSkipped(message, 'retention', tooOld)
    } else if (person?.status === 'erased') {
      this.#countSkipped(message, 'erased-author', erased)
      this.#note('skipped', message, erased)
    } else if (!this.#isTextKept) await this.#addMessage(message, plan, clientId, false)
  }

  async #addMessage(message: StagedMessage, plan: PlannedChannel, clientId: string, isUpdate: boolean) {
    const { files, count } = await this.#attachments.store(message, this.#destination(plan))
    if (isUpdate && count === 0) return
    if (plan.writableIds.length === 0) await plan.addContinuation?.()
    const body = this.#withNewNames(message.text)
    const entry = { ...this.#entryOf(message, this.#destination(plan)), clientId, body }
    this.#add({
      staged: message,
      entry: files.length > 0 ? { ...entry, files } : entry,
      isUpdate,
      fileCount: count,
    })
  }

  #updateText(message: StagedMessage, stored: StoredRow, plan: PlannedChannel): void {
    const body = this.#withNewNames(message.text)
    if (body === stored.body || this.#isTextKept) return
    const fault = this.#editFault(stored, plan)
    if (fault !== null) {
      this.#isTextKept = true
      this.#keptTexts += 1
      this.#note('skipped', message, fault, 'text of the message')
      return
    }
    const entry = this.#entryOf(message, this.#channelOf(stored))
    const clientId = updateKeyOf(stored.clientId, stored.revision ?? 0)
    this.#add({
      staged: message,
      entry: { ...entry, kind: 'edit', clientId, body, target: [stored.sender, stored.clientId] },
      isUpdate: true,
      fileCount: 0,
    })
  }

  #editFault(stored: StoredRow, plan: PlannedChannel): string | null {
    const { staged, directory } = this.#run
    if (stored.body === '' || this.#earlier.isChangedHere(stored))
      return 'The message was edited or deleted in Holdfast.'
    if (directory.peopleByNo.get(stored.sender)?.status === 'erased') return erased
    if (!this.#isWritable(stored, plan)) return widerAudience
    if (Math.max(staged.createdAt ?? 0, staged.totals.newestAt) < this.#importedUntil(stored))
      return 'The stored text is kept, because an earlier import had newer messages than this export.'
    return null
  }

  /** The files of a stored message cannot change, so each missing one becomes a reply. */
  async #updateFiles(message: StagedMessage, stored: StoredRow, plan: PlannedChannel): Promise<void> {
    const names = (JSON.parse(stored.files ?? '[]') as FileView[]).map(({ name }) => name)
    const occurrences = new Map<string, number>()
    for (const attachment of message.attachments) {
      const name = plainFileName(attachment.name)
      const occurrence = (occurrences.get(name) ?? 0) + 1
      occurrences.set(name, occurrence)
      const clientId = updateKeyOf(stored.clientId, name, occurrence)
      const isAttached = names.filter((each) => each === name).length >= occurrence
      const holder = isAttached ? stored : this.#earlier.find(stored.sender, clientId)
      if (holder !== undefined) this.#run.report.count('files', this.#isNew(holder.key))
      else {
        const target = message.target ?? { author: message.author, key: message.key }
        await this.#addMessage(
          { ...message, text: name, target, attachments: [attachment] },
          plan,
          clientId,
          true,
        )
      }
    }
  }

  #importAnnotation(staged: StagedReaction | StagedPin, plan: PlannedChannel): void {
    const person = this.#personOf(staged.author)
    const targetId = this.#earlier.clientIdOf(staged.target.key)
    const target = this.#earlier.find(this.#personOf(staged.target.author)?.no, targetId)
    const channel = target ? this.#channelOf(target) : this.#destination(plan)
    const body = staged.kind === 'reaction' ? staged.emoji : ''
    const clientId = keyOf(targetId, this.#run.staged.people[staged.author]?.key ?? '', body)
    const storedKey =
      staged.kind === 'pin'
        ? target && this.#pinnedKey(target)
        : (this.#earlier.find(person?.no, clientId)?.key ??
          (target && person && this.#earlier.reactionKey(target.key, person.no, body)))
    if (storedKey !== undefined) {
      this.#run.report.count(`${staged.kind}s`, this.#isNew(storedKey))
      return
    }
    if (this.#isExpired(staged, channel)) return
    let fault: string | null = null
    if (person?.status === 'erased') fault = erased
    else if (target ? !this.#isWritable(target, plan) : plan.writableIds.length === 0) fault = widerAudience
    else if (staged.kind === 'pin') fault = this.#reservePin(target, channel, plan)
    const entry = { ...this.#entryOf(staged, channel), clientId, body }
    if (fault === null) this.#add({ staged, entry, isUpdate: false, fileCount: 0 })
    else this.#note('skipped', staged, fault)
  }

  #pinnedKey({ key }: StoredRow): number | undefined {
    return this.#run.db.prepare('SELECT key FROM pin WHERE key = ?').pluck().get(key) as number | undefined
  }

  /** @returns the reason if the message cannot be pinned */
  #reservePin(target: StoredRow | undefined, channel: ChannelRecord | undefined, plan: PlannedChannel) {
    // Somebody may have unpinned it here.
    if (target && !this.#isNew(target.key) && !(channel && isUnfinishedImport(channel)))
      return 'An earlier import added the message, and it is not pinned here.'
    const id = channel?.id ?? plan.writableIds.at(-1) ?? ''
    const range = [messageKey(channel?.no ?? 0, 0), messageKey((channel?.no ?? 0) + 1, 0)]
    const pins =
      this.#pins.get(id) ??
      (this.#run.db
        .prepare(pinCountSql)
        .pluck()
        .get(...range) as number)
    if (pins >= maxPins) return tooManyPins
    this.#pins.set(id, pins + 1)
    return null
  }

  #entryOf({ kind, author, at, target }: StagedEntry, channel: ChannelRecord | undefined) {
    const entry: Omit<ImportedEntry, 'clientId' | 'body'> = {
      kind,
      channelNo: channel?.no ?? 0,
      personNo: this.#personOf(author)?.no ?? 0,
      at,
    }
    if (target !== null)
      entry.target = [this.#personOf(target.author)?.no ?? 0, this.#earlier.clientIdOf(target.key)]
    return entry
  }

  #note(
    level: 'skipped' | 'changed',
    entry: StagedEntry,
    reason: string,
    subject: string = entry.kind,
  ): void {
    const { staged, report } = this.#run
    const [author, channel] = [staged.people[entry.author]?.key, staged.channels[entry.channel]?.label]
    report.add(level, `${subject} by ${author} in ${channel} at ${new Date(entry.at).toISOString()}`, reason)
  }

  #countSkipped(entry: StagedEntry, code: string, reason: string): void {
    if (entry.kind === 'message' && entry.part === 0)
      this.#run.report.skipMessages({ code, reason, count: 1 })
  }

  #add(pending: Pending): void {
    const { body, files } = pending.entry
    this.#batch.push(pending)
    this.#characters += body.length + (files ? JSON.stringify(files).length : 0)
  }

  /** Entries count once they are stored, so that the counts of a cancelled run are right too. */
  async #flush(): Promise<void> {
    const { writer } = this.#run
    const batch = this.#batch
    if (batch.length === 0) return
    this.#batch = []
    this.#characters = 0
    const entries = batch.map(({ entry }) => entry)
    const refused = new Map(
      (await writer?.propose('import.addEntries', { entries })) as RefusedEntry[] | undefined,
    )
    if (writer !== null) this.#attachments.forgetPending()
    for (const [index, pending] of batch.entries()) this.#count(pending, refused.get(index))
    for (const [index, { files }] of entries.entries())
      if (files !== undefined && !refused.has(index)) await writer?.replicate(files)
  }

  #count({ staged, entry, isUpdate, fileCount }: Pending, refusal: string | undefined): void {
    const { report } = this.#run
    if (refusal !== undefined) {
      if (!isUpdate) this.#countSkipped(staged, 'refused', refusal)
      this.#note('skipped', staged, refusal, isUpdate ? 'update of the message' : staged.kind)
      return
    }
    report.count('files', true, fileCount)
    if (entry.kind === 'edit') {
      this.#edits += 1
      this.#note('changed', staged, 'The stored text is replaced with the text in this export.')
    } else if (isUpdate)
      this.#note(
        'changed',
        staged,
        'Imported as a reply, because its message is already stored.',
        'attachment',
      )
    else if (staged.kind !== 'message' || staged.part === 0) report.count(`${staged.kind}s`, true)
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

  #summarize(): void {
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
    this.#attachments.warnOfRetention()
    if (this.#keptTexts > 0)
      report.warnings.push(
        `Stored messages that keep their text although this export has another: ${this.#keptTexts}. The report lists the reasons.`,
      )
    if (this.#edits > 0)
      report.warnings.push(
        `Stored messages whose text is replaced with the text in this export: ${this.#edits}.`,
      )
  }
}
