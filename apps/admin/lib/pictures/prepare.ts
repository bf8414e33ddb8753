/** Removes an image's metadata before it leaves the browser. */
import { blobSource, formatOf } from '@holdfast/api/client/images/format'

/** `unchanged`: the file is no image, or has nothing to remove. `uncleanable`: it is sent only if the user agrees. */
export type Prepared = { kind: 'unchanged' } | { kind: 'cleaned'; content: Blob } | { kind: 'uncleanable' }

/** On a connection that has stalled, a request for code can hang for minutes. */
const loadTimeoutMs = 3_000

export const loadCleaner = () => import('@holdfast/api/client/images/clean')

const loadCleanerSoon = (): ReturnType<typeof loadCleaner> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('The cleaner did not load in time.')), loadTimeoutMs)
    loadCleaner()
      .then(resolve, reject)
      .finally(() => clearTimeout(timer))
  })

/** Never rejects: a file that cannot be checked, because it or the cleaner cannot be loaded, counts as uncleanable. */
export const prepareFile = (file: File): Promise<Prepared> =>
  cleanBlob(file).catch(() => ({ kind: 'uncleanable' }))

/** @throws when the file cannot be read, or the cleaner cannot be loaded */
export async function cleanBlob(blob: Blob): Promise<Prepared> {
  const source = blobSource(blob)
  if ((await formatOf(source)) === null) return { kind: 'unchanged' }
  const result = await (await loadCleanerSoon()).cleanFile(source)
  if (result.kind !== 'cleaned') return result
  return { kind: 'cleaned', content: new Blob([result.content], { type: blob.type }) }
}
