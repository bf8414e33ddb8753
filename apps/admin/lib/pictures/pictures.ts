/** Smaller copies of pictures, drawn by this browser, so that a talk loads little. */
import { kindOfFile } from '@holdfast/api/contract/file-types'
import { t } from '@lingui/core/macro'

/** Smaller pictures need no preview: they are loaded as they are. */
export const smallPictureBytes = 128 * 1024
/** What a browser can hold. A picture of few bytes can have more, to make everybody who opens it run out of memory. */
export const picturePixelsMax = 64_000_000
/** Longest side of a preview. The talk shows half of it, as many screens have two pixels for one. */
const previewPx = 640
const quality = 0.8

/** A small picture of a large one; null: it needs none, or cannot be drawn. */
export async function previewOf(content: Blob, type: string): Promise<Blob | null> {
  if (kindOfFile(type) !== 'picture' || content.size <= smallPictureBytes) return null
  const drawn = await drawSmaller(content, { longestPx: previewPx, quality }).catch(() => null)
  return drawn?.picture ?? null
}

/**
 * Draws a picture again as JPEG, so that nothing of it is left but what is seen. Null: it has too many pixels.
 * @throws Error when it is no picture that the browser knows
 */
export async function drawSmaller(
  content: Blob,
  to: { longestPx: number; quality: number },
): Promise<{ picture: Blob; width: number; height: number } | null> {
  const url = URL.createObjectURL(content)
  try {
    const image = await loaded(url)
    const { naturalWidth: width, naturalHeight: height } = image
    if (width * height > picturePixelsMax) return null
    const scale = Math.min(1, to.longestPx / Math.max(width, height))
    const canvas = document.createElement('canvas')
    canvas.width = Math.max(1, Math.round(width * scale))
    canvas.height = Math.max(1, Math.round(height * scale))
    const drawing = canvas.getContext('2d')
    if (drawing === null) return null
    // JPEG knows no transparency, and most drawings expect paper behind them.
    drawing.fillStyle = 'white'
    drawing.fillRect(0, 0, canvas.width, canvas.height)
    drawing.drawImage(image, 0, 0, canvas.width, canvas.height)
    const picture = await new Promise<Blob | null>((resolve) =>
      canvas.toBlob(resolve, 'image/jpeg', to.quality),
    )
    return picture && { picture, width: canvas.width, height: canvas.height }
  } finally {
    URL.revokeObjectURL(url)
  }
}

/** Its size is known then; it is drawn when it is used. */
function loaded(url: string): Promise<HTMLImageElement> {
  const image = new Image()
  return new Promise((resolve, reject) => {
    image.onload = () => resolve(image)
    image.onerror = () => reject(new Error(t`This browser does not support the image format.`))
    image.src = url
  })
}
