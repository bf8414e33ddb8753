import type { Acknowledgement } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import { ConnectionStoppedError } from '@holdfast/api/client/errors'
import { handOver, type Waiting } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import { faultOf } from '@holdfast/api/client/outgoing'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { FileChangedError } from '@holdfast/api/client/upload-errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { fileNames } from '@holdfast/api/contract/file-name'
import { limits } from '@holdfast/api/contract/limits'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { type Command, Option } from 'commander'
import { filesWaitVariable } from '../../config/env.ts'
import { characters, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { directNames, findPerson } from '../resolve.ts'
import { readStdin } from '../secrets.ts'
import { durationIn } from '../time-arguments.ts'
import { type AckFlags, ackOf, withAckFlags } from './ack-flags.ts'
import { hintAtRingFirst, tellOfUnreachable } from './alarms.ts'
import { channelId, demandStore, printSent } from './conversation.ts'
import { uploadFile } from './files.ts'
import { readableFile, uploadName } from './local-file.ts'
import { findMessage, messageArgument, type TypedMessage } from './message-argument.ts'
import { confirmUncleanable } from './metadata.ts'
import { tellOfUnreachedRoles } from './role-mentions.ts'
import { sendTextFirst, type UrgentMessage } from './send-text-first.ts'
import { WaitingEntries } from './waiting-entries.ts'

interface SendFlags extends RemoteFlags, AckFlags {
  alarmKey?: string
  allClear?: true
  id?: string
  priority?: Priority
  reply?: TypedMessage
  threadOnly?: true
  file?: string[]
  filesWait?: number
  keepMetadata?: true
  markdown?: boolean
  timeout?: number
}

/** Files are copied to other nodes before the message counts. */
const timeoutSeconds = { text: 30, files: 300 }
const filesWaitSeconds = 2

export function sendCommand(): Command {
  return withAckFlags(remoteCommand('send'), 'all')
    .argument('<channel>', 'channel name or id, or @name or @ann,@bo for a direct message')
    .argument('[text]', 'message text; - reads standard input; default with --file: the file names')
    .option(
      '--alarm-key <key>',
      'name of the condition: your messages with the same key belong to one alarm',
      characters(1, limits.alarmKeyLength),
    )
    .addOption(
      new Option('--all-clear', 'close your open alarm with this --alarm-key').conflicts('requireAck'),
    )
    .option('--file <path...>', 'files to attach')
    .addOption(
      new Option(
        '--files-wait <seconds>',
        `time that an alarm or urgent message waits for its files; default: ${filesWaitSeconds} s`,
      )
        .env(filesWaitVariable)
        .argParser((text) =>
          text === '' ? filesWaitSeconds : durationIn('s', 0, timeoutSeconds.files)(text),
        ),
    )
    .option('--id <client-id>', 'idempotency key: a message sent twice with the same id is stored once')
    .option(
      '--keep-metadata',
      'send the original files, with their location and other metadata; default: images are sent without it',
    )
    .option('--markdown', 'format the text as Markdown; default: plain text')
    .option(
      '--priority <priority>',
      `${priorities.join(', ')}; default: normal, or urgent with --require-ack`,
      oneOf(priorities),
    )
    .option(
      '--reply <seq>',
      'sequence number of the message to reply to, or ID of a queued message',
      messageArgument,
    )
    .option('--thread-only', 'show the reply only in its thread, unless it is urgent or an alarm')
    .option(
      '--timeout <seconds>',
      `time to wait until the node has stored the message; default: ${timeoutSeconds.text} s, or with files ${timeoutSeconds.files} s plus 1 s per MB`,
      durationIn('s', 1, 3600),
    )
    .addHelpText(
      'after',
      '\nPrints the sequence number once the node has durably stored the message. If the command fails and the message may\nhave been sent, repeat it with the same --id: the message will not be stored twice.\nAn interrupted upload resumes when you send the file again.\nIf the metadata of a file cannot be removed, the command asks at a terminal, and otherwise needs --keep-metadata.\nThe text of an alarm or urgent message is sent even if its files are refused.\nAn alarm or urgent message is sent without its files after --files-wait (or HOLDFAST_FILES_WAIT), and at once on an\nedge node; they then follow as a reply.\nOn an edge node whose link is down, the message is queued and the command prints a notice instead of a number.',
    )
    .action(send)
}

async function send(channel: string, text: string | undefined, flags: SendFlags): Promise<void> {
  const { alarmKey, allClear, threadOnly } = flags
  if (threadOnly && flags.reply === undefined) throw new UsageError('--thread-only needs --reply.')
  const ack = ackOf(flags, 'all')
  if (allClear && alarmKey === undefined)
    throw new UsageError('--all-clear needs the --alarm-key of the alarm.')
  const paths = flags.file ?? []
  const files = paths.map((path) => ({ name: uploadName(path) }))
  const body = text === '-' ? (await readStdin()).replace(/\r?\n$/, '') : (text ?? fileNames(files))
  const fault = faultOf({ t: 'send', channel: '', id: flags.id ?? '-', body })
  if (fault !== null) throw new UsageError(fault)
  // What is wrong with the last file is said before the first one is uploaded.
  if (paths.length > limits.messageFiles)
    throw new UsageError(
      `A message can have at most ${limits.messageFiles} files. Send the rest in another message.`,
    )
  const sizes: number[] = []
  for (const path of paths) sizes.push((await readableFile(path)).size)
  const bytes = sizes.reduce((sum, size) => sum + size, 0)
  const seconds = paths.length > 0 ? timeoutSeconds.files + Math.ceil(bytes / 1024 ** 2) : timeoutSeconds.text
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  demandStore(client)
  const { priority } = flags
  const to = await channelId(client, remote.api, channel)
  const reply = flags.reply === undefined ? undefined : await findMessage(client, waiting, to, flags.reply)
  if (channel.startsWith('@'))
    for (const name of directNames(channel)) await tellOfSuspension(remote.api, name)
  const options = {
    ack,
    alarmKey,
    allClear,
    threadOnly,
    ...(priority === undefined ? {} : { priority }),
    ...(reply === undefined ? {} : { reply }),
    ...(flags.markdown && text !== undefined && { format: 'markdown' as const }),
  }
  const timeoutMs = (flags.timeout ?? seconds) * 1000
  const waited = client.home?.waiting ?? 0
  const onSent = (sent: Acknowledgement | Waiting) => printSent(client, sent, { json: flags.json, waited })
  const findQueued = (id?: string) =>
    waiting.of(to).find((each) => each.id === id && each.from === client.person?.id)
  const findStored = async (id: string): Promise<Acknowledgement | null> => {
    if (paths.length === 0 || flags.id === undefined) return null
    // If this call fails, the node still detects the duplicate after the upload.
    const sent = await remote.api.messages.sent.query({ channel: to, id }).catch(() => null)
    return sent && { id, channel: to, ...sent, duplicate: true }
  }
  const find: UrgentMessage['find'] = async (id) => {
    const queued = findQueued(id)
    if (queued)
      return { sent: { id, channel: to, at: queued.at, pending: true }, hasFiles: 'files' in queued }
    const sent = await findStored(id)
    if (sent === null) return null
    const [entry] = (await client.history(to, { before: sent.seq + 1, limit: 1 })).entries
    // A deleted message needs no files.
    return { sent, hasFiles: entry?.id !== id || 'deleted' in entry || 'files' in entry }
  }
  const uploaded: string[] = []
  const withdraw = () => Promise.allSettled(uploaded.map((id) => remote.api.files.remove.mutate({ id })))
  const ended = new AbortController()
  const upload = async (): Promise<string[]> => {
    const isOutage = client.home?.isConnected === false
    if (isOutage && sizes.some((size) => size > limits.queuedFileBytes))
      throw new CommandError(
        `Files over ${limits.queuedFileBytes / 1024 ** 2} MB cannot be sent while the link to the core is down. Send the text alone, or try again when the link is restored.`,
      )
    // The question is part of the upload, so that neither it nor a refusal can hold back the text of an alarm.
    const mayAsk = process.stdin.isTTY === true && process.stderr.isTTY === true && text !== '-'
    const originals = flags.keepMetadata ? new Set(paths) : await confirmUncleanable(paths, mayAsk)
    try {
      for (const path of paths) {
        const how = { retries: !isOutage, keepsMetadata: originals.has(path), signal: ended.signal }
        uploaded.push(await uploadFile(remote, path, how))
      }
      return uploaded
    } catch (error) {
      if (error instanceof HoldfastError) await withdraw()
      // Its code would make it a usage error.
      throw error instanceof FileChangedError ? new CommandError(error.message, { cause: error }) : error
    }
  }
  const id = flags.id ?? createMessageIds()()
  let timeout: AbortSignal | undefined
  const submit: UrgentMessage['submit'] = (content, fields) => {
    timeout = AbortSignal.timeout(timeoutMs)
    const isDelayTold = fields.files !== undefined || isTimeCritical(fields)
    const sending = { signal: timeout, ...(isDelayTold && { onDelayed: tellOnce() }), ...fields }
    return handOver(client, fields.id, () => client.send(to, content, sending))
  }
  try {
    if (paths.length > 0 && isTimeCritical(options)) {
      const message = { text: text === undefined ? undefined : body, files, options: { ...options, id } }
      const filesWaitMs = (flags.filesWait ?? filesWaitSeconds) * 1000
      await sendTextFirst(client, { ...message, filesWaitMs, submit, upload, find, onSent })
    } else {
      const stored = await findStored(id)
      if (stored !== null) return onSent(stored)
      const queued = findQueued(id)
      const ids = queued ? (queued.files ?? []).map((file) => file.id) : await upload()
      onSent(await submit(body, { ...options, id, ...(ids.length > 0 && { files: ids }) }))
    }
  } catch (error) {
    ended.abort()
    // Only a refusal makes sure that no message carries them.
    const isRefusal = timeout?.aborted === false && !(error instanceof ConnectionStoppedError)
    if (error instanceof HoldfastError && isRefusal) await withdraw()
    throw error
  }
  await tellOfUnreachedRoles(remote.api, to, body)
  if (ack && !(ack.rollCall || ack.eachRole || ack.onShift) && flags.ackFrom === undefined)
    await hintAtRingFirst(remote.api, to)
  if (ack) await tellOfUnreachable(remote.api, { channel: to, priority: options.priority })
}

function tellOnce(): (refusal: { message: string }) => void {
  let told = ''
  return ({ message }) => {
    if (message !== told) note(`holdfast: ${message} Trying again.`)
    told = message
  }
}

async function tellOfSuspension(api: Api, reference: string): Promise<void> {
  const { name, status } = await findPerson(api, reference)
  if (status === 'suspended')
    note(`holdfast: ${name} is suspended and cannot read this message until the account is resumed.`)
}
