import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'

/** Twice the size on the profile card, for dense screens. */
const sidePx = 144
const qualities = [0.85, 0.7, 0.5, 0.3]

/**
 * The centre square of an image as a small JPEG, base64. Drawing it drops the metadata, such as the location.
 * @throws HoldfastError if the browser cannot read the file
 */
export async function scalePicture(file: Blob): Promise<string> {
  const unusable = new HoldfastError(
    'bad-request',
    t`This file cannot be used as a picture. Choose a JPEG, PNG or WebP image.`,
  )
  const image = await createImageBitmap(file).catch(() => Promise.reject(unusable))
  const canvas = Object.assign(document.createElement('canvas'), { width: sidePx, height: sidePx })
  const context = canvas.getContext('2d')
  if (context === null) throw unusable
  const side = Math.min(image.width, image.height)
  // JPEG has no transparency.
  context.fillStyle = '#fff'
  context.fillRect(0, 0, sidePx, sidePx)
  context.imageSmoothingQuality = 'high'
  context.drawImage(
    image,
    (image.width - side) / 2,
    (image.height - side) / 2,
    side,
    side,
    0,
    0,
    sidePx,
    sidePx,
  )
  image.close()
  for (const quality of qualities) {
    const [, base64 = ''] = canvas.toDataURL('image/jpeg', quality).split(',')
    if (base64.length * 0.75 <= limits.profilePictureBytes) return base64
  }
  throw unusable
}
