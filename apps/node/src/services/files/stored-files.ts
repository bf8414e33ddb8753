/** Files for those who look after the disks: how much there is, whose, and where. They see the names of those that they may read. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Caller, ListQuery, Page } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { searchText } from '@holdfast/api/contract/name-text'
import type {
  FileCheck,
  FilesAtNode,
  FilesOf,
  FileUsage,
  HeldDecision,
  HeldFile,
  ScannerState,
  StoredFile,
  StoredFileDetail,
  StoredFilesApi,
} from '@holdfast/api/contract/stored-files'
import { filesAtNodeSchema } from '@holdfast/api/contract/stored-files'
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import { memberCall, type NodeCall, noInput } from '../../data/calls/definition.ts'
import { isReadable, usesSql } from '../../state/apply/files.ts'
import { callerActor } from '../../state/commands.ts'
import type { ChannelRecord } from '../../state/directory.ts'
import { facilitySettings } from '../../state/facility-settings.ts'
import { channelNoOf, seqOf } from '../../state/keys.ts'
import type { Fetches } from './fetches.ts'
import type { FileRecord, Sum } from './store/file-queries.ts'
import type { FileStore } from './store/file-store.ts'
import type { Upload } from './upload/upload-records.ts'

const gb = 1024 ** 3
/** Uploads and messages that are shown at most. */
const shownRows = 100

const aboutSchema = z.object({
  isHere: z.boolean(),
  fetched: z.array(z.object({ personId: z.string(), at: z.number() })),
})
/** What one node knows of one file. */
export type FileAtNode = z.output<typeof aboutSchema>

export const aboutCall = memberCall('files.about', z.object({ id: z.string().max(64) }), aboutSchema)
export const stateCall = memberCall('files.state', noInput, filesAtNodeSchema)

/** Asks every other node; null: it gave no answer. */
export type AskNodes = <I, R>(call: NodeCall<I, R>, input: I) => Promise<{ node: string; answer: R | null }[]>

export interface StoredFilesOptions {
  core: Authority
  /** Where whole files lie. */
  folder: string
  store: FileStore
  fetches: Fetches
  uploads: () => Upload[]
  check: () => FileCheck | null
  scanner: () => Promise<ScannerState | null>
  askNodes: AskNodes
}

export class StoredFiles implements StoredFilesApi {
  readonly #o: StoredFilesOptions

  constructor(options: StoredFilesOptions) {
    this.#o = options
  }

