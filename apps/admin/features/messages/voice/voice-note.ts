/** A voice note is an ordinary audio file. Its name holds the duration, because browsers record none into the file. */
import { kindOfFile } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'
import { i18n } from '@lingui/core'

export const voiceNoteMaxSeconds = 300

const endings: Record<string, string> = { 'audio/mp4': 'm4a', 'audio/ogg': 'ogg' }

export function voiceNoteFile(content: Blob, durationMs: number): File {
  const [type = ''] = content.type.split(';')
  const seconds = Math.min(voiceNoteMaxSeconds, Math.max(1, Math.round(durationMs / 1000)))
  return new File([content], ['Voice note (', seconds, ' s).', endings[type] ?? 'webm'].join(''), { type })
}

/** Null: the file is not a voice note. */
export function voiceNoteSeconds({ name, type }: Pick<FileView, 'name' | 'type'>): number | null {
  const seconds = /^Voice note \(([1-9]\d{0,3}) s\)\.\w+$/.exec(name)?.[1]
  return seconds === undefined || kindOfFile(type) !== 'audio' ? null : Number(seconds)
}

/** Such as 1:05. */
export function minutesAndSeconds(seconds: number): string {
  const digits = (value: number, minimumIntegerDigits: number) =>
    Math.floor(value).toLocaleString(i18n.locale || 'en', { minimumIntegerDigits })
  return `${digits(seconds / 60, 1)}:${digits(seconds % 60, 2)}`
}
