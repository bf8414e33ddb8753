import { UnreachableError } from '@holdfast/api/client/errors'
import { FileChangedError } from '@holdfast/api/client/upload-errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import { t } from '@lingui/core/macro'
import { api, noteFailure } from '../../lib/api.ts'
import { markUnreachable, responds } from '../../lib/connection/reachability.ts'
import { failureOf } from '../../lib/errors.ts'
import { nodeAccess } from '../../lib/failover/current-node.ts'
import { cleanBlob, loadCleaner } from '../../lib/pictures/prepare.ts'
import type { SendFile } from './file-upload.ts'

/** Loaded with the first file, so that the page does not carry it. */
const loadUploader = () =>
  Promise.all([
    import('@holdfast/api/client/upload'),
    import('../../lib/auth/browser-proof.ts'),
    import('../../lib/pictures/pictures.ts'),
    import('../../lib/failover/upload-stack.ts'),
    loadCleaner(),
  ])

const notResponding = (cause: unknown) =>
  new Error(t`The node is not responding. The upload resumes when it is back.`, { cause })

/** The network may have returned during the first attempt. Otherwise the node's recovery restarts the upload. */
async function loadAgain(cause: unknown): ReturnType<typeof loadUploader> {
  if (await responds()) return loadUploader()
  markUnreachable()
  throw notResponding(cause)
}

/**
 * Uploads a file to the current node. An image loses its metadata, unless the sender chose the original, and a large one gets a
 * preview, which is uploaded first. A file that cannot be cleaned is sent as it is: the sender agreed when they attached it.
 */
export const sendFile: SendFile = async (original, { name, type, signal, ...options }) => {
  const [{ upload }, { provingKey }, { previewOf }, { uploadStack }] = await loadUploader().catch(loadAgain)
  // Not `prepareFile`, which would turn a failure into a file that is sent with its metadata.
  const prepared = await cleanBlob(original).catch((cause) => {
    throw new FileChangedError(name, { cause })
  })
  const content = prepared.kind === 'cleaned' && !options.keepsMetadata ? prepared.content : original
  const small = await previewOf(content, type)
  const isPicture = kindOfFile(type) === 'picture'
  options.onFound({
    hasMetadata: prepared.kind === 'cleaned',
    picture: small ?? (isPicture ? content : null),
  })
  const { url, ...credentials } = await nodeAccess(await provingKey())
  const access = { urls: [url], signal, httpStack: uploadStack, ...credentials }
  try {
    const { begun } = options
    const preview =
      begun === null && small !== null
        ? await upload(small, { ...access, name: `small ${name}`, type: small.type }).catch(withoutPreview)
        : begun?.preview
    const about = { name, type, ...(preview !== undefined && { preview }) }
    return await upload(content, {
      ...access,
      ...about,
      begun: begun?.address,
      onBegun: (address) => options.onBegun({ address, ...(preview !== undefined && { preview }) }),
      onProgress: options.onProgress,
      onBreak: options.onBreak,
    })
  } catch (error) {
    if (error instanceof UnreachableError) throw notResponding(error)
    noteFailure(error)
    throw new Error(failureOf(error).text, { cause: error })
  }
}

/** What cannot be removed now is given up by the node after a day. */
export const removeFile = (id: string): void => void api.files.remove.mutate({ id }).catch(() => {})

/** A picture whose preview is refused is sent all the same. */
function withoutPreview(error: unknown): undefined {
  if (!(error instanceof HoldfastError)) throw error
}
