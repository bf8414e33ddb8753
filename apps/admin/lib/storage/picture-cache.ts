/** The node forbids caching of content, so the page keeps downloaded images in memory, where scrolling finds them again. */
import { fetchAtNode } from '../failover/current-node.ts'

const cacheBytesMax = 64 * 1024 ** 2

/** By path, the least recently used first. */
const pictures = new Map<string, { url: string; bytes: number }>()
/** By node and path. */
const downloads = new Map<string, Promise<string | null>>()
let cacheBytes = 0

/** The `blob:` URL of an image that has been downloaded. */
export function cachedPicture(path: string): string | undefined {
  const picture = pictures.get(path)
  if (picture === undefined) return undefined
  pictures.delete(path)
  pictures.set(path, picture)
  return picture.url
}

function evict(path: string): void {
  const picture = pictures.get(path)
  if (picture === undefined) return
  URL.revokeObjectURL(picture.url)
  cacheBytes -= picture.bytes
  pictures.delete(path)
}

function add(path: string, content: Blob): string {
  for (const oldest of pictures.keys()) if (cacheBytes + content.size > cacheBytesMax) evict(oldest)
  const url = URL.createObjectURL(content)
  pictures.set(path, { url, bytes: content.size })
  cacheBytes += content.size
  return url
}

/**
 * @param node the node that the page has failed over to; null for its own
 * @returns the image's `blob:` URL; null if the download failed
 */
export function downloadPicture(path: string, node: string | null): Promise<string | null> {
  const key = `${node} ${path}`
  const running = downloads.get(key)
  if (running !== undefined) return running
  // Images queue on a slow link, which `fetchAtNode` would take for a failing node.
  const download: Promise<string | null> = (node === null ? fetch : fetchAtNode)(path, { priority: 'low' })
    .then((answer) => (answer.ok ? answer.blob() : null))
    .catch(() => null)
    .then((content) => {
      if (downloads.get(key) !== download) return null
      downloads.delete(key)
      return content === null ? null : (cachedPicture(path) ?? add(path, content))
    })
  downloads.set(key, download)
  return download
}

export function wipePictures(): void {
  downloads.clear()
  for (const path of pictures.keys()) evict(path)
}
