/** Removes an image's metadata before it leaves the browser. */

/** `unchanged`: the file is no image, or has nothing to remove. */
export type Prepared = { kind: 'unchanged' } | { kind: 'cleaned'; content: Blob } | { kind: 'uncleanable' }

const imageBytesMax = 256 * 1024 ** 2

export async function prepareFile(file: File): Promise<Prepared> {
  const load = cleaners[file.type]
  if (load === undefined) return { kind: 'unchanged' }
  const clean = await load().catch(() => null)
  if (clean === null || file.size > imageBytesMax) return { kind: 'uncleanable' }
  const parts = clean(new Uint8Array(await file.arrayBuffer()))
  return parts === null
    ? { kind: 'unchanged' }
    : { kind: 'cleaned', content: new Blob(parts, { type: file.type }) }
}

type Clean = (photo: Uint8Array<ArrayBuffer>) => Uint8Array<ArrayBuffer>[] | null
const heif = async () => (await import('./heif.ts')).withoutPlaceInHeif
const cleaners: Partial<Record<string, () => Promise<Clean>>> = {
  'image/jpeg': async () => (await import('./jpeg.ts')).withoutPlace,
  'image/webp': async () => (await import('./webp.ts')).withoutAbout,
  'image/png': async () => (await import('./png.ts')).withoutPlaceInPng,
  'image/heic': heif,
  'image/heif': heif,
  'image/avif': heif,
}
