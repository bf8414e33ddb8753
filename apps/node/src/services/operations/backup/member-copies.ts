/**
 * Fetches the backups that other cluster members created, so that any one surviving member can restore the facility.
 *
 * 1. The backup is read from its creator in chunks, and its checksum is verified.
 * 2. Its attached files are linked from this member's own store. Only those that it lacks are fetched.
 * 3. It gets the original's name, and the oldest copies beyond `keep` are deleted.
 */
import { existsSync } from 'node:fs'
import { open, readdir, rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { backupFileInput } from '@holdfast/api/contract/backups'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import { nodeCall } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import { diskBounds, diskLevel, diskSpace } from '../../../platform/disk.ts'
import { ensureDir, syncFolder } from '../../../platform/files.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'
import { contentSize, sizeOnDisk } from '../../../trust/age-format.ts'
import {
  filesFolder,
  gatherFiles,
  idPattern,
  NoRoomForFilesError,
  readParts,
  type WantedFile,
} from './backup-files.ts'
import { discard, publish, sweepTemporary, temporaryName } from './backup-folder.ts'
import { backupSettings } from './backup-settings.ts'
import type { BackupInventory, HeldBackup } from './inventory.ts'
import { checkOuter } from './read-backup.ts'

/** In Base64, a chunk stays below the 256 KB of a node call. So does a page of files. */
const chunkBytes = 128 * 1024
const pageFiles = 4000
/** What is written between two flushes: more, and the database's writer waits noticeably. */
const flushBytes = 8 * 1024 * 1024
/** Row of node_setting: the backups that this node has fetched, the latest first. It prunes only these, and fetches none twice. */
const fetchedKey = 'backupsFetched'
const maxFetched = 2000

const fileId = z.string().regex(idPattern)
const readCall = nodeCall(
  'backups.read',
  backupFileInput.extend({
    attachment: fileId.optional(),
    start: z.int().min(0),
    bytes: z.int().min(1).max(chunkBytes),
  }),
  z.string().max(chunkBytes * 2),
)
const attachmentsCall = nodeCall(
  'backups.attachments',
  backupFileInput.extend({ after: z.string().max(64) }),
  z.array(z.object({ id: fileId, size: z.int().min(0) })).max(pageFiles),
)

export interface MemberCopiesOptions {
  folder: string
  /** This node's store of attached files. */
  filesFolder: string
  nodeId: string
  directory: Pick<Directory, 'nodes' | 'settings'>
  inventory: Pick<BackupInventory, 'usableOn' | 'scan'>
  nodeCalls: Pick<NodeCalls, 'handle' | 'call'>
  values: Pick<NodeValues, 'read' | 'note'>
  /** Whether it is being downloaded or tested. */
  isInUse: (file: string) => boolean
}

export class MemberCopies {
  readonly job = new Job({
    name: 'backup-member-copy',
    everyMs: 60_000,
    backoff: { firstMs: 30_000, maxMs: 60 * 60_000 },
    stalledAfterMs: Infinity,
    run: (signal) => this.fetchMissing(signal),
  })
  readonly #o: MemberCopiesOptions
  /** Names the temporary files, which a backup that this node creates meanwhile must not sweep away. */
  readonly #owner: string

  constructor(options: MemberCopiesOptions) {
    const { folder, nodeCalls, nodeId } = options
    this.#o = options
    this.#owner = `${nodeId}.copy`
    nodeCalls.handle(readCall, async ({ file, attachment, start, bytes }) => {
      const path = attachment === undefined ? join(folder, file) : join(folder, filesFolder(file), attachment)
      return Buffer.concat(await Array.fromAsync(readParts([{ path, start, bytes }]))).toString('base64')
    })
    nodeCalls.handle(attachmentsCall, async ({ file, after }) => {
      const place = join(folder, filesFolder(file))
      const ids = (await readdir(place)).filter((id) => id > after && idPattern.test(id))
      const page: WantedFile[] = []
      for (const id of ids.toSorted().slice(0, pageFiles))
        page.push({ id, size: contentSize((await stat(join(place, id))).size) })
      return page
    })
  }

  /** Also removes what a crash left. */
  sweep(): Promise<void> {
    return sweepTemporary(this.#o.folder, this.#owner)
  }

  /** A backup that cannot be fetched does not hold up the others. @throws the first failure */
  async fetchMissing(signal: AbortSignal): Promise<void> {
    const failures: unknown[] = []
    for (const backup of this.#missing()) {
      signal.throwIfAborted()
      try {
        await this.#fetch(backup, signal)
      } catch (error) {
        failures.push(error instanceof NoRoomForFilesError ? this.#noSpace() : error)
        await this.sweep()
      }
    }
    if (failures.length > 0) throw failures[0]
  }

  /** Only backups for the current key: the files in this node's store may no longer open with an earlier one. */
  #missing(): HeldBackup[] {
    const { directory, inventory, nodeId } = this.#o
    const { keep, recipient } = backupSettings(directory)
    const here = new Set(inventory.usableOn(nodeId).map(({ sha256 }) => sha256))
    const fetched = new Set(this.#fetched())
    return [...directory.nodes.keys()]
      .filter((id) => id !== nodeId)
      .flatMap((id) => inventory.usableOn(id).filter(({ node }) => node === id))
      .toSorted(newestFirst)
      .slice(0, keep)
      .filter((each) => each.recipient === recipient && !here.has(each.sha256) && !fetched.has(each.file))
  }

  async #fetch(backup: HeldBackup, signal: AbortSignal): Promise<void> {
    const { folder, values } = this.#o
    const { file } = backupFileInput.parse(backup)
    // Members may share a folder.
    const isTaken = () => [file, filesFolder(file)].some((name) => existsSync(join(folder, name)))
    if (isTaken()) return
    await ensureDir(folder)
    const temporary = temporaryName(this.#owner, file)
    await this.#download(backup, { to: join(folder, temporary), bytes: backup.bytes, signal })
    const head = await checkOuter(join(folder, temporary)).catch(() => null)
    if (head?.sha256 !== backup.sha256)
      throw new HoldfastError(
        'conflict',
        msg`The backup ${file} arrived damaged from ${backup.nodeName}. Test it on that node, and delete it if it fails.`,
      )
    if (isTaken()) return await rm(join(folder, temporary))
    if (head.filesIndex === null && head.about.files?.count) await this.#gather(backup, signal)
    await publish(folder, temporary, file)
    values.note(fetchedKey, [file, ...this.#fetched()].slice(0, maxFetched))
    await this.#prune()
  }

  async #gather(backup: HeldBackup, signal: AbortSignal): Promise<void> {
    const { folder, filesFolder: from, nodeCalls } = this.#o
    const { node, file } = backup
    const wanted: WantedFile[] = []
    for (let isLast = false; !isLast; signal.throwIfAborted()) {
      const page = await nodeCalls.call(attachmentsCall, node, { file, after: wanted.at(-1)?.id ?? '' })
      wanted.push(...page)
      isLast = page.length < pageFiles
    }
    const place = join(folder, filesFolder(file))
    const { missing } = await gatherFiles(wanted, { from, to: place, spareBytes: diskBounds.fullBytes })
    if (missing === 0) return
    const present = new Set(await readdir(place))
    for (const { id, size } of wanted.filter((each) => !present.has(each.id))) {
      // Under its own name it is whole, because the next backup may link it.
      const to = join(place, `${id}.tmp`)
      await this.#download(backup, { attachment: id, to, bytes: sizeOnDisk(size), signal })
      await rename(to, join(place, id))
    }
    await syncFolder(place)
  }

  async #download(
    { node, file }: HeldBackup,
    {
      attachment,
      to,
      bytes,
      signal,
    }: { attachment?: string; to: string; bytes: number; signal: AbortSignal },
  ): Promise<void> {
    const space = await diskSpace(this.#o.folder)
    // This member needs its remaining space for messages.
    if (diskLevel({ ...space, freeBytes: space.freeBytes - bytes }, 'ok') !== 'ok') throw this.#noSpace()
    await using target = await open(to, 'w', 0o600)
    for (let start = 0; start < bytes; start += chunkBytes) {
      signal.throwIfAborted()
      const range = { start, bytes: Math.min(chunkBytes, bytes - start) }
      const data = await this.#o.nodeCalls.call(readCall, node, { file, attachment, ...range })
      await target.writeFile(Buffer.from(data, 'base64'))
      if ((start + chunkBytes) % flushBytes === 0) await target.datasync()
    }
    await target.sync()
  }

  /** The copies of all members count together, so those of a lost member are pruned too. */
  async #prune(): Promise<void> {
    const { folder, directory, inventory, isInUse } = this.#o
    const fetched = new Set(this.#fetched())
    const copies = (await inventory.scan()).filter(({ file }) => fetched.has(file)).toSorted(newestFirst)
    const surplus = copies.slice(backupSettings(directory).keep).filter(({ file }) => !isInUse(file))
    for (const { file } of surplus) await discard(folder, file, this.#owner)
    if (surplus.length > 0) await inventory.scan()
  }

  #fetched(): string[] {
    return (this.#o.values.read(fetchedKey)?.value ?? []) as string[]
  }

  /** Not `disk-full`, which the job would take for an outage that the node already reports. */
  #noSpace(): HoldfastError {
    return new HoldfastError(
      'conflict',
      msg`The disk for ${this.#o.folder} has no space for a copy of another member's backup. Free some space, or keep fewer backups.`,
    )
  }
}

const newestFirst = (a: HeldBackup, b: HeldBackup): number => b.index - a.index || b.at - a.at
