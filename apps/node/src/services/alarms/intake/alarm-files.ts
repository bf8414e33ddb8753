import { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { inEnglish, msg, type NodeText, type TextValue, textFields } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import { newId } from '../../../platform/random.ts'
import { within } from '../../../platform/within.ts'
import type { SiteUploads } from '../../files/site/site-uploads.ts'
import type { FileUploads } from '../../files/upload/file-uploads.ts'
import { type Attachment, type Enclosure, hashOf, type SpooledAlarm } from './alarm.ts'
import { shortName } from './alarm-text.ts'

/** Room in a message for the sender's name and the time of receipt. */
const reservedBytes = 512

export interface StoredAttachments {
  ids: string[]
  /** A sentence for each attachment that was refused. */
  notes: NodeText[]
}

export const attachmentLimits = {
  /** The longest wait of a text for its attachments at a core node. */
  waitMs: 10_000,
  /** The result of a slower upload is kept this long for the message that follows. */
  keepMs: 600_000,
} as const

export type AlarmUploads = Pick<FileUploads, 'begin'> & Partial<Pick<SiteUploads, 'makeRoom'>>

export const deferred: StoredAttachments = {
  ids: [],
  notes: [msg`The attachments follow in a separate message.`],
}

interface Options {
  uploads: AlarmUploads
  isEdge: boolean
  clock: Pick<Clock, 'monotonic'>
}

interface Mail {
  alarm: SpooledAlarm
  enclosure: () => Promise<Enclosure | null>
}

/** `endedAt` is monotonic, and null while the upload runs. */
interface Upload {
  result: Promise<StoredAttachments>
  endedAt: number | null
}

/** Uploads the attachments of alarms, or defers them if they would delay a text. */
export class AlarmFiles {
  readonly #o: Options
  /** Uploads that have exceeded `waitMs`, by program and the fingerprint of the message that will carry them. */
  readonly #slow = new Map<string, Upload>()

  constructor(options: Options) {
    this.#o = options
  }

  /** @throws on a temporary failure, if the alarm consists only of attachments */
  async store(mail: Mail, caller: Caller): Promise<StoredAttachments> {
    if (mail.alarm.attachmentBytes === undefined) return { ids: [], notes: [] }
    return await this.#store(mail, caller).catch((error: unknown) => {
      if (mail.alarm.kind === 'attachments') throw error
      return deferred
    })
  }

  async #store({ alarm, enclosure }: Mail, caller: Caller): Promise<StoredAttachments> {
    const { uploads, isEdge, clock } = this.#o
    const hasText = alarm.kind !== 'attachments'
    const key = `${alarm.programId} ${(hasText ? attachmentsLater(alarm) : alarm).fingerprint}`
    for (const [each, { endedAt }] of this.#slow)
      if (endedAt !== null && clock.monotonic() - endedAt > attachmentLimits.keepMs) this.#slow.delete(each)
    const isStalled = [...this.#slow.values()].some(({ endedAt }) => endedAt === null)
    if (!hasText) {
      if (isStalled) throw stalled()
      const finished = this.#slow.get(key)
      this.#slow.delete(key)
      if (finished) return await finished.result
    }
    const content = await enclosure()
    if (content === null)
      return { ids: [], notes: [msg`The attachments were not stored. The spool could not keep them.`] }
    if (content.files.length === 0 && fitsMessage(content.text, [])) return { ids: [], notes: [] }
    // A queued message waits for the upload of its files, and is undelivered if the core refuses one.
    if (hasText && (isEdge || isStalled)) return deferred
    const upload: Upload = { result: storeAttachments(content, uploads, caller), endedAt: null }
    const ended = () => {
      upload.endedAt = clock.monotonic()
    }
    await within(attachmentLimits.waitMs, upload.result.then(ended, ended))
    if (upload.endedAt !== null) return await upload.result
    this.#slow.set(key, upload)
    throw stalled()
  }
}

const stalled = () =>
  new HoldfastError('busy', 'The files service or the malware scanner is slow to store attachments.')

const fitsMessage = (text: string, notes: NodeText[]): boolean =>
  Buffer.byteLength(text) + Buffer.byteLength(notes.map(inEnglish).join('\n[]')) + reservedBytes <=
  limits.bodyBytes

/** @throws the error, unless it is a permanent refusal */
function reasonOf(error: unknown): TextValue {
  if (!(error instanceof HoldfastError) || isTransient(error.code)) throw error
  return error.text ?? error.message
}

/**
 * Uploads an alarm's attachments as its program, and the whole text if it does not fit a message.
 * @throws on a temporary failure, such as an unavailable malware scanner
 */
async function storeAttachments(
  { text, files }: Enclosure,
  uploads: AlarmUploads,
  caller: Caller,
): Promise<StoredAttachments> {
  const textBytes = Buffer.byteLength(text)
  try {
    uploads.makeRoom?.(files.reduce((sum, { content }) => sum + content.length, textBytes))
  } catch (error) {
    return { ids: [], notes: [msg`The attachments were not stored. ${reasonOf(error)}`] }
  }
  const stored: StoredAttachments = { ids: [], notes: [] }
  const upload = async ({ name, type, content }: Attachment) => {
    try {
      const { id } = await uploads.begin(
        { name, type, size: content.length },
        caller,
        Readable.from([content]),
      )
      stored.ids.push(id)
    } catch (error) {
      stored.notes.push(msg`Attachment ${shortName(name)} was not stored. ${reasonOf(error)}`)
    }
  }
  // Notes take less than half of a message, so only a longer text can need a file.
  const slots = limits.messageFiles - (textBytes > limits.bodyBytes / 2 ? 1 : 0)
  for (const file of files.slice(0, slots)) await upload(file)
  if (files.length > slots)
    stored.notes.push(
      msg`${files.length - slots} of ${files.length} attachments were not stored. A message holds ${limits.messageFiles} files.`,
    )
  if (!fitsMessage(text, stored.notes))
    await upload({ name: 'full-text.txt', type: 'text/plain', content: new TextEncoder().encode(text) })
  return stored
}

/** The message that carries an alarm's attachments, if the alarm was posted without them. */
export const attachmentsLater = (alarm: SpooledAlarm): SpooledAlarm => ({
  ...alarm,
  ...{ id: newId('m'), kind: 'attachments', priority: 'normal', run: 'begins', storedIn: [] },
  ...textFields(msg`Attachments of: ${shortName(alarm.text)} …`),
  fingerprint: hashOf([alarm.fingerprint]),
  terms: { fault: {}, isAlarmSource: false },
})
