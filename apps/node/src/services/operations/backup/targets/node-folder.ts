/** Another node as a backup target. Copies go to its backup folder, where its backup list and its USB stick export find them. */
import { open, readdir, rename, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { Config } from '../../../../config/config.ts'
import { nodeCall } from '../../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../../data/calls/node-calls.ts'
import { diskLevel, diskSpace } from '../../../../platform/disk.ts'
import { ensureDir, syncFolder } from '../../../../platform/files.ts'
import { removeGently } from '../../../../platform/gentle-removal.ts'
import { isBeingTested } from '../../../../state/apply/backup.ts'
import type { Directory } from '../../../../state/directory.ts'
import { lengthOfAll, readParts } from '../backup-files.ts'
import { copyPrefix } from '../format.ts'
import { type RemoteFile, type RemoteFolder, targetFullText } from './remote-folder.ts'
import { sha256Of } from './verify-copy.ts'

/** In Base64, a chunk stays below the 256 KB of a node call. */
const chunkBytes = 128 * 1024
/** A slow disk hashes this much well within the timeout of a call. */
const rangeBytes = 8 * 1024 * 1024

const name = z.string().regex(/^[a-z0-9][A-Za-z0-9.-]{0,199}$/)
const requestSchema = z.discriminatedUnion('do', [
  z.object({ do: z.literal('list'), prefix: name }),
  z.object({ do: z.literal('write'), name, position: z.int().min(0), data: z.string().max(chunkBytes * 2) }),
  z.object({ do: z.literal('rename'), name, to: name }),
  z.object({ do: z.literal('remove'), name }),
])
type Request = z.output<typeof requestSchema>

const listing = z.array(z.object({ name: z.string(), bytes: z.number() }))
const receiveCall = nodeCall('backups.receive', requestSchema, listing)
const rangeSchema = z.object({ name, start: z.int().min(0), bytes: z.int().min(1).max(rangeBytes) })
/** The receiver reads its copy, so that the link does not carry it twice. */
const hashCall = nodeCall('backups.hash', rangeSchema, z.string())

interface NodeFoldersOptions {
  nodeCalls: NodeCalls
  folder: { readonly path: string }
  config: Pick<Config, 'backupDir'>
}

export const backupFolderOf = ({ folder, config }: Omit<NodeFoldersOptions, 'nodeCalls'>): string =>
  resolve(config.backupDir ?? join(folder.path, 'backups'))

/** Lets this node receive copies, and returns the function that opens another node's folder. */
export function defineNodeFolders(
  options: NodeFoldersOptions & { directory: Pick<Directory, 'nodes' | 'settings'> },
): (node: string, signal: AbortSignal) => RemoteFolder {
  const call = options.nodeCalls.handle(receiveCall, async (request) => {
    // The sender prunes a copy that is being tested after its next backup.
    if (request.do === 'remove' && isBeingTested(options.directory, copyPrefix + request.name)) return []
    return await receive(backupFolderOf(options), request)
  })
  const hash = options.nodeCalls.handle(hashCall, ({ name, start, bytes }) =>
    sha256Of(readParts([{ path: join(backupFolderOf(options), copyPrefix + name), start, bytes }])),
  )
  return (node, signal) => {
    const send = (request: Request) => {
      signal.throwIfAborted()
      return call(node, request)
    }
    return {
      list: (prefix) => send({ do: 'list', prefix }),
      async write(name, content) {
        let position = 0
        for await (const chunk of content)
          for (let start = 0; start < chunk.length; start += chunkBytes) {
            const piece = chunk.subarray(start, start + chunkBytes)
            await send({ do: 'write', name, position, data: piece.toString('base64') })
            position += piece.length
          }
      },
      async matches(name, content) {
        for (let start = 0, length = lengthOfAll(content); start < length; start += rangeBytes) {
          signal.throwIfAborted()
          const bytes = Math.min(rangeBytes, length - start)
          const own = await sha256Of(readParts(content, { start, end: start + bytes }))
          if (own !== (await hash(node, { name, start, bytes }))) return false
        }
        return true
      },
      rename: async (name, to) => void (await send({ do: 'rename', name, to })),
      remove: async (name) => void (await send({ do: 'remove', name })),
      [Symbol.dispose]() {},
    }
  }
}

async function receive(folder: string, request: Request): Promise<RemoteFile[]> {
  const path = (name: string) => join(folder, copyPrefix + name)
  await ensureDir(folder)
  switch (request.do) {
    case 'list': {
      const names = (await readdir(folder))
        .filter((each) => each.startsWith(copyPrefix + request.prefix))
        .map((each) => each.slice(copyPrefix.length))
      return await Promise.all(names.map(async (name) => ({ name, bytes: (await stat(path(name))).size })))
    }
    case 'write': {
      // The receiver needs its remaining space for messages.
      if (diskLevel(await diskSpace(folder), 'ok') !== 'ok')
        throw new HoldfastError('disk-full', targetFullText)
      await using file = await open(path(request.name), request.position === 0 ? 'w' : 'r+', 0o600)
      const data = Buffer.from(request.data, 'base64')
      const { bytesWritten } = await file.write(data, 0, data.length, request.position)
      if (bytesWritten < data.length) throw new HoldfastError('disk-full', targetFullText)
      await file.datasync()
      return []
    }
    case 'rename':
      await rename(path(request.name), path(request.to))
      await syncFolder(folder)
      return []
    case 'remove': {
      // Removal truncates the file in steps, so it first loses the name of a complete copy.
      const going = path(request.name.endsWith('.part') ? request.name : `${request.name}.part`)
      await rename(path(request.name), going)
      await removeGently(going)
      return []
    }
  }
}
