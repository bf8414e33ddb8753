import { UnreachableError } from '@holdfast/api/client/errors'
import type { UploadOptions } from '@holdfast/api/client/upload'
import { TRPCClientError } from '@trpc/client'
import { provingKey } from './auth/browser-proof.ts'
import { nodeAccess } from './failover/current-node.ts'
import { uploadStack } from './failover/upload-stack.ts'

type Options = Pick<UploadOptions, 'purpose' | 'uploadId' | 'setupCode' | 'signal' | 'onProgress'>

/** Uploads an export, an update bundle or a backup to the page's current node. */
export async function uploadFile(file: File, options: Options): Promise<void> {
  // The library loads on demand, because the first page of a new node imports this module.
  const { upload } = await import('@holdfast/api/client/upload')
  const { url, ...credentials } = await nodeAccess(
    options.setupCode === undefined ? await provingKey() : null,
  )
  try {
    await upload(file, { urls: [url], httpStack: uploadStack, name: file.name, ...credentials, ...options })
  } catch (error) {
    // The page then treats it like any call that got no response.
    throw error instanceof UnreachableError ? TRPCClientError.from(error) : error
  }
}
