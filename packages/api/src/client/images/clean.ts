/** Reduces an image to what is needed to draw it. DESIGN.md beside this file has the rules. */
import { UncleanableError, Writer } from './bytes.ts'
import { formatOf, markupOf, type Source } from './format.ts'
import { cleanGif } from './gif.ts'
import { cleanHeif } from './heif.ts'
import { cleanJpeg } from './jpeg.ts'
import { cleanPng } from './png.ts'
import { mayHaveLocation } from './video.ts'
import { cleanWebp } from './webp.ts'

export type Cleaned =
  /** The file is no image, or has nothing to remove. */
  | { kind: 'unchanged' }
  | { kind: 'cleaned'; content: Uint8Array<ArrayBuffer> }
  /** The file may have metadata that cannot be removed. Only its sender can decide to send it. */
  | { kind: 'uncleanable' }

/** An image and its cleaned copy are both held in memory. */
export const imageBytesMax = 256 * 1024 ** 2
/** A rebuilt header can be longer than the original, whose fields may be narrower. */
const growthBytesMax = 1024 ** 2

const cleaners = { jpeg: cleanJpeg, png: cleanPng, gif: cleanGif, webp: cleanWebp, heif: cleanHeif }

/** Metadata elements, comments, processing instructions, an editor's namespace, an embedded image, or the source of a diagram. */
const svgMetadata =
  /[<:]metadata\b|<!--|<\?(?!xml\s)|xmlns:(?!xlink\b|svg\b)|data:(?!font)[\w-]*[/;,]|\scontent\s*=/

/** @throws what `source.read` throws */
export async function cleanFile(source: Source): Promise<Cleaned> {
  const format = await formatOf(source)
  const verdict = (hasMetadata: boolean): Cleaned => ({ kind: hasMetadata ? 'uncleanable' : 'unchanged' })
  if (format === null) return { kind: 'unchanged' }
  try {
    if (format === 'mp4') return verdict(await mayHaveLocation(source))
    if (format === 'other' || source.size > imageBytesMax) return { kind: 'uncleanable' }
    const file = await source.read(0, source.size)
    if (format === 'svg') return verdict(svgMetadata.test(markupOf(file)))
    const out = new Writer(file.length + growthBytesMax)
    cleaners[format](file, out)
    const content = out.bytes
    return isSame(content, file) ? { kind: 'unchanged' } : { kind: 'cleaned', content }
  } catch (error) {
    if (error instanceof UncleanableError) return { kind: 'uncleanable' }
    throw error
  }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let at = 0; at < a.length; at += 1) if (a[at] !== b[at]) return false
  return true
}
