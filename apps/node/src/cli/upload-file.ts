/** Uploads an export or an update bundle, with a line of progress. */
import { createReadStream } from 'node:fs'
import type { Api } from '@holdfast/api/client/api'
import { callChunkBytes } from '@holdfast/api/contract/upload-receiver'
import { supports } from '../state/feature-gates.ts'
import type { Remote } from './remote.ts'
import type { TransferLine } from './transfer-line.ts'

export interface FileUpload {
  purpose: 'imports' | 'updates' | 'siteUpdates'
  path: string
  size: number
  /** The URL of the only node that may receive it; by default, any node. */
  node?: string
  /** The import that holds the upload. */
  begun?: { id: string; uploadedBytes: number }
  line: TransferLine
}

export async function uploadFile(
  remote: Pick<Remote, 'api' | 'at' | 'access'>,
  file: FileUpload,
): Promise<void> {
  const { purpose, path, size, node, begun, line } = file
  const api = node === undefined ? remote.api : remote.at(node)
  if (!supports((await api.setup.state.query()).version, 'tusUploads')) return await sendInCalls(api, file)
  const [{ upload }, { uploadStack }] = await Promise.all([
    import('@holdfast/api/client/upload'),
    import('@holdfast/api/client/node-files'),
  ])
  // The library takes only the path from the stream, and reports read errors itself.
  const content = createReadStream(path).on('error', () => {})
  using _ = { [Symbol.dispose]: () => void content.destroy() }
  await upload(content, {
    ...remote.access,
    ...(node !== undefined && { urls: [node] }),
    ...(begun && { uploadId: begun.id }),
    httpStack: uploadStack(remote.access.ca),
    purpose,
    size,
    onProgress: (sent) => line.at(sent, size),
    onBreak: (reason) => line.broke(reason),
  })
}

/** A node of the previous release takes the file in base64, through a procedure that this release lacks. */
async function sendInCalls(api: Api, { purpose, path, size, begun, line }: FileUpload): Promise<void> {
  const { upload } = api[purpose] as unknown as { upload: { mutate(part: object): Promise<unknown> } }
  let offset = begun?.uploadedBytes ?? 0
  for await (const part of createReadStream(path, { start: offset, highWaterMark: callChunkBytes })) {
    await upload.mutate({ id: begun?.id, offset, data: part.toString('base64') })
    offset += part.length
    line.at(offset, size)
  }
}
