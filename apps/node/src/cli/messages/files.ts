import { createHash } from 'node:crypto'
import { constants, createReadStream, createWriteStream } from 'node:fs'
import { open, realpath, rename, rm, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { mediaTypeOf } from '@holdfast/api/contract/file-types'
import type { SentFile } from '@holdfast/api/contract/files'
import { idSchema } from '@holdfast/api/contract/names'
import { Command } from 'commander'
import { matching, sequence } from '../arguments.ts'
import { CommandError, type EndingSignal, InterruptedError, signalCodes, UsageError } from '../errors.ts'
import { age, bytes as bytesText, print, printBytes, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findChannel } from '../resolve.ts'
import { TransferLine } from '../transfer-line.ts'
import { BegunUpload } from './begun-upload.ts'
import { partialPath, rawPath, readableFile, reopenablePath, uploadName } from './local-file.ts'
import { cleanLocalFile, metadataRefusal } from './metadata.ts'

export function filesCommand(): Command {
  const byId = (name: string, summary: string) =>
    remoteCommand(name)
      .description(summary)
      .argument('<id>', 'file id, as shown by holdfast files list', matching(idSchema))
  return new Command('files')
    .addCommand(
      remoteCommand('list')
        .description('List the files of a channel, newest first.')
        .argument('<channel>', 'channel name or id')
        .option('--before <seq>', 'only files of messages before this one', sequence)
        .action(list),
    )
    .addCommand(
      byId('get', 'Download a file. An interrupted download resumes where it stopped.')
        .requiredOption('--out <path>', 'destination path; - writes to standard output')
        .action(get),
    )
    .addCommand(
      byId('delete', 'Delete a file from every message that it is attached to, or cancel an upload.').action(
        remove,
      ),
    )
    .addCommand(
      provenCommand(remoteCommand('renew-key'))
        .description("Rotate the facility's file key, which encrypts the files stored on all nodes.")
        .action(renewKey),
    )
}

/** How long a node that does not answer may keep a command that was ended. */
const cancelMs = 3000

/**
 * Uploads a file and shows how far it is. A signal cancels it at the node too; after any other end the next call goes on with it.
 * @param retries false: the node's first refusal ends it, also a temporary one
 * @param keepsMetadata true: the file is sent unchanged
 * @returns its id
 * @throws CommandError when it cannot be read or cleaned, FileChangedError when it shrinks, InterruptedError
 */
export async function uploadFile(
  { access }: Remote,
  path: string,
  { retries, keepsMetadata, signal }: { retries: boolean; keepsMetadata: boolean; signal: AbortSignal },
): Promise<string> {
  const file = await readableFile(path)
  const result = keepsMetadata ? null : await cleanLocalFile(path)
  if (result?.kind === 'uncleanable') throw metadataRefusal(path)
  const cleaned = result?.kind === 'cleaned' ? Buffer.from(result.content) : null
  const begun = new BegunUpload(path, file, cleaned !== null)
  const [{ upload }, { uploadStack }] = await Promise.all([
    import('@holdfast/api/client/upload'),
    import('@holdfast/api/client/node-files'),
  ])
  const name = uploadName(path)
  const type = mediaTypeOf(name)
  await using handle = await open(rawPath(path), 'r')
  const source = reopenablePath(handle, path)
  using line = new TransferLine(name)
  const interrupted = new AbortController()
  const onSignal = (signal: EndingSignal) => {
    begun.forget()
    interrupted.abort(new InterruptedError(`The upload of ${name} was cancelled.`, signal))
    // The process stays until the node has removed what it has.
    setTimeout(() => process.exit(signalCodes[signal]), cancelMs).unref()
  }
  process.once('SIGINT', onSignal)
  process.once('SIGTERM', onSignal)
  try {
    // The library cannot cut a part out of an empty file.
    // It takes only the path and the range from the stream, and reports read errors itself.
    const content =
      cleaned ??
      (file.size === 0
        ? Buffer.alloc(0)
        : createReadStream(source, { end: file.size - 1 }).on('error', () => {}))
    const id = await upload(content, {
      ...access,
      httpStack: uploadStack(access.ca),
      name,
      type,
      size: cleaned?.length ?? file.size,
      begun: begun.address,
      onBegun: (address) => begun.keep(address),
      onProgress: (sent, total, node) => {
        line.begunAt(node)
        line.at(sent, total)
      },
      onBreak: (reason) =>
        retries || reason === undefined ? line.broke(reason) : interrupted.abort(new CommandError(reason)),
      signal: AbortSignal.any([signal, interrupted.signal]),
    })
    begun.forget()
    return id
  } finally {
    process.off('SIGINT', onSignal)
    process.off('SIGTERM', onSignal)
  }
}

async function list(name: string, { json, ...flags }: RemoteFlags & { before?: number }): Promise<void> {
  await using remote = await openRemote(flags)
  const { id: channel } = await findChannel(remote.api, name)
  const files: SentFile[] = []
  for (let { before } = flags, more = true; more;) {
    const page = await remote.api.files.list.query({
      channel,
      ...(before === undefined ? {} : { before }),
      limit: 200,
    })
    files.push(...page.files)
    before = page.files.at(-1)?.seq
    more = page.more && before !== undefined
  }
  printRows(files, {
    json,
    columns: [
      { title: 'id', value: (file) => file.id },
      { title: 'message', value: (file) => file.seq, right: true },
      { title: 'age', value: (file) => age(file.at) },
      { title: 'size', value: (file) => bytesText(file.size), right: true },
      { title: 'name', value: (file) => file.name + (file.held ? ' (quarantined)' : '') },
    ],
    empty: 'This channel has no files.',
  })
}

async function get(id: string, flags: RemoteFlags & { out: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const { download } = await import('@holdfast/api/client/node-files')
  if (flags.out === '-') {
    if (process.stdout.isTTY)
      throw new UsageError('Cannot write a file to a terminal. Specify a path, or pipe the output.')
    for await (const content of download({ ...remote.access, id })) await printBytes(content)
    return
  }
  const there = await stat(flags.out).catch(() => null)
  if (there?.isDirectory()) throw new UsageError(`${flags.out} is a folder. Specify a file path.`)
  if (there === null) await save(remote, id, flags.out)
  // A link, a device or a pipe must not be replaced by the file.
  else if (there.isFile()) await save(remote, id, await realpath(flags.out))
  else await pipeline(download({ ...remote.access, id }), createWriteStream(flags.out))
  if (flags.json) printJson({ id, path: flags.out })
  else print(flags.out)
}

/** What is there of a file lies beside its place, under a name that no other file has. */
async function save(remote: Remote, id: string, path: string): Promise<void> {
  const { download } = await import('@holdfast/api/client/node-files')
  const part = partialPath(path, id)
  const from = await stat(part).then(
    ({ size }) => size,
    () => 0,
  )
  using line = new TransferLine(basename(path))
  const onProgress = (received: number, total: number) => line.at(received, total)
  const content = download({ ...remote.access, id, from, onProgress })
  let first: IteratorResult<Buffer>
  try {
    // A refusal comes here, and leaves nothing on the disk.
    first = await content.next()
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    await rm(part)
    return save(remote, id, path)
  }
  // Each byte has its place, also when the command runs twice.
  const file = await open(part, constants.O_WRONLY | constants.O_CREAT, 0o600).catch((cause: Error) => {
    throw new CommandError(`The file ${path} cannot be created: ${cause.message}.`, { cause })
  })
  await pipeline(
    async function* () {
      if (first.done !== true) yield first.value
      yield* content
    },
    file.createWriteStream({ start: from }),
  )
  // What an earlier try left may be damaged, or be none of this file.
  if (from > 0 && !(await isWhole(remote, id, part))) {
    await rm(part)
    return save(remote, id, path)
  }
  await rename(part, path)
}

async function isWhole({ access }: Remote, id: string, path: string): Promise<boolean> {
  const { sha256Of } = await import('@holdfast/api/client/node-files')
  const expected = await sha256Of({ ...access, id })
  const hash = createHash('sha256')
  for await (const content of createReadStream(path)) hash.update(content)
  return expected === null || hash.digest('base64') === expected
}

async function remove(id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.files.remove.mutate({ id })
  if (flags.json) printJson({ id })
  else print('Deleted the file.')
}

async function renewKey(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.files.renewKey.mutate()
  if (flags.json) printJson({})
  else
    print(
      'The facility has a new file key. Each node is now applying it to its files; the audit log records file.rewrapped when it finishes.',
    )
}
