/** Opens a backup with its key: decrypts, unpacks and compares each part. Apart from `read-backup.ts`, because of its libraries. */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { mkdir, open } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createZstdDecompress } from 'node:zlib'
import { sizeText } from '@holdfast/api/contract/size-text'
import { Decrypter } from 'age-encryption'
import { extract } from 'tar-stream'
import { diskBounds, diskSpace } from '../../../platform/disk.ts'
import { BackupError, RestoreRefusedError } from './errors.ts'
import { backupBounds, type Manifest, manifestSchema, type Part } from './format.ts'
import { type BackupHead, parseJson, refuseNewer } from './read-backup.ts'
import type { RecoveryKey } from './recovery-key.ts'
import { isSignedBy } from './signature.ts'

/**
 * Decrypts a file into a folder, each part under its name and compared with its hash. What is there afterwards is as the
 * node wrote it; whether it is sound is for others to see.
 * @param fileBytes what else has to fit on the disk
 * @throws BackupError; RestoreRefusedError when the disk is too small
 */
export async function unpack(
  path: string,
  {
    head,
    key,
    folder,
    fileBytes = 0,
  }: { head: BackupHead; key: RecoveryKey; folder: string; fileBytes?: number },
): Promise<Manifest> {
  const name = basename(path)
  if (head.about.recipient !== key.recipient)
    throw new BackupError(
      'wrong-key',
      `${name} is encrypted for another backup key: ${head.about.recipient}, not ${key.recipient}.`,
    )
  const { start, end } = head.content
  const signingKey = head.about.signed ? key.signingKey : null
  const decrypter = new Decrypter()
  decrypter.addIdentity(key.secret)
  const sealed = createReadStream(path, { start, end: end - 1, highWaterMark: backupBounds.chunkBytes })
  const archive = extract()
  let manifest: Manifest | null = null
  const read = async () => {
    const written = new Set<string>()
    for await (const entry of archive) {
      const { header } = entry
      const content = entry as AsyncIterable<Buffer>
      if (manifest === null) {
        if (header.name !== 'manifest.json') throw unsound(name, 'it does not begin with its manifest')
        manifest = await readManifest(content, { name, size: header.size, signingKey })
        await checkRoom(folder, manifest, fileBytes)
        continue
      }
      const part = manifest.parts.find((each) => each.name === header.name)
      if (part === undefined || written.has(part.name) || header.type !== 'file')
        throw unsound(
          name,
          `it contains ${JSON.stringify(header.name.slice(0, 100))}, which is not in its manifest`,
        )
      written.add(part.name)
      await writePart(content, { part, folder, name })
    }
    const missing = manifest?.parts.find((part) => !written.has(part.name))
    if (manifest === null || missing !== undefined)
      throw unsound(name, `${missing?.name ?? 'its manifest'} is missing`)
  }
  try {
    const web = Readable.toWeb(sealed) as unknown as ReadableStream<Uint8Array>
    const opened = await decrypter.decrypt(web)
    const reading = read()
    // It is awaited below; this avoids an unhandled rejection until then.
    reading.catch(() => {})
    await pipeline(Readable.from(opened, { objectMode: false }), createZstdDecompress(), archive).catch(
      async (error: Error) => {
        // The reader's own error says more than that the stream was closed.
        await reading
        throw error
      },
    )
    await reading
  } catch (error) {
    throw asBackupError(name, error)
  } finally {
    sealed.destroy()
    archive.destroy()
  }
  const found = manifest as Manifest | null
  if (found === null) throw unsound(name, 'its manifest is missing')
  for (const key of ['facility', 'version', 'createdAt', 'index', 'signed'] as const)
    if (found[key] !== head.about[key])
      throw new BackupError(
        'altered',
        `${name} was altered: ${key} is ${JSON.stringify(head.about[key])} in its header but ${JSON.stringify(found[key])} in its encrypted manifest.`,
      )
  return found
}

async function readManifest(
  entry: AsyncIterable<Buffer>,
  { name, size, signingKey }: { name: string; size: number; signingKey: string | null },
): Promise<Manifest> {
  if (size > backupBounds.manifestBytes) throw unsound(name, 'its manifest is too large')
  const chunks: Buffer[] = []
  for await (const chunk of entry) chunks.push(chunk)
  const value = parseJson(Buffer.concat(chunks).toString('utf8')) as {
    version?: unknown
    signature?: unknown
  } | null
  if (typeof value?.version === 'string') refuseNewer(name, value.version)
  const parsed = manifestSchema.safeParse(value)
  if (!parsed.success) throw unsound(name, 'its manifest cannot be read')
  if (signingKey !== null && !isSignedBy(value ?? {}, signingKey))
    throw new BackupError(
      'forged',
      `${name} is forged: no node of the facility signed it. Use another backup, and check who has write access to the place where this one was stored.`,
    )
  return parsed.data
}

async function checkRoom(folder: string, manifest: Manifest, fileBytes: number): Promise<void> {
  // The audit files are rebuilt from the rows, which are a part of the database.
  const parts = manifest.parts.reduce((sum, part) => sum + part.bytes, 0)
  const needed = parts * 1.5 + fileBytes + diskBounds.fullBytes
  const { freeBytes } = await diskSpace(folder)
  if (freeBytes < needed)
    throw new RestoreRefusedError(
      `${folder} has ${sizeText(freeBytes)} free, but the backup needs ${sizeText(needed)}: use a larger disk.`,
    )
}

async function writePart(
  entry: AsyncIterable<Buffer>,
  { part, folder, name }: { part: Part; folder: string; name: string },
): Promise<void> {
  const path = join(folder, part.name)
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  await using file = await open(path, 'wx', 0o600)
  const hash = createHash('sha256')
  let bytes = 0
  for await (const chunk of entry) {
    bytes += chunk.length
    if (bytes > part.bytes) break
    hash.update(chunk)
    await file.writeFile(chunk)
  }
  await file.sync()
  if (bytes !== part.bytes || hash.digest('hex') !== part.sha256)
    throw unsound(name, `${part.name} does not match the manifest`)
}

function unsound(name: string, what: string): BackupError {
  return new BackupError('unsound', `${name} cannot be used: ${what}.`)
}

function asBackupError(name: string, error: unknown): Error {
  if (error instanceof BackupError || error instanceof RestoreRefusedError) return error as Error
  const { message, code } = error as NodeJS.ErrnoException
  if (code === 'ENOSPC')
    return new RestoreRefusedError(
      'The disk ran out of space while the backup was being unpacked. Use a larger disk.',
      {
        cause: error,
      },
    )
  if (/no identity matched/.test(message))
    return new BackupError('wrong-key', `${name} is not encrypted for this backup key.`, { cause: error })
  return new BackupError('altered', `${name} cannot be decrypted completely: it was altered (${message}).`, {
    cause: error,
  })
}
