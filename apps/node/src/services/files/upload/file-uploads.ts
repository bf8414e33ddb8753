/**
 * Files on their way in. 1 An upload is announced, and its content stored as it comes, encrypted, at this node; a small file comes with its
 * announcement · 2 when it is whole it lies among the files, and is checked for malware · 3 the log learns of it.
 */
import { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { plainFileName, plainMediaType } from '@holdfast/api/contract/file-name'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Authority } from '../../../data/authority.ts'
import { newId } from '../../../platform/random.ts'
import { Turns } from '../../../platform/turns.ts'
import { unusedMs } from '../../../state/apply/files.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { admitComing, admitUpload, type Sum } from '../../../state/file-rules.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { FileKeys } from '../store/file-keys.ts'
import type { FileStore } from '../store/file-store.ts'
import type { StoreCalls } from '../store/store-protocol.ts'
import { inOne, inParts } from './parts.ts'
import { demandRoom, noRoom } from './room.ts'
import type { Upload, UploadRecords } from './upload-records.ts'

/** An upload that nobody continues is given up after so long, ms. */
const uploadMs = 24 * 3600_000
/** One that goes on has its time renewed so often, ms. */
const renewMs = 3600_000
/** Uploads of one person that are not finished. */
const uploadsPerPerson = 20
/** Between two looks at the disk while an upload comes in. */
const lookBytes = 8 * 1024 * 1024

/** What is said of a file when its upload begins. */
export interface WantedUpload {
  /** Set if an edge node has assigned the ID already. */
  id?: string
  size: number
  name: string
  type: string
  /** Id of a small picture of it, uploaded before by the same person. */
  preview?: string
}

export interface Progress {
  offset: number
  size: number
  expiresAt: number
}

export interface FileUploadsOptions {
  core: Authority
  store: FileStore
  keys: Pick<FileKeys, 'recipients' | 'orNew' | 'catchUp'>
  records: UploadRecords
  /** What the log knows of a file; undefined: nothing. */
  row: (id: string) => { size: number; name: string; type: string; personNo: number } | undefined
  /** Checks and records a file that is complete on the disk. */
  register: (upload: Upload, digest: string, caller: Caller) => Promise<void>
}

export class FileUploads {
  readonly #o: FileUploadsOptions
  readonly #sum: Sum
  /** Uploads that are whole and on their way into the log. */
  readonly #finishing = new Map<string, Promise<void>>()
  /** One person's uploads begin one after the other, so that each counts for the next. */
  readonly #beginnings = new Turns(uploadsPerPerson)

  constructor(options: FileUploadsOptions) {
    this.#o = options
    this.#sum = sumsOf(options.core)
  }

