import { type FileKind, kindOfFile } from '@holdfast/api/contract/file-types'
import type { StoredFile } from '@holdfast/api/contract/stored-files'
import { t } from '@lingui/core/macro'

const kindTitles: Record<FileKind, string> = {
  picture: t`Image`,
  video: t`Video`,
  audio: t`Audio`,
  pdf: 'PDF',
  text: t`Text`,
  other: t`File`,
}

/** The name, for those who may know it, and otherwise what kind of file it is. */
export const fileTitle = ({ name, type }: Pick<StoredFile, 'name' | 'type'>): string =>
  name ?? kindTitles[kindOfFile(type)]
