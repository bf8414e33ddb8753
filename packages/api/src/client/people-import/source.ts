/** Tells the format of a file by its content, and opens it. */
import { limits } from '../../contract/limits.ts'
import { sizeText } from '../../contract/size-text.ts'
import { decodeText, type TextEncoding } from '../text-file.ts'
import { UnreadableFileError } from './table.ts'
import type { Sheet } from './workbook.ts'

export type PeopleSource = { text: string; encoding: TextEncoding } | { sheets: Sheet[] }

const advice = 'Save the list as .xlsx or "CSV UTF-8".'

/** @throws UnreadableFileError */
export function checkFileSize(bytes: number): void {
  if (bytes > limits.importFileBytes)
    throw new UnreadableFileError(
      `The file is larger than ${sizeText(limits.importFileBytes)}, the import limit. Remove unused columns, or split the list.`,
    )
}

/** @throws UnreadableFileError */
export async function openPeopleSource(bytes: Uint8Array): Promise<PeopleSource> {
  checkFileSize(bytes.length)
  const magic = String.fromCharCode(...bytes.subarray(0, 4))
  if (magic === 'PK\x03\x04') {
    const { readWorkbook } = await import('./workbook.ts')
    return { sheets: await readWorkbook(bytes) }
  }
  if (magic === '\xd0\xcf\x11\xe0')
    throw new UnreadableFileError(
      `The file is an Excel 97-2003 workbook (.xls), or is protected by a password. ${advice}`,
    )
  if (magic === '%PDF') throw new UnreadableFileError(`The file is a PDF document. ${advice}`)
  const source = decodeText(bytes)
  if (/^\s*<(\?xml|!doctype|html|table|objs)/i.test(source.text))
    throw new UnreadableFileError(`The file is an HTML or XML document. ${advice}`)
  if (source.text.includes('\0'))
    throw new UnreadableFileError(
      `The file is neither an .xlsx workbook nor text in UTF-8, UTF-16 or Windows-1252. ${advice}`,
    )
  return source
}
