import { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { newId } from '../../../platform/random.ts'
import type { FileUploads } from '../../files/upload/file-uploads.ts'
import { type Attachment, type Enclosure, hashOf, type SpooledAlarm } from './alarm.ts'
import { shortName } from './alarm-text.ts'

/** Room in a message for the sender's name and the time of receipt. */
const reservedBytes = 512

export interface StoredAttachments {
  ids: string[]
  /** A sentence for each attachment that was refused. */
  notes: string[]
}

/**
 * Uploads an alarm's attachments as its program, and the whole text if it does not fit a message.
 * @throws on a temporary failure, such as an unavailable malware scanner
 */
export async function storeAttachments(
  { text, files }: Enclosure,
  { uploads, isEdge }: { uploads: Pick<FileUploads, 'begin'> | null; isEdge: boolean },
  caller: Caller,
): Promise<StoredAttachments> {
  const stored: StoredAttachments = { ids: [], notes: [] }
  const upload = async ({ name, type, content }: Attachment) => {
    const refuse = (why: string) =>
      void stored.notes.push(`Attachment ${shortName(name)} was not stored. ${why}`)
    if (isEdge) return refuse('Edge nodes do not store attachments from devices.')
    if (uploads === null) return refuse('The files service runs in a separate process.')
    try {
      const { id } = await uploads.begin(
        { name, type, size: content.length },
        caller,
        Readable.from([content]),
      )
      stored.ids.push(id)
    } catch (error) {
      if (!(error instanceof HoldfastError) || isTransient(error.code)) throw error
      refuse(error.message)
    }
  }
  const textBytes = Buffer.byteLength(text)
  // Notes take less than half of a message, so only a longer text can need a file.
  const places = limits.messageFiles - (textBytes > limits.bodyBytes / 2 ? 1 : 0)
  for (const file of files.slice(0, places)) await upload(file)
  if (files.length > places)
    stored.notes.push(
      `${files.length - places} of ${files.length} attachments were not stored. A message holds ${limits.messageFiles} files.`,
    )
  if (textBytes + Buffer.byteLength(stored.notes.join('\n[]')) + reservedBytes > limits.bodyBytes)
    await upload({ name: 'full-text.txt', type: 'text/plain', content: new TextEncoder().encode(text) })
  return stored
}

/** The message that carries an alarm's attachments, if the alarm was posted without them. */
export const attachmentsLater = (alarm: SpooledAlarm): SpooledAlarm => ({
  ...alarm,
  ...{ id: newId('m'), kind: 'attachments', priority: 'normal', run: 'begins', storedIn: [] },
  text: `Attachments of: ${shortName(alarm.text)} …`,
  fingerprint: hashOf([alarm.fingerprint]),
})
