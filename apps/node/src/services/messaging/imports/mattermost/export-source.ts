/** Opens an export: a JSONL file, or a ZIP archive with one. Nothing is extracted, so no name in an archive becomes a path on disk. */
import { isAscii, isUtf8 } from 'node:buffer'
import { createReadStream } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { posix } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import yauzl, { type Entry } from 'yauzl'
import { inCodePages } from './code-pages.ts'
import { badExport } from './export-limits.ts'
import type { NoteCode } from './note-reasons.ts'
import { oneLine } from './source-names.ts'
import type { StagingWriter } from './staging-writer.ts'
import { openZipEntry, type ZipEntry } from './zip-entry.ts'

export interface ExportSource {
  /** Of the JSONL file. */
  bytes: number
  chunks(): AsyncIterable<Buffer>
  /** The file that a post refers to, or the reason why it is unavailable. */
  attachment(path: string): { id: number; bytes: number } | NoteCode
}

const maxDeflateRatio = 1032
const utf8Flag = 0x800

/** By the first bytes in hexadecimal. */
const otherFormats: [RegExp, string][] = [
  [/^$/, 'The file is empty.'],
  [/^1f8b/, 'The file is compressed with gzip. Unpack it, and import the JSONL file or a ZIP archive.'],
  [/^(fffe|feff|7b00|007b)/, 'The file is encoded as UTF-16 or UTF-32. Save it as UTF-8.'],
]

export async function openSource(
  file: string,
  staging: StagingWriter,
  signal: AbortSignal,
): Promise<ExportSource> {
  await using handle = await open(file)
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(2), 0, 2, 0)
  const start = buffer.toString('hex', 0, bytesRead)
  const [, refusal] = otherFormats.find(([pattern]) => pattern.test(start)) ?? []
  if (refusal !== undefined) throw badExport(refusal)
  if (start === '504b') return await openArchive(file, staging, signal)
  return {
    bytes: (await handle.stat()).size,
    chunks: () => createReadStream(file),
    attachment: (path) => (innerPath(path) === null ? 'unsafe-path' : 'no-archive'),
  }
}

/** The normal form of a relative path. Null: it is absolute or leaves its folder. */
function innerPath(path: string): string | null {
  const normal = posix.normalize(path.normalize('NFC').replaceAll('\\', '/'))
  return /^(\/|[a-z]:\/|\.\.(\/|$))/i.test(normal) ? null : normal
}

async function openArchive(file: string, staging: StagingWriter, signal: AbortSignal): Promise<ExportSource> {
  const { main, hasUndeclaredNames } = await indexArchive(file, staging, signal).catch((error: unknown) => {
    throw signal.aborted ? error : asDamage(error)
  })
  if (main.method === null)
    throw badExport(
      'The ZIP archive is encrypted or has an unsupported compression method. Create it again with Deflate and without a password.',
    )
  const folder = posix.dirname(main.path)
  const find = (path: string) =>
    staging.findFile(posix.join(folder, 'data', path)) ?? staging.findFile(posix.join(folder, path))
  const findInCodePages = (path: string) => {
    const files = hasUndeclaredNames ? misreadingsOf(path).flatMap((each) => find(each) ?? []) : []
    // A guess between 2 files could attach one from another conversation.
    return files.length === 1 ? files[0] : undefined
  }
  return {
    bytes: main.bytes,
    async *chunks() {
      try {
        yield* await openZipEntry(file, main)
      } catch (error) {
        throw asDamage(error)
      }
    },
    attachment(path) {
      const inner = innerPath(path)
      if (inner === null) return 'unsafe-path'
      const found = find(inner) ?? findInCodePages(inner)
      // As an attachment, the JSONL file would disclose every conversation.
      if (found === undefined || found.path === main.path) return 'missing-attachment'
      if (found.method === null) return 'unreadable-attachment'
      return found.bytes === 0 ? 'empty-attachment' : found
    },
  }
}

/** Errors of the system and of SQLite say nothing about the archive. */
function asDamage(error: unknown): unknown {
  const { message, syscall, code = '' } = error as NodeJS.ErrnoException
  if (error instanceof HoldfastError || syscall !== undefined || code.startsWith('SQLITE')) return error
  const detail = message.startsWith('End of central directory')
    ? ''
    : ` (${oneLine(message.split('. ')[0] ?? '', 120)})`
  return badExport(`The ZIP archive is truncated or damaged${detail}. Copy or export the file again.`)
}

/** yauzl's own reader throws an uncaught exception for an offset beyond 2^53, which a damaged ZIP64 record can hold. */
class DirectoryReader extends yauzl.RandomAccessReader {
  readonly #handle: FileHandle

