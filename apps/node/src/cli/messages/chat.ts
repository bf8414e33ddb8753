/** Talking in a channel from a terminal: what comes is printed above the line that is being written. */
import {
  clearLine,
  clearScreenDown,
  createInterface,
  cursorTo,
  type Interface,
  moveCursor,
} from 'node:readline'
import type { Acknowledgement, Client } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import type { MessageRef } from '@holdfast/api/client/queued'
import type { PresenceState } from '@holdfast/api/contract/frames'
import type { Command } from 'commander'
import { integer } from '../arguments.ts'
import { bold, dim, forTerminal, note, print, printJson, red, width } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import {
  channelId,
  entryJson,
  entryLine,
  isChannel,
  missingText,
  Names,
  onMissingEntry,
  type ShownEntry,
  tellOfConnection,
} from './conversation.ts'
import { findMessage, messageArgument } from './message-argument.ts'
import { onUnstoredAlarm } from './unstored-lines.ts'
import { WaitingEntries } from './waiting-entries.ts'

interface ChatFlags extends RemoteFlags {
  lines: number
}

const linesDefault = 20
const linesMax = 10_000
const historyLines = 20
/** Lines that the arrow keys bring back. */
const recalled = 200
/** A typing notice is sent at most this often. */
const typingEveryMs = 3000

const help = [
  '/history [N]      show N earlier messages',
  '/reply SEQ TEXT   reply to a message',
  '/edit SEQ TEXT    edit one of your messages',
  '/delete SEQ       delete a message',
  '/urgent TEXT      send an urgent message',
  '/who              show who is online',
  '/quit             exit (or press Ctrl-D)',
  'For a queued message, use its ID as SEQ.',
]

export function chatCommand(): Command {
  return remoteCommand('chat')
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .option('--lines <n>', 'start with the last n entries', integer(0, linesMax), linesDefault)
    .addHelpText(
      'after',
      `\nEach line is sent as a message. Lines that begin with a slash are commands:\n  ${help.join('\n  ')}`,
    )
    .action(chat)
}

async function chat(reference: string, flags: ChatFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect(
    {
      follow: (channel) => isChannel(channel, reference),
      begin: (channel) => Math.max(channel.floor - 1, channel.head - flags.lines, 0),
    },
    (opened) => waiting.hear(opened),
  )
  const id = await channelId(client, remote.api, reference)
  await new ChatRoom({
    client,
    waiting,
    api: remote.api,
    channel: id,
    title: reference,
    json: flags.json === true,
  }).run()
}

class ChatRoom {
  readonly #client: Client
  readonly #api: Api
  readonly #channel: string
  readonly #title: string
  readonly #json: boolean
  readonly #names: Names
  readonly #lines: Interface
  readonly #nextId = createMessageIds()
  readonly #waiting: WaitingEntries
  #oldest = Number.POSITIVE_INFINITY
  #typingSentAt = 0

