import { UnreachableError } from '@holdfast/api/client/errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { kindOfFile } from '@holdfast/api/contract/file-types'
import { t } from '@lingui/core/macro'
import { api, noteFailure } from '../../lib/api.ts'
import { markUnreachable, responds } from '../../lib/connection/reachability.ts'
import { failureOf } from '../../lib/errors.ts'
import { nodeAccess } from '../../lib/failover/current-node.ts'
import { prepareFile } from '../../lib/pictures/prepare.ts'
import type { SendFile } from './file-upload.ts'

/** Loaded with the first file, so that the page does not carry it. */
const loadUploader = () =>
  Promise.all([
    import('@holdfast/api/client/upload'),
    import('../../lib/auth/browser-proof.ts'),
    import('../../lib/pictures/pictures.ts'),
    import('../../lib/failover/upload-stack.ts'),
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
 * Uploads a file to the current node: 1 a photo goes without the place where it was taken, unless that is kept ·
 * 2 a large picture gets a small one, which is uploaded first · 3 then the file.
 */
export const sendFile: SendFile = async (original, { name, type, signal, ...options }) => {
  const [{ upload }, { provingKey }, { previewOf }, { uploadStack }] = await loadUploader().catch(loadAgain)
  const prepared = await prepareFile(new File([original], name, { type }))
  const placeless = prepared.kind === 'cleaned' ? prepared.content : null
  const content = placeless === null || options.keepsPlace ? original : placeless
  const small = await previewOf(content, type)
  const isPicture = kindOfFile(type) === 'picture'
  options.onFound({ hasPlace: placeless !== null, picture: small ?? (isPicture ? content : null) })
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
