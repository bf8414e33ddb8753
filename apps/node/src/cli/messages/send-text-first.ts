/** Sends an alarm or urgent message with files: as 1 message if that is quick, otherwise as its text and a reply with the files. */

import { setTimeout } from 'node:timers/promises'
import type { Acknowledgement, Client, SendOptions } from '@holdfast/api/client'
import type { Waiting } from '@holdfast/api/client/hand-over'
import { withFileNotice } from '@holdfast/api/client/text-first'
import { fileNames } from '@holdfast/api/contract/file-name'
import { filesClientId } from '../../edge/outbox/split-files.ts'
import { CommandError, InterruptedError } from '../errors.ts'
import { note } from '../output.ts'

type Sent = Acknowledgement | Waiting

export interface UrgentMessage {
  /** Undefined: the message consists of its files. */
  text: string | undefined
  files: readonly { name: string }[]
  /** Scripts expect the files in the message whose sequence is printed, so upload and replication get this long. */
  filesWaitMs: number
  options: SendOptions & { id: string }
  /** Resolves when the node has stored or queued the message. */
  submit: (body: string, options: UrgentMessage['options']) => Promise<Sent>
  /** Uploads the files and returns their IDs. */
  upload: () => Promise<string[]>
  /** An own message that an earlier run has stored or queued. */
  find: (id: string) => Promise<{ sent: Sent; hasFiles: boolean } | null>
  /** Called once, when the node has the text. */
  onSent: (sent: Sent) => void
}

export async function sendTextFirst(client: Client, message: UrgentMessage): Promise<void> {
  const { text, files, options, submit, find, onSent } = message
  const { id } = options
  const names = fileNames(files)
  let uploading: Promise<string[]> | undefined
  const upload = () => (uploading ??= message.upload())
  const sendWhole = async (): Promise<Sent | null> => {
    const late = new AbortController()
    const whole = upload().then((ids) =>
      submit(text ?? names, { ...options, files: ids, signal: late.signal }),
    )
    // After a failure, the text or the reply reports the error.
    const settled = whole.catch((error) => (error instanceof InterruptedError ? Promise.reject(error) : null))
    const sent = await Promise.race([settled, setTimeout(message.filesWaitMs, null, { ref: false })])
    late.abort()
    return sent
  }

  const earlier = await find(id)
  if (earlier && (earlier.hasFiles || (await find(filesClientId(id))))) return onSent(earlier.sent)
  // An edge node may queue a message until its files have crossed the link.
  const whole = earlier === null && client.home === null ? await sendWhole() : null
  if (whole !== null) return onSent(whole)
  const notice = `${files.length === 1 ? '1 file follows' : `${files.length} files follow`}: ${names}`
  // The ID is that of the cancelled attempt, so only one of the two is stored.
  const sent = earlier?.sent ?? (await submit(withFileNotice(text ?? '', notice), options))
  onSent(sent)
  note('holdfast: the text is sent; its files follow in a reply.')
  try {
    const ids = await upload()
    const reply = 'seq' in sent ? sent.seq : { from: client.person?.id ?? '', id }
    await submit(names, { id: filesClientId(id), priority: 'high', reply, files: ids })
  } catch (cause) {
    if (cause instanceof InterruptedError || !(cause instanceof Error)) throw cause
    throw new CommandError(
      `The text was sent without its files. ${cause.message} To send only the files, repeat the command with --id ${id}`,
      { cause },
    )
  }
}