  /**
   * Announces an upload.
   * @param content all of it, or its beginning. When it breaks off nothing is kept: nobody was told where to go on
   * @returns its id, which is the file's, and how far it is
   */
  async begin(wanted: WantedUpload, caller: Caller, content?: Readable): Promise<Progress & { id: string }> {
    const { core } = this.#o
    demandDevice(core.directory, caller)
    const { size } = wanted
    const name = plainFileName(wanted.name)
    const personNo = core.directory.people.get(caller.personId)?.no ?? 0
    admitUpload(facilitySettings(core.directory), { name, size, personNo }, this.#sum)
    const upload: Upload = {
      id: wanted.id ?? newId('f'),
      personId: caller.personId,
      size,
      name,
      type: plainMediaType(wanted.type),
      ...(wanted.preview !== undefined && { preview: wanted.preview }),
      expiresAt: core.clock.now() + uploadMs,
    }
    const { id, expiresAt } = upload
    const beginning = size <= limits.wholeFileBytes ? await this.#takeWhole(upload, caller, content) : content
    if (beginning === null) return { id, size, expiresAt, offset: size }
    await this.#announce(upload)
    if (beginning === undefined) return { id, size, expiresAt, offset: 0 }
    try {
      return { id, ...(await this.append(id, 0, beginning, caller)) }
    } catch (error) {
      await this.drop(id)
      throw error
    }
  }

  /**
   * How far an upload has come. One that is whole is finished, should that have been cut off. If that fails, the offset is 1 byte
   * short: a tus client takes the full length for success, and restarts the upload after an error. It resends that byte, and `append`
   * reports the obstacle.
   */
  async progress(id: string, caller: Caller): Promise<Progress & Pick<Upload, 'name' | 'type'>> {
    const begun = this.#begun(id, caller)
    const { upload, ...described } = begun
    const { size } = described
    let offset = await this.#offsetOf(id, begun)
    if (offset === size && upload !== null)
      await this.#finish(upload, caller).catch((error: unknown) => {
        if (!(error instanceof HoldfastError)) throw error
        offset = size - 1
      })
    return { offset, ...described }
  }

  /**
   * Stores what comes, which may be nothing. When the source breaks off, what it gave is kept.
   * @returns how far it is then; the file is known to the log when the offset equals the size
   * @throws HoldfastError `conflict` when the upload stands elsewhere than at `from`
   */
  async append(id: string, from: number, source: Readable, caller: Caller): Promise<Progress> {
    const begun = this.#begun(id, caller)
    const { size, upload } = begun
    const { folder } = this.#o.core
    if (from === size - 1 && (await this.#offsetOf(id, begun)) === size) {
      // The byte that `progress` withheld is stored already.
      if ((await inOne(source, 1)) === null) throw tooLong(size)
      if (upload !== null) await this.#finish(upload, caller)
      return { offset: size, size, expiresAt: begun.expiresAt }
    }
    let given = from
    let unchecked = lookBytes
    // One part is stored while the next one comes.
    let storing = Promise.resolve(from)
    try {
      // One byte more, so that what is too much is seen before any of its part is stored.
      for await (const bytes of inParts(source, size - from + 1)) {
        unchecked += bytes.length
        if (unchecked > lookBytes) {
          demandRoom(folder.path)
          unchecked = 0
        }
        if (given + bytes.length > size) throw tooLong(size)
        await storing
        await this.#renew(id)
        storing = this.#store({ id, size, from: given, bytes })
        // It is told below, however long the next part takes.
        storing.catch(() => {})
        given += bytes.length
      }
    } finally {
      await storing
    }
    const offset = given === from ? await this.#offsetOf(id, begun) : await storing
    if (given === from && offset !== from) throw refusalOf('moved')
    const { expiresAt } = this.#o.records.get(id) ?? begun
    if (offset === size && upload !== null) await this.#finish(upload, caller)
    return { offset, size, expiresAt }
  }

  /** Begins the upload with this ID, or reports its progress. @throws HoldfastError `not-found` if the ID is another user's */
  async resume(wanted: WantedUpload & { id: string }, caller: Caller): Promise<Progress> {
    const { id } = wanted
    const { records, row, store } = this.#o
    if (row(id) !== undefined) return this.progress(id, caller)
    if (records.get(id) !== undefined) {
      this.#own(id, caller)
      if ((await store.ask('offset', { id, size: wanted.size })) !== null) return this.progress(id, caller)
    }
    // A crash can leave content without its record, or the reverse.
    await this.drop(id)
    return this.begin(wanted, caller)
  }

  async cancel(id: string, caller: Caller): Promise<void> {
    this.#own(id, caller)
    await this.drop(id)
  }

  /** Whether the caller has begun an upload with this id here that is no file yet. */
  isUnfinished(id: string, { personId }: Caller): boolean {
    return this.#o.records.get(id)?.personId === personId && this.#o.row(id) === undefined
  }

  async drop(id: string): Promise<void> {
    // The record outlives its upload when the process ends, or the log's answer is lost, just as it becomes a file.
    await this.#finishing.get(id)?.catch(() => {})
    if (this.#o.row(id) === undefined) await this.#o.store.ask('remove', { ids: [id] })
    await this.#o.records.remove(id)
  }

  /** Gives up what nobody continues. */
  async sweep(): Promise<void> {
    const { core, records, row } = this.#o
    const isErased = (personId: string) => core.directory.people.get(personId)?.status === 'erased'
    for (const { id, personId, expiresAt } of records.all())
      if (expiresAt < core.clock.now() || isErased(personId) || row(id) !== undefined) await this.drop(id)
  }

  /** A large file on a narrow line takes longer than a day. */
  async #renew(id: string): Promise<void> {
    const { core, records } = this.#o
    const upload = records.get(id)
    const expiresAt = core.clock.now() + uploadMs
    if (upload !== undefined && expiresAt - upload.expiresAt > renewMs)
      await records.renew({ ...upload, expiresAt })
  }

  /** Stores a small file in one step, if all of it came. @returns null when it is a file now, otherwise what came of it */
  async #takeWhole(
    upload: Upload,
    caller: Caller,
    content: Readable | undefined,
  ): Promise<Readable | undefined | null> {
    const { id, size } = upload
    const { core, keys, records, store } = this.#o
    if (content === undefined && size > 0) return undefined
    this.#demandFew(caller.personId)
    using _ = records.hold(upload)
    const bytes = content === undefined ? new Uint8Array() : await inOne(content, size)
    if (bytes === null) throw tooLong(size)
    if (bytes.length < size) return Readable.from([bytes])
    demandRoom(core.folder.path, size)
    const recipients = await keys.orNew()
    const stored = await store.ask('put', { id, recipients, bytes }, bytes)
    if (stored === 'full') throw noRoom()
    await keys.catchUp(id, recipients)
    try {
      await this.#o.register(upload, stored.digest, caller)
    } catch (error) {
      await store.ask('remove', { ids: [id] })
      throw error
    }
    return null
  }

  async #announce(upload: Upload): Promise<void> {
    const { core, keys, records, store } = this.#o
    const { id, personId, size } = upload
    using _ = await this.#beginnings.take(personId)
    this.#demandFew(personId)
    const promised = await records.promised(personId)
    demandRoom(core.folder.path, promised.others + promised.own + size)
    // Whatever one person announces, as much again stays free.
    demandRoom(
      core.folder.path,
      promised.others + 2 * (promised.own + size),
      msg`half of the free space is reserved for other users`,
    )
    this.#demandQuota(upload)
    const made = await store.ask('create', { id, recipients: await keys.orNew() })
    if (made === 'full') throw noRoom()
    await records.add(upload)
  }

  #demandFew(personId: string): void {
    const own = this.#o.records.all().filter((upload) => upload.personId === personId)
    if (own.length < uploadsPerPerson) return
    const { id, name } = own.reduce((a, b) => (b.expiresAt < a.expiresAt ? b : a))
    throw new HoldfastError(
      'too-many',
      msg`You have ${uploadsPerPerson} unfinished uploads. Finish or cancel one. The oldest is ${name}: it expires after 1 day, or you can delete it with "holdfast files delete ${id}".`,
    )
  }

  #demandQuota({ personId, size }: Upload): void {
    const { core, records, row } = this.#o
    const own = records.all().filter((each) => each.personId === personId && row(each.id) === undefined)
    const comingBytes = own.reduce((bytes, each) => bytes + each.size, size)
    const personNo = core.directory.people.get(personId)?.no ?? 0
    admitComing(facilitySettings(core.directory), { comingBytes, personNo }, this.#sum)
  }

  /** An upload of the caller; null: it has become a file already. */
  #begun(
    id: string,
    caller: Caller,
  ): Pick<Upload, 'size' | 'name' | 'type' | 'expiresAt'> & { upload: Upload | null } {
    const { core, row } = this.#o
    demandDevice(core.directory, caller)
    const file = row(id)
    if (file !== undefined && file.personNo === core.directory.people.get(caller.personId)?.no)
      return {
        size: file.size,
        name: file.name,
        type: file.type,
        expiresAt: core.clock.now() + unusedMs,
        upload: null,
      }
    const upload = this.#own(id, caller)
    return { size: upload.size, name: upload.name, type: upload.type, expiresAt: upload.expiresAt, upload }
  }

  #own(id: string, caller: Caller): Upload {
    const { core, records } = this.#o
    demandDevice(core.directory, caller)
    const upload = records.get(id)
    if (upload === undefined || upload.personId !== caller.personId) throw unknownUpload()
    return upload
  }

  async #offsetOf(id: string, { size, upload }: { size: number; upload: Upload | null }): Promise<number> {
    const offset = upload === null ? size : await this.#o.store.ask('offset', { id, size })
    if (offset === null) throw unknownUpload()
    return offset
  }

  /** @returns the new offset */
  async #store(part: StoreCalls['append']['question']): Promise<number> {
    const appended = await this.#o.store.ask('append', part)
    if ('refused' in appended) throw refusalOf(appended.refused)
    return appended.offset
  }

  /** Who asks how far it is while it is being checked waits for the same end. */
  #finish(upload: Upload, caller: Caller): Promise<void> {
    const { id } = upload
    const running =
      this.#finishing.get(id) ?? this.#take(upload, caller).finally(() => this.#finishing.delete(id))
    this.#finishing.set(id, running)
    return running
  }

  async #take(upload: Upload, caller: Caller): Promise<void> {
    const { keys, records, store } = this.#o
    const { id, size } = upload
    const recipients = keys.recipients()
    const digest = await store.ask('finish', { id, size, recipients })
    await keys.catchUp(id, recipients)
    await this.#o.register(upload, digest, caller)
    await records.remove(id)
  }
}

/** Each statement is prepared once. */
function sumsOf({ db }: Authority): Sum {
  const statements = new Map<string, Database.Statement>()
  return (sql, ...args) => {
    const statement = statements.get(sql) ?? db.prepare(sql).pluck()
    statements.set(sql, statement)
    return statement.get(...args) as number
  }
}

const tooLong = (size: number) =>
  new HoldfastError('too-large', msg`The upload exceeds its declared size of ${size} bytes.`)

const unknownUpload = () =>
  new HoldfastError('not-found', msg`This upload was not found on this node. Start it again.`)

function refusalOf(why: 'moved' | 'full' | 'unknown'): HoldfastError {
  if (why === 'full') return noRoom()
  if (why === 'unknown') return unknownUpload()
  return new HoldfastError(
    'conflict',
    'The upload offset does not match. Request the current offset and resume from there.',
  )
}
