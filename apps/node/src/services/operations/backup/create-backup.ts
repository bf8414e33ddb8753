/**
 * Makes one backup of a running node.
 *
 * 1 this node's leftovers are removed, free space is checked · 2 what any node acknowledged before is applied here · 3 the database is
 * copied in DATA/outgoing, without stopping anybody · 4 files of messages are linked or copied beside the place of the backup, and the
 * copy is checked, compressed, encrypted, written there and flushed · 5 the copy goes · 6 the file gets its name, durably · 7 older ones go. A crash leaves no file that is listed,
 * and nothing unencrypted outside the data folder, whose `outgoing` the next start empties.
 */
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { HoldfastError, TextError, textOfError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { sizeText } from '@holdfast/api/contract/size-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { SnapshotSource } from '../../../peer/snapshot-sender.ts'
import { diskBounds, diskSpace } from '../../../platform/disk.ts'
import { ensureDir } from '../../../platform/files.ts'
import { threadUrl } from '../../../platform/thread-url.ts'
import { filesFolder } from './backup-files.ts'
import { freeName, publish, retain, sweepTemporary, temporaryName } from './backup-folder.ts'
import type { FromBackupThread } from './backup-thread.ts'
import { backupFileName } from './format.ts'
import type { WriteRequest, WrittenBackup } from './write-backup.ts'

export interface CreateRequest {
  /** Where backups are kept. */
  folder: string
  /** The database that is copied, for the room it takes. */
  clusterFile: string
  authorityFile: string
  about: WriteRequest['about']
  signingKey: WriteRequest['signingKey']
  /** Where the node keeps the files of messages; null: the backup is made without them. */
  filesFolder: string | null
  keep: number
  /** Whether an older backup is being downloaded, and has to stay. */
  isInUse?: (name: string) => boolean
  /** Whether both the file key and the backup key have changed since the backup began. */
  areKeysReplaced?: () => boolean
  snapshots: Pick<SnapshotSource, 'take'>
  /** Resolves when all that was acknowledged before is applied here; rejects without a quorum. */
  readIndex: () => Promise<void>
  /** The newest revision that is applied; 0 on a single node. */
  revision: () => number
  signal: AbortSignal
  onProgress: (progress: { step: 'copying' | 'writing'; doneBytes: number; totalBytes: number }) => void
  space?: typeof diskSpace
  write?: typeof writeInThread
}

export interface CreatedBackup extends WrittenBackup {
  file: string
  caughtUp: boolean
  removed: string[]
}

/** Attached files may have been re-encrypted for keys that the backup lacks. It was discarded, and must be repeated. */
export class KeysReplacedError extends HoldfastError {
  constructor() {
    super('conflict', msg`The file key and the backup key were replaced during the backup.`)
  }
}

/** A whole backup; the slowest disks and lines have to do it in this. */
const writeMs = 12 * 3600_000

/** @throws HoldfastError `disk-full`, `conflict`, `shutting-down`, `internal`, in one line for the operator */
export async function createBackup(request: CreateRequest): Promise<CreatedBackup> {
  const { folder, about, snapshots, onProgress, keep, isInUse } = request
  try {
    await ensureDir(folder)
    await sweepTemporary(folder, about.node.id)
    await checkRoom(request)
  } catch (error) {
    throw asRefusal(error, folder)
  }
  onProgress({ step: 'copying', doneBytes: 0, totalBytes: 0 })
  const caughtUp = await request.readIndex().then(
    () => true,
    () => false,
  )
  const copy = await snapshots.take(request.revision())
  const name = await freeName(folder, backupFileName(about))
  const temporary = temporaryName(about.node.id, name)
  let written: WrittenBackup
  try {
    onProgress({ step: 'writing', doneBytes: 0, totalBytes: copy.bytes })
    const { file, bytes, sha256, generation, revision } = copy
    written = await (request.write ?? writeInThread)(
      {
        copy: { file, bytes, sha256, generation, revision },
        authorityFile: request.authorityFile,
        target: join(folder, temporary),
        about,
        signingKey: request.signingKey,
        caughtUp,
        files:
          request.filesFolder === null
            ? null
            : { from: request.filesFolder, to: join(folder, filesFolder(name)) },
      },
      {
        signal: request.signal,
        onProgress: (doneBytes) => onProgress({ step: 'writing', doneBytes, totalBytes: bytes }),
      },
    )
    if (request.areKeysReplaced?.()) throw new KeysReplacedError()
  } catch (error) {
    await sweepTemporary(folder, about.node.id).catch(() => {})
    if (request.signal.aborted)
      throw new HoldfastError('shutting-down', msg`This node is shutting down; the backup was cancelled.`)
    throw asRefusal(error, folder)
  } finally {
    copy.release()
  }
  try {
    await publish(folder, temporary, name)
    const { node, facility } = about
    const removed = await retain(folder, { nodeId: node.id, facility, keep, made: name, isInUse })
    return { ...written, file: name, caughtUp, removed }
  } catch (error) {
    throw asRefusal(error, folder)
  }
}

/** Compression is not counted on: it is the worst case that has to fit. */
async function checkRoom({ folder, clusterFile, space = diskSpace }: CreateRequest): Promise<void> {
  const sizes = await Promise.all(
    ['', '-wal'].map((suffix) =>
      stat(`${clusterFile}${suffix}`).then(
        (each) => each.size,
        () => 0,
      ),
    ),
  )
  const needed = sizes.reduce((a, b) => a + b, 0) * 1.01 + diskBounds.fullBytes
  const { freeBytes } = await space(folder)
  if (freeBytes >= needed) return
  throw new HoldfastError(
    'disk-full',
    msg`The backup may need ${sizeText(needed)}, but ${folder} has only ${sizeText(freeBytes)} free. Delete old backups, keep fewer, or set backupDir to another disk.`,
  )
}

export function writeInThread(
  request: WriteRequest,
  { signal, onProgress }: { signal: AbortSignal; onProgress: (doneBytes: number) => void },
): Promise<WrittenBackup> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(threadUrl('backup-thread', import.meta.url), {
      workerData: request,
      name: 'holdfast-backup',
    })
    let result: WrittenBackup | null = null
    let failure: Error = new TextError(msg`the backup thread exited unexpectedly`)
    const end = (why: Text) => {
      failure = new TextError(why)
      void worker.terminate()
    }
    const abort = () => end(msg`the backup was cancelled`)
    const timer = setTimeout(() => end(msg`the backup timed out after ${writeMs / 3600_000} hours`), writeMs)
    signal.addEventListener('abort', abort)
    if (signal.aborted) abort()
    worker.on('message', (message: FromBackupThread) => {
      if (message.t === 'progress') onProgress(message.doneBytes)
      else if (message.t === 'written') result = message.written
      else failure = Object.assign(new Error(message.message), { code: message.code })
    })
    worker.on('error', (error: Error) => {
      failure = error
    })
    worker.once('exit', () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', abort)
      if (result === null) reject(failure)
      else resolve(result)
    })
  })
}

