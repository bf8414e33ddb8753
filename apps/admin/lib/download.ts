import { byteOrderMark } from '@holdfast/api/client/byte-order-mark'

/** Lets the browser save `text` as a file. A CSV file starts with a byte order mark. */
export function downloadText(
  fileName: string,
  text: string | string[],
  type = 'text/plain;charset=utf-8',
): void {
  const parts = Array.isArray(text) ? text : [text]
  const needsMark = type.startsWith('text/csv') && !parts[0]?.startsWith(byteOrderMark)
  const url = URL.createObjectURL(new Blob(needsMark ? [byteOrderMark, ...parts] : parts, { type }))
  downloadFrom(url, fileName)
  URL.revokeObjectURL(url)
}

/** Lets the browser save what an address of this node answers. */
export function downloadFrom(url: string, fileName: string): void {
  const link = document.createElement('a')
  link.href = url
  link.download = fileName
  link.click()
}