  async list({ text, limit, offset }: ListQuery, caller: Caller): Promise<Page<StoredFile>> {
    const of = text === undefined ? null : this.#found(searchText(text))
    const { rows, total } = await this.#o.store.ask('largest', { of, limit, offset })
    return { rows: rows.map((row) => this.#view(row, this.#usesOf(row.id), caller)), total }
  }

  async get({ id }: { id: string }, caller: Caller): Promise<StoredFileDetail> {
    const row = this.#o.core.db
      .prepare('SELECT id, size, name, type, personNo, at, held FROM file WHERE id = ?')
      .get(id) as FileRecord | undefined
    if (row === undefined) throw new HoldfastError('not-found', 'This file no longer exists.')
    const uses = this.#usesOf(id)
    const { identity } = this.#o.core.folder
    const others = await this.#o.askNodes(aboutCall, { id })
    const nodes = [{ node: identity.nodeName, answer: this.about(id) }, ...others]
    return {
      ...this.#view(row, uses, caller),
      messages: uses.length,
      uses: uses
        .toSorted((a, b) => b - a)
        .slice(0, shownRows)
        .map((key) => this.#use(key, caller)),
      copies: nodes.map(({ node, answer }) => ({ node, isHere: answer?.isHere ?? null })),
      fetched: firstFetches(nodes.flatMap(({ answer }) => answer?.fetched ?? [])).map((fetch) => ({
        ...fetch,
        personName: this.#nameOf(fetch.personId),
      })),
    }
  }

  held(): HeldFile[] {
    const rows = this.#o.core.db
      .prepare(
        'SELECT id, size, name, type, personNo, at, held FROM file WHERE held IS NOT NULL ORDER BY at LIMIT ?',
      )
      .all(shownRows) as (FileRecord & { held: string })[]
    return rows.map((row) => ({ ...row, ...this.#senderOf(row) }))
  }

  async decide({ id, decision }: HeldDecision, caller: Caller): Promise<void> {
    const { proposer } = this.#o.core
    await proposer.propose('file.decide', callerActor(caller), { id, isReleased: decision === 'release' })
  }

  async usage(): Promise<FileUsage> {
    const { directory } = this.#o.core
    const { channels, people } = await this.#o.store.ask('sums', null)
    const { channelFilesGb, personFilesGb } = facilitySettings(directory)
    const isShown = ({ no }: Sum) => isListed(directory.channelsByNo.get(no))
    const directs = channels.filter((sum) => !isShown(sum))
    const all = [
      ...channels.filter(isShown).map(({ no, files, bytes }): FilesOf => {
        const { id = '', name } = directory.channelsByNo.get(no) ?? {}
        return { id, title: name ?? id, files, bytes }
      }),
      ...(directs.length > 0 ? [{ id: null, title: 'Direct messages', ...totalOf(directs) }] : []),
    ]
    return {
      ...totalOf(people),
      channels: all.toSorted((a, b) => b.bytes - a.bytes).slice(0, limits.listRows),
      people: people.slice(0, limits.listRows).map(({ no, files, bytes }) => {
        const { id = '', displayName = '' } = directory.peopleByNo.get(no) ?? {}
        return { id, title: displayName, files, bytes }
      }),
      channelBytes: channelFilesGb === 0 ? null : channelFilesGb * gb,
      personBytes: personFilesGb === 0 ? null : personFilesGb * gb,
    }
  }

  async nodes(): Promise<{ node: string; state: FilesAtNode | null }[]> {
    const { identity } = this.#o.core.folder
    const [here, others] = await Promise.all([this.state(), this.#o.askNodes(stateCall, {})])
    return [
      { node: identity.nodeName, state: here },
      ...others.map(({ node, answer }) => ({ node, state: answer })),
    ]
  }

  /** How it stands at this node. */
  async state(): Promise<FilesAtNode> {
    const { store, uploads, check } = this.#o
    const running = await Promise.all(
      uploads()
        .slice(0, shownRows)
        .map(async ({ id, personId, size, expiresAt }) => {
          const done = (await store.ask('offset', { id, size })) ?? 0
          return { id, personName: this.#nameOf(personId), size, done, expiresAt }
        }),
    )
    const [counted, scanner] = await Promise.all([store.ask('compare', null), this.#o.scanner()])
    return { ...counted, uploads: running, scanner, check: check() }
  }

  about(id: string): FileAtNode {
    return { isHere: existsSync(join(this.#o.folder, id)), fetched: this.#o.fetches.of(id) }
  }

  /** Whose names have this text: people and the channels that are shown. */
  #found(text: string): { people: number[]; channels: number[] } {
    const { people, channels } = this.#o.core.directory
    const has = (name: string | null) => name !== null && searchText(name).includes(text)
    return {
      people: [...people.values()]
        .filter(({ name, displayName }) => has(name) || has(displayName))
        .map(({ no }) => no),
      channels: [...channels.values()]
        .filter((channel) => isListed(channel) && has(channel.name))
        .map(({ no }) => no),
    }
  }

  #usesOf(id: string): number[] {
    return this.#o.core.db.prepare(usesSql).pluck().all(id) as number[]
  }

  #view(row: FileRecord, uses: readonly number[], caller: Caller): StoredFile {
    const { personNo, name, ...view } = row
    return { ...view, name: this.#reads(caller, personNo, uses) ? name : null, ...this.#senderOf(row) }
  }

  #senderOf({ personNo }: FileRecord): { personId: string; personName: string } {
    const { id = '', displayName = '' } = this.#o.core.directory.peopleByNo.get(personNo) ?? {}
    return { personId: id, personName: displayName }
  }

  #use(key: number, caller: Caller): StoredFileDetail['uses'][number] {
    const { core } = this.#o
    const channel = core.directory.channelsByNo.get(channelNoOf(key))
    const at = core.db.prepare('SELECT at FROM message WHERE key = ?').pluck().get(key) as number
    const isOpen = this.#reads(caller, 0, [key])
    const isNamed = isOpen || isListed(channel)
    return {
      channelId: isNamed ? (channel?.id ?? null) : null,
      channelTitle: isNamed ? (channel?.name ?? null) : null,
      seq: isOpen ? seqOf(key) : null,
      at,
    }
  }

  #reads({ personId }: Caller, uploader: number, uses: readonly number[]): boolean {
    const { directory } = this.#o.core
    const person = directory.people.get(personId)
    return person !== undefined && isReadable(directory, person, { personNo: uploader, uses })
  }

  #nameOf(personId: string): string {
    return this.#o.core.directory.people.get(personId)?.displayName ?? ''
  }
}

/** Conversations of two people are private: nobody else is told who they are. */
const isListed = (channel: ChannelRecord | undefined): boolean =>
  channel !== undefined && channel.kind !== 'direct'

const totalOf = (sums: readonly Sum[]) => ({
  files: sums.reduce((all, { files }) => all + files, 0),
  bytes: sums.reduce((all, { bytes }) => all + bytes, 0),
})

/** A person may have fetched a file from several nodes. */
function firstFetches(all: readonly { personId: string; at: number }[]) {
  const first = new Map<string, { personId: string; at: number }>()
  for (const fetch of all.toSorted((a, b) => a.at - b.at))
    if (!first.has(fetch.personId)) first.set(fetch.personId, fetch)
  return [...first.values()]
}
