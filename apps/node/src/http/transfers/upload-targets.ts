/** Where the content of a tus upload goes: to the attachments, or to the service of a purpose (contract/uploads.ts). */

import type { IncomingMessage } from 'node:http'
import type { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { sizeText } from '@holdfast/api/contract/size-text'
import { setupCodeHeader } from '@holdfast/api/contract/upload-receiver'
import { isUploadPurpose, type UploadPurpose, uploadPurposes } from '@holdfast/api/contract/uploads'
import { inParts } from '../../services/files/upload/parts.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut, notServed } from '../errors.ts'
import { decodePath, originOf } from '../request.ts'
import { isForeign } from '../server/other-pages.ts'
import { crossOriginRefusal } from '../server/proxy-advice.ts'

export const uploadsPath = '/files/uploads'
export const fileIdPattern = /^f_[0-9a-z]{20}$/

export interface UploadPath {
  /** Null for an attachment. */
  purpose: UploadPurpose | null
  /** Null for a creation. */
  id: string | null
}

/** Parses `/files/uploads[/PURPOSE][/ID]`; null: it is another path. An unknown purpose reads as the ID of no attachment. */
export function uploadPathOf(path: string): UploadPath | null {
  if (path === uploadsPath) return { purpose: null, id: null }
  if (!path.startsWith(`${uploadsPath}/`)) return null
  const rest = path.slice(uploadsPath.length + 1)
  const [first = '', ...more] = rest.split('/')
  if (!isUploadPurpose(first)) return { purpose: null, id: rest }
  return { purpose: first, id: more.length === 0 ? null : more.join('/') }
}

export interface UploadState {
  offset: number
  expiresAt?: number
}

/** The uploads of one sender, who has been authorised. */
export interface UploadTarget {
  /** Where its uploads are created. */
  path: string
  maxBytes: number
  begin(
    size: number,
    metadata: ReadonlyMap<string, string>,
    content?: Readable,
  ): Promise<UploadState & { id: string }>
  progress(id: string): Promise<UploadState & { size: number; name?: string; type?: string }>
  append(id: string, from: number, content: Readable): Promise<UploadState>
  cancel(id: string): Promise<unknown>
}

export function attachmentTarget({ files }: HttpDependencies, caller: Caller): UploadTarget {
  if (files === undefined) throw notServed('files')
  const { uploads } = files
  return {
    path: uploadsPath,
    maxBytes: limits.fileBytes,
    begin: (size, metadata, content) => {
      const preview = metadata.get('preview')
      const about = {
        size,
        name: metadata.get('filename') ?? '',
        type: metadata.get('filetype') ?? '',
        ...(preview !== undefined && fileIdPattern.test(preview) && { preview }),
      }
      return uploads.begin(about, caller, content)
    },
    progress: async (id) => await uploads.progress(id, caller),
    append: (id, from, content) => uploads.append(id, from, content, caller),
    cancel: (id) => uploads.cancel(id, caller),
  }
}

/** @throws HoldfastError if the service refuses the sender */
export function purposeTarget(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  purpose: UploadPurpose,
): UploadTarget {
  // A restore has no session whose check would cover these two.
  const closed = dependencies.closed()
  if (closed !== null) throw keptOut(closed)
  if (isForeign(dependencies, request)) throw crossOriginRefusal(request)
  if (!(purpose in dependencies.services)) throw notServed(purpose)
  const setupCode = decodePath(String(request.headers[setupCodeHeader] ?? ''))
  const receiver = dependencies.services[purpose].receiver({ setupCode, origin: originOf(request) })
  const { maxBytes } = uploadPurposes[purpose]
  const append = async (id: string, from: number, content: Readable): Promise<UploadState> => {
    let { offset, size } = await receiver.progress(id)
    if (from !== offset)
      throw new HoldfastError(
        'conflict',
        `The node has ${offset} bytes of this upload. Resume at that offset.`,
      )
    for await (const bytes of inParts(content, size - from + 1)) {
      if (offset + bytes.length > size)
        throw new HoldfastError('too-large', `The upload exceeds its declared size of ${size} bytes.`)
      await receiver.append(id, offset, bytes)
      offset += bytes.length
    }
    return { offset }
  }
  return {
    path: `${uploadsPath}/${purpose}`,
    maxBytes,
    begin: async (size, _metadata, content) => {
      if (size === 0) throw new HoldfastError('bad-request', 'The file is empty.')
      if (size > maxBytes)
        throw new HoldfastError('too-large', `The file exceeds the limit of ${sizeText(maxBytes)}.`)
      const id = await receiver.begin(size)
      return { id, ...(content === undefined ? { offset: 0 } : await append(id, 0, content)) }
    },
    progress: (id) => receiver.progress(id),
    append,
    cancel: (id) => receiver.cancel(id),
  }
}
