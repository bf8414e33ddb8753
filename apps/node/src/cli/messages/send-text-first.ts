import type { Client } from '@holdfast/api/client'
import { handOver } from '@holdfast/api/client/hand-over'
import type { MessageRef } from '@holdfast/api/client/queued'
import { filesClientId } from '../../edge/outbox/split-files.ts'
import { note } from '../output.ts'
import type { Remote } from '../remote.ts'
import { submitAndTell } from './conversation.ts'
import { uploadFile } from './files.ts'

interface TextFirst {
  channel: string
  sendText: (id: string) => ReturnType<Client['send']>
  paths: readonly string[]
  /** The text of the reply. */
  names: string
  timeoutMs: number
}

/** Sends a message's text, and then its files in a reply. An upload at an edge node can wait for the link or its file quota. */
export async function sendTextFirst(
  { remote, client }: { remote: Remote; client: Client },
  { channel, sendText, paths, names, timeoutMs }: TextFirst,
  flags: Parameters<typeof submitAndTell>[2],
): Promise<void> {
  let id = ''
  let reply: MessageRef = 0
  const submit = async (textId: string) => {
    id = filesClientId(textId)
    // A queued message is acknowledged only after the outage.
    reply = { from: client.person?.id ?? '', id: textId }
    const stored = await sendText(textId)
    reply = stored.seq
    return stored
  }
  await submitAndTell(client, submit, flags)
  if (flags.id !== undefined && (await remote.api.messages.sent.query({ channel, id }).catch(() => null)))
    return
  note('holdfast: the text is sent; its files follow in a reply.')
  const files: string[] = []
  for (const path of paths) files.push(await uploadFile(remote, path, { retries: true }))
  const signal = AbortSignal.timeout(timeoutMs)
  await handOver(client, id, () => client.send(channel, names, { id, signal, files, reply }))
}
