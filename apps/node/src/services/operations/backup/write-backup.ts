/**
 * Writes a backup file from a copy of the database.
 *
 * 1 the copy is checked, and read for its place in the log and the head of its audit log · 2 the files that it knows are put beside the backup ·
 * 3 head of the file · 4 manifest and parts go through tar, Zstandard and age into the file, and are hashed on the way · 5 last
 * line · 6 the file is flushed. It counts only once it is renamed (create-backup.ts).
 */
import { createHash, type Hash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { type FileHandle, open, readFile, rm } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createZstdCompress, constants as zlib } from 'node:zlib'
import type { BackupContent } from '@holdfast/api/contract/backups'
import { openDatabase } from '@holdfast/db'
import { Encrypter } from 'age-encryption'
import { type Pack, pack } from 'tar-stream'
import { diskBounds } from '../../../platform/disk.ts'
import { gatherFiles, NoRoomForFilesError, sentFilesSql, type WantedFile } from './backup-files.ts'
import { type About, backupBounds, type Manifest, magic, type Part, trailer } from './format.ts'
import { withSignature } from './signature.ts'

export interface WriteRequest {
  /** The finished copy of cluster.db, with its hash. */
  copy: { file: string; bytes: number; sha256: string; generation: string; revision: number }
  /** PEM file with certificate and key of the facility's authority. */
  authorityFile: string
  /** A new file; the caller renames it. */
  target: string
  about: Omit<About, 'index' | 'files' | 'filesOmitted' | 'signed'>
  /** Hex; null: the backup is not signed. */
  signingKey: string | null
  caughtUp: boolean
  /** Where the node keeps its files, and the new folder for those of the backup; null: it is made without them. */
  files: { from: string; to: string } | null
}

export interface WrittenBackup {
  bytes: number
  /** Of everything but the last line, hex. */
  sha256: string
  index: number
  auditSeq: number
  files: BackupContent | null
  /** The files were wanted, and the disk has no room for them. */
  isShortOfRoom: boolean
}

/** Three is Zstandard's usual level: as fast as the encryption. */
const compressionLevel = 3

/** @throws the system's error; what was written stays under `target`, for the caller to remove */
export async function writeBackup(
  request: WriteRequest,
  onProgress: (doneBytes: number) => void = () => {},
): Promise<WrittenBackup> {
  const { copy, authorityFile, target, signingKey } = request
  const place = await placeOf(copy.file)
  const authority = await readFile(authorityFile)
  await using file = await open(target, 'wx', 0o600)
  const files = request.files === null ? null : await gather(place.files, copy.bytes, request.files)
  const isShortOfRoom = files === null && request.files !== null
  const made = {
    ...request.about,
    files,
    ...(isShortOfRoom && { filesOmitted: 'disk-full' as const }),
    signed: signingKey !== null,
  }
  const { recipient, ...facts } = made
  const manifest: Manifest = {
    format: 1,
    ...facts,
    index: place.index,
    generation: copy.generation,
    revision: copy.revision,
    chain: place.chain,
    audit: place.audit,
    checkpoint: place.checkpoint,
    caughtUp: request.caughtUp,
    parts: [
      { name: 'cluster.db', bytes: copy.bytes, sha256: copy.sha256 },
      {
        name: 'secrets/ca.pem',
        bytes: authority.length,
        sha256: createHash('sha256').update(authority).digest('hex'),
      },
    ],
  }
  const out = new HashedFile(file)
  const about: About = { ...made, index: place.index }
  await out.write(Buffer.from(`${magic}${JSON.stringify(about)}\n`))
  const archive = pack()
  const signed = signingKey === null ? manifest : withSignature(manifest, signingKey)
  const fed = feed(archive, signed, { copy: copy.file, authority, onProgress }).catch((error: Error) =>
    archive.destroy(error),
  )
  const encrypter = new Encrypter()
  encrypter.addRecipient(recipient)
  await pipeline(
    Readable.from(archive, { objectMode: false }),
    createZstdCompress({ params: { [zlib.ZSTD_c_compressionLevel]: compressionLevel } }),
    async (source: AsyncIterable<Uint8Array>) => {
      const sealed = await encrypter.encrypt(
        Readable.toWeb(Readable.from(source)) as ReadableStream<Uint8Array>,
      )
      for await (const chunk of Readable.fromWeb(sealed as never)) await out.write(chunk as Uint8Array)
    },
  )
  await fed
  const { bytes } = out
  const sha256 = out.hash.digest('hex')
  await file.writeFile(trailer(sha256, bytes))
  await file.sync()
  return {
    bytes: (await file.stat()).size,
    sha256,
    index: place.index,
    auditSeq: place.audit.seq,
    files,
    isShortOfRoom,
  }
}

