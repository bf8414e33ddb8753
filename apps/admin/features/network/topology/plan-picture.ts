import { pictureBytes, type TopologyPicture } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { drawSmaller } from '../../../lib/pictures/pictures.ts'

/** From the best on, until one is small enough. */
const tries = [
  { longestPx: 1800, quality: 0.8 },
  { longestPx: 1600, quality: 0.6 },
  { longestPx: 1200, quality: 0.6 },
  { longestPx: 900, quality: 0.5 },
]

/**
 * A floor plan or chart as it goes to the node: drawn again by this browser, so that no script, link or place of a photo is in it.
 * @throws Error in words for people
 */
export async function planPicture(file: Blob): Promise<TopologyPicture> {
  for (const each of tries) {
    const drawn = await drawSmaller(file, each)
    if (drawn === null) break
    const { picture, width, height } = drawn
    if (picture.size <= pictureBytes)
      return { type: 'image/jpeg', data: await base64(picture), width, height }
  }
  throw new Error(t`This image is too large. Choose a smaller part of the plan.`)
}

/** Base64 in pieces that fit an argument list; a multiple of 3, so that pieces join without padding. */
const encodeStepBytes = 24_576

async function base64(blob: Blob): Promise<string> {
  const bytes = new Uint8Array(await blob.arrayBuffer())
  let text = ''
  for (let at = 0; at < bytes.length; at += encodeStepBytes)
    text += btoa(String.fromCharCode(...bytes.subarray(at, at + encodeStepBytes)))
  return text
}