  constructor(options: {
    client: Client
    waiting: WaitingEntries
    api: Api
    channel: string
    title: string
    json: boolean
  }) {
    this.#client = options.client
    this.#waiting = options.waiting
    this.#api = options.api
    this.#channel = options.channel
    this.#title = options.title
    this.#json = options.json
    this.#names = new Names(options.api)
    const terminal = process.stdin.isTTY === true && process.stdout.isTTY === true
    this.#lines = createInterface({
      input: process.stdin,
      output: process.stdout,
      terminal,
      historySize: recalled,
      prompt: terminal && !options.json ? forTerminal(`${options.title}> `) : '',
    })
  }

  /** Ends with the input, with /quit, or when the connection is stopped. */
  async run(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#lines.on('close', () => resolve()))
    const jobs = new Set<Promise<void>>()
    this.#client.on('entry', async (entry) => {
      await this.#showEntry(entry)
      this.#client.markRead(this.#channel, entry.seq)
      this.#passed(entry.seq)
    })
    this.#client.on('typing', async ({ channel, person }) => {
      if (channel === this.#channel && !this.#json)
        this.#show(dim(`${await this.#names.of(person)} is typing…`))
    })
    tellOfConnection(this.#client, (line) => {
      if (process.stdout.isTTY && process.stderr.isTTY && !this.#json) this.#show(dim(line))
      else note(`holdfast: ${line}`)
    })
    onUnstoredAlarm(this.#client, (line) => this.#tell(line, red))
    this.#client.on('state', ({ state }) => {
      if (state === 'stopped') this.#lines.close()
    })
    onMissingEntry(this.#client, this.#channel, (missing) =>
      this.#tell(missingText(this.#title, missing), red),
    )
    this.#client.on('gap', ({ from, to }) => {
      this.#tell(`Entries ${from} to ${to} were deleted by retention, or you do not have access to them.`)
      this.#passed(to)
    })
    this.#passed(this.#client.positions()[this.#channel] ?? 0)
    if (process.stdin.isTTY) this.#tell(`You are in ${this.#title}. /help lists the commands.`)
    process.stdin.on('keypress', () => this.#typing())
    this.#lines.on('line', (line) => {
      const job = this.#line(line).catch((error: Error) => this.#tell(error.message, red))
      jobs.add(job)
      job.finally(() => jobs.delete(job))
    })
    this.#lines.prompt()
    await closed
    // Input from a pipe ends before the node has the last message.
    await Promise.all(jobs)
  }

  /** What waits at a site stands behind what is stored. */
  #passed(seq: number): void {
    if (seq < (this.#client.channels.get(this.#channel)?.head ?? 0)) return
    void this.#waiting.begin(this.#channel, (entry) =>
      this.#showEntry(entry).catch((error: Error) => this.#tell(error.message, red)),
    )
  }

  async #line(line: string): Promise<void> {
    const text = line.trim()
    if (text === '/quit') return this.#lines.close()
    if (text !== '' && !text.startsWith('/')) this.#unwrite(line)
    this.#lines.prompt()
    if (text === '') return
    const command = /^\/(\w+)\s*([\s\S]*)$/.exec(text)
    if (!command) return this.#send(line)
    const [, name, rest = ''] = command
    const [, typed = '', words = ''] = /^(\S*)\s*([\s\S]*)$/.exec(rest) ?? []
    const find = () => findMessage(this.#client, this.#waiting, this.#channel, messageArgument(typed))
    switch (name) {
      case 'help':
        for (const row of help) this.#tell(row)
        return
      case 'who':
        return this.#who()
      case 'history':
        return this.#history(rest === '' ? historyLines : Number(rest))
      case 'urgent':
        return this.#send(rest, { priority: 'urgent' })
      case 'reply':
        return this.#send(words, { reply: await find() })
      case 'edit': {
        const message = await find()
        return this.#submit((id) => this.#client.edit(this.#channel, message, words, { id }))
      }
      case 'delete': {
        const message = await find()
        return this.#submit((id) => this.#client.delete(this.#channel, message, { id }))
      }
      default:
        this.#tell(`Unknown command /${name}. /help lists the commands.`)
    }
  }

  #send(body: string, options: { reply?: MessageRef; priority?: 'urgent' } = {}): Promise<void> {
    return this.#submit((id) =>
      this.#client.send(this.#channel, body, { ...options, id, format: 'markdown' }),
    )
  }

  /** Resolves when the node has it: nobody has to stay until the line of a site is back. */
  async #submit(send: (id: string) => Promise<Acknowledgement>): Promise<void> {
    const { id } = await handOver(this.#client, this.#nextId(), send, (error) =>
      this.#tell(error.message, red),
    )
    await this.#waiting.shown({ from: this.#client.person?.id ?? '', id })
  }

  async #history(count: number): Promise<void> {
    if (!Number.isInteger(count) || count < 1 || count > 200)
      throw new Error('/history requires a number from 1 to 200.')
    const before = Number.isFinite(this.#oldest) ? { before: this.#oldest } : {}
    const page = await this.#client.history(this.#channel, { ...before, limit: count })
    if (page.entries.length === 0) this.#tell('There are no older messages.')
    for (const entry of page.entries) await this.#showEntry(entry)
  }

  async #who(): Promise<void> {
    const here = (await this.#api.presence.list.query()).filter(
      (row: PresenceState) => row.state !== 'offline',
    )
    const names = await Promise.all(
      here.map(async (row) => `${await this.#names.of(row.person)}${row.state === 'away' ? ' (away)' : ''}`),
    )
    names.sort()
    if (this.#json) printJson({ here: names })
    else this.#show(`Online: ${bold(names.join(', '))}`)
  }

  #typing(): void {
    const now = Date.now()
    if (
      now - this.#typingSentAt < typingEveryMs ||
      this.#lines.line === '' ||
      this.#lines.line.startsWith('/')
    )
      return
    this.#typingSentAt = now
    this.#client.typing(this.#channel)
  }

  /** Removes the typed line from the screen: it is printed again as an entry. */
  #unwrite(line: string): void {
    if (!process.stdout.isTTY) return
    const columns = process.stdout.columns || 80
    const rows = Math.max(1, Math.ceil((width(this.#lines.getPrompt()) + width(line)) / columns))
    moveCursor(process.stdout, 0, -rows)
    cursorTo(process.stdout, 0)
    clearScreenDown(process.stdout)
  }

  async #showEntry(entry: ShownEntry): Promise<void> {
    this.#oldest = Math.min(this.#oldest, entry.seq ?? this.#oldest)
    const fromName = await this.#names.of(entry.from)
    if (this.#json) printJson(entryJson(entry, fromName))
    else this.#show(entryLine(entry, fromName))
  }

  /** A word of the program, not of a person. */
  #tell(text: string, paint = dim): void {
    if (this.#json) printJson({ notice: text })
    else this.#show(paint(text))
  }

  /** Prints above the line that is being written, and draws that line again with its cursor where it was. */
  #show(text: string): void {
    if (process.stdout.isTTY) {
      cursorTo(process.stdout, 0)
      clearLine(process.stdout, 0)
    }
    print(text)
    if (process.stdout.isTTY) this.#lines.prompt(true)
  }
}