  constructor(handle: FileHandle) {
    super()
    this.#handle = handle
  }

  override read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    done: (error: Error | null, bytes?: number) => void,
  ): void {
    this.#handle.read(buffer, offset, length, position).then(({ bytesRead }) => done(null, bytesRead), done)
  }
}

/** Stores the archive's directory in the staging database. `main` is the JSONL file. */
async function indexArchive(
  file: string,
  staging: StagingWriter,
  signal: AbortSignal,
): Promise<{ main: ZipEntry & { path: string }; hasUndeclaredNames: boolean }> {
  let best: { rank: number; count: number; entry: ZipEntry & { path: string } } | undefined
  let isSlack = false
  let hasUndeclaredNames = false
  await using handle = await open(file)
  const { size } = await handle.stat()
  // With `decodeStrings`, yauzl would reject the whole archive for one unsafe name.
  const zip = await yauzl.fromRandomAccessReaderPromise(new DirectoryReader(handle), size, {
    decodeStrings: false,
  })
  for await (const raw of zip.eachEntry()) {
    signal.throwIfAborted()
    const name = nameOf(raw)
    const path = innerPath(name)
    if (path === null) staging.note('unsafe-path', null, `archive entry ${name}`)
    if (path === null || !isRegularFile(raw, path) || path.startsWith('__MACOSX/')) continue
    const entry = { path, ...zipEntryOf(raw) }
    staging.addFile(entry)
    isSlack ||= /^([^/]+\/)?channels\.json$/.test(path)
    hasUndeclaredNames ||= (raw.generalPurposeBitFlag & utf8Flag) === 0 && !isAscii(raw.fileNameRaw)
    const rank = rankOf(path)
    if (rank === best?.rank) best.count += 1
    else if (rank < (best?.rank ?? Infinity)) best = { rank, count: 1, entry }
  }
  if (isSlack && !/\.jsonl$/i.test(best?.entry.path ?? ''))
    throw badExport('The file is a Slack export. Convert it with "mmetl transform slack" first.')
  if (best === undefined)
    throw badExport('The ZIP archive contains no JSONL file, so it is not a Mattermost export.')
  if (best.count > 1)
    throw badExport('The ZIP archive contains several JSONL files. Name the one to import "import.jsonl".')
  if (best.entry.bytes > zip.fileSize * maxDeflateRatio) throw new Error('an entry has an impossible size')
  return { main: best.entry, hasUndeclaredNames }
}

/** The lowest rank is the export. Attachments may be JSONL files too, but they lie deeper. */
function rankOf(path: string): number {
  // macOS stores a file's metadata beside it, as `._NAME` (AppleDouble).
  if (posix.basename(path).startsWith('._')) return Infinity
  const kind = [/(^|\/)import\.jsonl$/i, /\.jsonl$/i, /\.json$/i].findIndex((pattern) => pattern.test(path))
  return kind < 0 || /.\/data\/|^data\/.*\//.test(path) ? Infinity : path.split('/').length * 3 + kind
}

/** `zip` on Linux and macOS writes UTF-8 without setting the flag for it. */
function nameOf({ generalPurposeBitFlag, fileNameRaw, extraFields }: Entry): string {
  const flags = isUtf8(fileNameRaw) ? generalPurposeBitFlag | utf8Flag : generalPurposeBitFlag
  return yauzl.getFileNameLowLevel(flags, fileNameRaw, extraFields, false)
}

/** The paths that `nameOf` gives for this path in a code page: it reads such bytes as code page 437 or as UTF-8. */
function misreadingsOf(path: string): string[] {
  if (isAscii(Buffer.from(path))) return []
  const names = inCodePages(path).flatMap((bytes) => [
    yauzl.getFileNameLowLevel(0, bytes, [], false),
    ...(isUtf8(bytes) ? [bytes.toString()] : []),
  ])
  return [...new Set(names.flatMap((name) => innerPath(name) ?? []))]
}

function isRegularFile({ externalFileAttributes }: Entry, path: string): boolean {
  const isSymbolicLink = externalFileAttributes >>> 28 === 0xa
  return !isSymbolicLink && !path.endsWith('/')
}

const methods: Record<number, ZipEntry['method']> = { 0: 'stored', 8: 'deflated' }

const zipEntryOf = (entry: Entry): ZipEntry => ({
  headerOffset: entry.relativeOffsetOfLocalHeader,
  compressedBytes: entry.compressedSize,
  bytes: entry.uncompressedSize,
  crc: entry.crc32,
  method: entry.isEncrypted() ? null : (methods[entry.compressionMethod] ?? null),
})
