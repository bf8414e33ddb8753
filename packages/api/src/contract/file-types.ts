/** What a browser can show of a file by itself. Everything else, and all that can hold a script, is a download. */
const kinds = {
  picture: ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/avif'],
  video: ['video/mp4', 'video/webm'],
  audio: ['audio/mpeg', 'audio/mp4', 'audio/ogg', 'audio/wav', 'audio/webm'],
  pdf: ['application/pdf'],
  text: ['text/plain'],
} as const

const byEnding = new Map(
  Object.entries({
    png: 'image/png',
    jpg: 'image/jpeg',
    jpeg: 'image/jpeg',
    gif: 'image/gif',
    webp: 'image/webp',
    avif: 'image/avif',
    heic: 'image/heic',
    heif: 'image/heif',
    mp4: 'video/mp4',
    webm: 'video/webm',
    mp3: 'audio/mpeg',
    m4a: 'audio/mp4',
    ogg: 'audio/ogg',
    wav: 'audio/wav',
    pdf: 'application/pdf',
    txt: 'text/plain',
    log: 'text/plain',
    csv: 'text/csv',
  }),
)

export type FileKind = keyof typeof kinds | 'other'

/** @param type media type in its plain form, as a `FileView` has it */
export function kindOfFile(type: string): FileKind {
  for (const [kind, types] of Object.entries(kinds))
    if ((types as readonly string[]).includes(type)) return kind as FileKind
  return 'other'
}

/**
 * The media type by which a file is shown.
 * @param told what a program says that it is; where nothing can be shown of that, the ending of the name decides
 */
export function mediaTypeOf(name: string, told = 'application/octet-stream'): string {
  if (kindOfFile(told) !== 'other') return told
  return byEnding.get(name.split('.').at(-1)?.toLowerCase() ?? '') ?? told
}

/** A voice note's name holds its duration. Null: the file is not a voice note. */
export function voiceNoteSeconds({ name, type }: { name: string; type: string }): number | null {
  const seconds = /^Voice note \(([1-9]\d{0,3}) s\)\.\w+$/.exec(name)?.[1]
  return seconds === undefined || kindOfFile(type) !== 'audio' ? null : Number(seconds)
}