/** Errors of a folder that belongs to another user. */
const notAllowed = new Set(['EACCES', 'EPERM'])

function asRefusal(error: unknown, folder: string): HoldfastError {
  if (error instanceof HoldfastError) return error
  const { code } = error as NodeJS.ErrnoException
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new HoldfastError(
      'disk-full',
      msg`The disk for ${folder} is out of space or inodes (check df -h and df -i). Delete old backups, keep fewer, or set backupDir to another disk.`,
      { cause: error },
    )
  if (code?.startsWith('SQLITE_CORRUPT'))
    return new HoldfastError(
      'conflict',
      msg`The database of this node is damaged (${textOfError(error)}). The earlier backups were kept. Check the disk, then restore a backup or replace this cluster member.`,
      { cause: error },
    )
  if (code === 'EROFS')
    return new HoldfastError(
      'conflict',
      msg`The node cannot write to ${folder} (${code}). Give the hardened unit or container write access to it (see docs/operating/backup.md), or check dmesg: the kernel may have remounted a failing disk read-only.`,
      { cause: error },
    )
  if (code !== undefined && notAllowed.has(code))
    return new HoldfastError(
      'conflict',
      msg`The node cannot write to ${folder} (${code}). Make the user that runs the node the owner of the folder (see docs/operating/backup.md).`,
      { cause: error },
    )
  return new HoldfastError(
    'internal',
    msg`The backup could not be written to ${folder}: ${textOfError(error)}.`,
    {
      cause: error,
    },
  )
}