/** Messages matter more than their files: without room for these the backup is made all the same. Null: there is none. */
async function gather(
  wanted: readonly WantedFile[],
  copyBytes: number,
  folders: { from: string; to: string },
): Promise<BackupContent | null> {
  try {
    return await gatherFiles(wanted, { ...folders, spareBytes: copyBytes + diskBounds.fullBytes })
  } catch (error) {
    if (!(error instanceof NoRoomForFilesError)) throw error
    await rm(folders.to, { recursive: true, force: true })
    return null
  }
}

class HashedFile {
  readonly hash: Hash = createHash('sha256')
  bytes = 0
  private readonly file: FileHandle
  constructor(file: FileHandle) {
    this.file = file
  }
  async write(chunk: Uint8Array): Promise<void> {
    this.hash.update(chunk)
    this.bytes += chunk.length
    await this.file.writeFile(chunk)
  }
}

async function feed(
  archive: Pack,
  manifest: Manifest,
  from: { copy: string; authority: Buffer; onProgress: (doneBytes: number) => void },
): Promise<void> {
  const mtime = new Date(manifest.createdAt)
  archive.entry({ name: 'manifest.json', mode: 0o600, mtime }, JSON.stringify(manifest))
  for (const part of manifest.parts) {
    if (part.name === 'secrets/ca.pem') archive.entry({ name: part.name, mode: 0o600, mtime }, from.authority)
    else await feedFile(archive, part, { file: from.copy, mtime, onProgress: from.onProgress })
  }
  archive.finalize()
}

async function feedFile(
  archive: Pack,
  part: Part,
  { file, mtime, onProgress }: { file: string; mtime: Date; onProgress: (doneBytes: number) => void },
): Promise<void> {
  const hash = createHash('sha256')
  let done = 0
  const entry = archive.entry({ name: part.name, mode: 0o600, mtime, size: part.bytes })
  await pipeline(
    createReadStream(file, { highWaterMark: backupBounds.chunkBytes }),
    async function* (source: AsyncIterable<Buffer>) {
      for await (const chunk of source) {
        hash.update(chunk)
        done += chunk.length
        onProgress(done)
        yield chunk
      }
    },
    entry,
  )
  if (hash.digest('hex') !== part.sha256)
    throw new Error('the database copy changed on disk while it was being read; check the disk for faults')
}

/** Where a copy of the database stands, and which files it knows. @throws `SQLITE_CORRUPT` if a restore would refuse it as damaged */
async function placeOf(file: string) {
  const db = openDatabase(file, { role: 'reader' })
  try {
    const faults = db.pragma('integrity_check(3)', { simple: true })
    if (faults !== 'ok')
      throw Object.assign(new Error(String(faults).slice(0, 200)), { code: 'SQLITE_CORRUPT' })
    const applied = db
      .prepare(
        'SELECT "index", lower(hex(chain)) AS chain, auditSeq AS seq, lower(hex(auditHash)) AS hash FROM applied WHERE id = 1',
      )
      .get() as { index: number; chain: string; seq: number; hash: string } | undefined
    if (applied === undefined) throw new Error('the database copy contains no state')
    const checkpoint = db.prepare('SELECT note FROM checkpoint ORDER BY size DESC LIMIT 1').pluck().get()
    const files = db.prepare(`SELECT id, size ${sentFilesSql}`).all() as WantedFile[]
    const { index, chain, seq, hash } = applied
    return {
      index,
      chain,
      audit: { seq, hash },
      checkpoint: (checkpoint as string | undefined) ?? null,
      files,
    }
  } finally {
    db.close()
    // Files that SQLite created beside the copy are not needed.
    for (const suffix of ['-wal', '-shm']) await rm(`${file}${suffix}`, { force: true })
  }
}
