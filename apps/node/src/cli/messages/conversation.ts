/** What the commands that talk over the messaging connection share. */

import type { Acknowledgement, ChangeOptions, Client } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import { MissingEntryError } from '@holdfast/api/client/errors'
import { handOver, type Waiting } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import type { MessageRef } from '@holdfast/api/client/queued'
import { formatDeadline } from '@holdfast/api/contract/duration'
import type { FileView } from '@holdfast/api/contract/files'
import { ownText } from '@holdfast/api/contract/forwarding'
import type { ChannelState, CoreLinkState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { exactName, findNamed, plainName } from '@holdfast/api/contract/name-text'
import type { QueuedTarget } from '@holdfast/api/contract/operations'
import type { OperationKind } from '@holdfast/api/contract/protocol'
import { CommandError } from '../errors.ts'
import { bold, bytes, count, dateTime, dim, green, note, print, printJson, red } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { allRows, directNames, openDirect } from '../resolve.ts'
import { findMessage, type TypedMessage } from './message-argument.ts'
import { styledText } from './styled-text.ts'
import { WaitingEntries } from './waiting-entries.ts'

/** As the command line names a channel: `name`, or `@person` or `@ann,@bo` for a direct one. */
const nameOf = ({ name, peer }: ChannelState): string | null => name ?? (peer ? `@${peer.name}` : null)

/**
 * Whether the command line may refer to this channel, by `name`, `#name`, `@person` or id. Stored names that differ only in their Unicode form all match;
 * `channelId` chooses among them.
 */
export function isChannel(channel: ChannelState, reference: string): boolean {
  if (reference.startsWith('@') && reference.includes(',')) {
    // The typed names may be in any order, and may include the user's own.
    const typed = new Set(directNames(reference).map(plainName))
    const others = channel.peers ?? (channel.peer ? [channel.peer] : [])
    return others.length > 0 && others.every(({ name }) => typed.has(plainName(name)))
  }
  const name = nameOf(channel)
  return (
    channel.id === reference || (name !== null && plainName(name) === plainName(reference.replace(/^#/, '')))
  )
}

/**
 * The id of the channel that the command line names, among the channels of the connection. A direct channel is made
 * when there is none yet.
 */
export async function channelId(client: Client, api: Api, reference: string): Promise<string> {
  const known = knownChannel(client, reference)
  if (reference.startsWith('@')) {
    const person = reference.slice(1)
    // With the link up, the call creates a provisional channel at the core.
    if (known !== undefined && !known.provisional && (await isPeer(api, known, person))) return known.id
    return (await openDirect(api, reference)).id
  }
  if (known !== undefined) return known.id
  const atSite =
    client.home === null ? '' : ' on this edge node, which replicates only the channels in its invitation'
  throw new CommandError(
    `You are not a member of a channel called ${reference}${atSite}. List your channels with "holdfast channels". To join an open channel: holdfast channel join ${reference}`,
  )
}

/** One of the user's channels, by ID or name. */
export const knownChannel = (client: Client, reference: string): ChannelState | undefined =>
  client.channels.get(reference) ?? findNamed(client.channels.values(), reference.replace(/^#/, ''), nameOf)

/** Somebody without a direct channel yet may have exactly the typed name, which only normalises to that of the peer. */
async function isPeer(api: Api, { peer }: ChannelState, typed: string): Promise<boolean> {
  const exact = exactName(typed)
  if (peer?.name === exact || peer?.name.normalize('NFC') !== exact.normalize('NFC')) return true
  const { rows } = await api.people.list.query({ text: exact, limit: limits.listRows })
  return !rows.some(({ name }) => name === exact)
}

/** People's names by id, asked from the node when one is not known yet. */
export class Names {
  readonly #api: Api
  readonly #names = new Map<string, string>()

  constructor(api: Api) {
    this.#api = api
  }

  async of(id: string): Promise<string> {
    const known = this.#names.get(id)
    if (known !== undefined) return known
    for (const row of await allRows((page) => this.#api.people.list.query(page)))
      this.#names.set(row.id, row.name)
    // The list has everybody but them.
    if (!this.#names.has(id)) this.#names.set(id, 'Erased person')
    return this.#names.get(id)!
  }
}

/** Nobody has to wait at a site that was removed from the facility, when no other node answers. @throws CommandError */
export function demandStore({ home: coreLink }: Pick<Client, 'home'>): void {
  if (coreLink?.refused !== undefined) throw new CommandError(coreLink.refused)
}

/** How long a command waits for the node to store an edit or a deletion. */
export const changeTimeoutMs = 30_000

export interface ChangeFlags extends RemoteFlags {
  id?: string
}

/** Changes a message of a channel, and says what became of that. */
export async function change(
  { reference, typed }: { reference: string; typed: TypedMessage },
  flags: ChangeFlags,
  make: (
    client: Client,
    channel: string,
    message: MessageRef,
    options: ChangeOptions,
  ) => Promise<Acknowledgement>,
): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  demandStore(client)
  // An owner may delete a closed escalation in any conversation, so the node decides about an ID.
  const channel = /^c_\w{20}$/.test(reference) ? reference : await channelId(client, remote.api, reference)
  const message = await findMessage(client, waiting, channel, typed)
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const submit = (id: string) => make(client, channel, message, { id, signal })
  await submitAndTell(client, submit, flags)
}

export const queuedText = 'Queued at this site. It will be sent as soon as the link allows.'

/** Hands over a message or change, and prints its sequence, or that it waits at the node of a site. */
export async function submitAndTell(
  client: Client,
  submit: (id: string) => Promise<Acknowledgement>,
  { id, json }: ChangeFlags,
): Promise<void> {
  const waited = client.home?.waiting ?? 0
  const done = await handOver(client, id ?? createMessageIds()(), submit)
  printSent(client, done, { json, waited })
}

/** @param waited the number of messages that the edge node had queued before this one */
export function printSent(
  client: Client,
  done: Acknowledgement | Waiting,
  { json, waited }: { json: boolean | undefined; waited: number },
): void {
  if (json) printJson(done)
  else print('pending' in done ? queuedText : String(done.seq))
  if (json || !('pending' in done)) return
  const { home: coreLink } = client
  // This one is there, although the node may not have said so yet.
  if (coreLink?.isConnected === false)
    note(`holdfast: ${disconnectedText({ ...coreLink, waiting: Math.max(waited + 1, coreLink.waiting) })}`)
}

/**
 * Says in one line each when the connection is lost, goes on at another node, or can store nothing for a while, and when entries
 * that were shown are no more.
 */
export function tellOfConnection(
  client: Pick<Client, 'on' | 'home' | 'node' | 'channels'>,
  tell: (line: string) => void,
): void {
  let { url } = client.node
  let mute = false
  let isCut = false
  const reportCoreLink = (coreLink: CoreLinkState | null) => {
    const now = coreLink?.isConnected === false
    if (now !== isCut) tell(now ? disconnectedText(coreLink) : 'the link to the core is restored')
    isCut = now
  }
  reportCoreLink(client.home)
  client.on('notice', ({ home: coreLink }) => {
    if (coreLink !== undefined) reportCoreLink(coreLink)
  })
  client.on('branch', ({ undone }) => {
    for (const { channel, from, to } of undone) {
      const { name = null, peer } = client.channels.get(channel) ?? {}
      const title = name === null ? `@${peer?.name ?? channel}` : `#${name}`
      tell(
        `the node was rolled back: messages ${from} to ${to} of ${title} are lost; the current messages follow`,
      )
    }
  })
  client.on('state', ({ state, error, retryInMs }) => {
    if (state === 'waiting')
      tell(
        `${error?.message ?? 'The connection was lost.'} Trying again in ${Math.ceil((retryInMs ?? 0) / 1000)} s.`,
      )
    if (state !== 'live' && state !== 'read-only') return
    // The line may have come back while there was no connection.
    reportCoreLink(client.home)
    if (client.node.url !== url) tell(`switched to ${client.node.name ?? client.node.url}`)
    url = client.node.url
    if (state === 'read-only' && !mute) tell(error?.message ?? 'The node is temporarily read-only.')
    if (state === 'live' && mute) tell('messages are accepted again')
    mute = state === 'read-only'
  })
}

/** Says that the node lacks entries that retention did not remove. */
export const missingText = (channel: string, { from, to }: { from: number; to: number }): string =>
  `${from === to ? `Entry ${from} of ${channel} is` : `Entries ${from} to ${to} of ${channel} are`} missing from the node's database, which may be damaged. Try another node, or restore a backup.`

/** Calls `tell` once for each missing entry that stops the client in a channel. */
export function onMissingEntry(
  client: Pick<Client, 'on'>,
  channel: string,
  tell: (range: { from: number; to: number }) => void,
): void {
  let told = 0
  client.on('failure', (error) => {
    if (!(error instanceof MissingEntryError) || error.channel !== channel || error.seq === told) return
    told = error.seq
    tell({ from: told, to: told })
  })
}

/** How an edge node is that is cut off. */
export const disconnectedText = ({ since, waiting, signInUntil }: CoreLinkState): string =>
  [
    `disconnected from the core${since === undefined ? '' : ` since ${dateTime(since)}`}`,
    `${count(waiting, 'message')} queued`,
    ...(signInUntil === undefined ? [] : [`sign-in valid until ${dateTime(signInUntil)}`]),
  ].join(', ')

/** What follows the first line of an entry stands below its text, so that nobody can write what looks like another entry. */
const nextLine = '\n         '

/** What `files get` needs, and whether it can give it. */
function fileLine({ id, name, size, expired, held }: FileView): string {
  const state = expired ? ' (expired)' : held ? ' (quarantined)' : ''
  return `${nextLine}${dim(`file ${id}  ${bytes(size)}`)}  ${name}${dim(state)}`
}

/** Somebody else may have had the edge node that it came through. */
const doubt = ({ lostNode }: Pick<Entry, 'lostNode'>): string =>
  lostNode === undefined
    ? ''
    : `${nextLine}${red(`sent through ${lostNode} after it was lost; the author cannot be verified`)}`

/** Without a sequence it waits at the node of a site. */
export type ShownEntry = Omit<Entry, 'seq' | 'kind'> & {
  seq?: number
  kind: OperationKind
  queued?: QueuedTarget
}

/** One entry as a line of text, with a line more for each file. */
export const entryLine = (entry: ShownEntry, name: string): string => lineOf(entry, name) + doubt(entry)

/** As `send` says it, too. */
export const entryJson = (entry: ShownEntry, fromName: string) => ({
  ...entry,
  fromName,
  ...(entry.seq === undefined && { pending: true }),
})

const indentedText = (message: Pick<Entry, 'body' | 'data'>): string =>
  styledText(message).replaceAll(/\r?\n/g, nextLine)

/** A forward's heading begins left of `nextLine`, where no message can write. */
function textOf(entry: ShownEntry): string {
  const { forwarded: quote, format } = entry.data ?? {}
  if (quote === undefined) return indentedText(entry)
  const heading = `\n  fwd  ${dim(`Forwarded from ${quote.author}, ${dateTime(quote.at)}:`)}`
  const text =
    quote.text && nextLine + indentedText({ body: quote.text, data: { ...(format && { format }) } })
  return indentedText({ ...entry, body: ownText(entry.body) }) + heading + text
}

function lineOf(entry: ShownEntry, name: string): string {
  const waits =
    entry.seq === undefined ? ` ${dim(entry.kind === 'text' ? `(queued ${entry.id})` : '(queued)')}` : ''
  const target = entry.queued?.id ?? entry.target
  const head = `${dim(`${String(entry.seq ?? '').padStart(5)}  ${dateTime(entry.at)}`)}  ${bold(name)}${waits}`
  const urgent = entry.priority && entry.priority !== 'normal' ? `${red(`[${entry.priority}]`)} ` : ''
  const body = textOf(entry) + (entry.files ?? []).map(fileLine).join('')
  if (entry.kind === 'delete') return `${head}  ${dim(`deleted message ${target ?? ''}`)}`
  if (entry.deleted) return `${head}  ${dim('(deleted)')}`
  if (entry.kind === 'edit' && body === '') return `${head}  ${dim(`edited message ${target ?? ''}`)}`
  if (entry.kind === 'edit') return `${head}  ${dim(`edited message ${target ?? ''} to:`)} ${body}`
  if (entry.kind !== 'text') return `${head}  ${dim(body)}`
  const reply = target === undefined ? '' : `${dim(`(reply to ${target})`)} `
  const written = entry.writtenAt === undefined ? '' : ` ${dim(`(written ${dateTime(entry.writtenAt)})`)}`
  const imported = entry.data?.imported ? ` ${dim('(imported)')}` : ''
  const cause = entry.data?.delayed ? 'delay' : 'maintenance'
  const silenced = entry.data?.silenced ? `${dim(`[silenced: ${cause}]`)} ` : ''
  return `${head}  ${silenced}${urgent}${alarmMark(entry)}${reply}${body}${imported}${written}`
}

function alarmMark({ data }: ShownEntry): string {
  if (data?.stillActive) return `${red('[all-clear that did not end the fault]')} `
  if (data?.allClear && !data.noFault) return `${green('[all-clear]')} `
  if (!data?.ack) return ''
  const kind = data.escalates ? `escalation step ${data.escalates.step}` : 'alarm'
  return `${red(`[${kind}: acknowledge within ${formatDeadline(data.ack.withinMs)}]`)} `
}
