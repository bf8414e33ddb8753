/** A voice note is an ordinary audio file. Its name holds the duration, because browsers record none into the file. */
import { i18n } from '@lingui/core'

export const voiceNoteMaxSeconds = 300

const endings: Record<string, string> = { 'audio/mp4': 'm4a', 'audio/ogg': 'ogg' }

export function voiceNoteFile(content: Blob, durationMs: number): File {
  const [type = ''] = content.type.split(';')
  const seconds = Math.min(voiceNoteMaxSeconds, Math.max(1, Math.round(durationMs / 1000)))
  return new File([content], ['Voice note (', seconds, ' s).', endings[type] ?? 'webm'].join(''), { type })
}

/** Such as 1:05. */
export function minutesAndSeconds(seconds: number): string {
  const digits = (value: number, minimumIntegerDigits: number) =>
    Math.floor(value).toLocaleString(i18n.locale || 'en', { minimumIntegerDigits })
  return `${digits(seconds / 60, 1)}:${digits(seconds % 60, 2)}`
}
