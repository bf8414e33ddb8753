/** A subscriber of ntfy's protocol, and the ntfy program. */
import { execFile, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { eventually } from './harness.ts'
import { tempFolder } from './terminal.ts'

export interface NtfyEvent {
  id: string
  time: number
  event: string
  topic: string
  title?: string
  message?: string
  priority?: number
  sequence_id?: string
  click?: string
  actions?: { label: string; url: string; method: string; headers: Record<string, string>; clear: boolean }[]
}

export interface Credential {
  topic: string
  user: string
  password: string
}

export const basic = (user: string, password: string) => ({
  authorization: `Basic ${btoa(`${user}:${password}`)}`,
})

/** The buttons that answer or silence an alarm, without the operator's actions such as "Hand back". */
export const answerButtons = (actions: NtfyEvent['actions'] = []) =>
  actions.filter(({ label }) => /^(Acknowledge|I am safe|I need help|Silence)/.test(label))

export const parseEvents = (lines: string): NtfyEvent[] =>
  lines.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)))

/** The notifications that these events leave on a phone. */
export function visibleAfter(events: readonly NtfyEvent[]): NtfyEvent[] {
  const visible = new Map<string | undefined, NtfyEvent>()
  for (const each of events)
    if (each.event === 'message') visible.set(each.sequence_id, each)
    else visible.delete(each.sequence_id)
  return [...visible.values()]
}

export class EventLog {
  readonly events: NtfyEvent[] = []
  isClosed = false

  get messages(): NtfyEvent[] {
    return this.events.filter(({ event }) => event === 'message')
  }

  /** The messages that make a sound, without the welcome. */
  get rings(): NtfyEvent[] {
    return this.messages.filter(({ title, priority = 3 }) => priority >= 3 && title !== 'Holdfast')
  }

  until(wanted: string | ((event: NtfyEvent) => boolean)): Promise<NtfyEvent> {
    const matches = typeof wanted === 'string' ? ({ message }: NtfyEvent) => message === wanted : wanted
    return eventually(`the event ${wanted}`, async () => this.events.find(matches))
  }
}

interface Server {
  url: string
  ca?: string
  /** Sent with every request. */
  headers?: Record<string, string>
}

export class Phone {
  readonly #server: Server
  readonly #credential: Credential

  constructor(server: Server, credential: Credential) {
    this.#server = server
    this.#credential = credential
  }

  get #headers() {
    return basic(this.#credential.user, this.#credential.password)
  }

  #open(url: string, headers: Record<string, string>, method = 'GET'): Promise<IncomingMessage> {
    const request = url.startsWith('https:') ? httpsRequest : httpRequest
    return new Promise((resolve, reject) =>
      request(
        url,
        { method, headers: { ...this.#server.headers, ...headers }, ca: this.#server.ca, agent: false },
        resolve,
      )
        .on('error', reject)
        .end(),
    )
  }

  /** @param path `TOPIC` stands for the topic */
  async get(path: string, headers: Record<string, string> = this.#headers) {
    const response = await this.#open(
      this.#server.url + path.replaceAll('TOPIC', this.#credential.topic),
      headers,
    )
    return { status: response.statusCode, type: response.headers['content-type'], body: await text(response) }
  }

  async poll(since = 'all'): Promise<NtfyEvent[]> {
    const { status, body } = await this.get(`/TOPIC/json?poll=1&since=${since}`)
    if (status !== 200) throw new Error(body)
    return parseEvents(body)
  }

  async stream(since = 'none') {
    const url = `${this.#server.url}/${this.#credential.topic}/json?since=${since}`
    const response = await this.#open(url, this.#headers)
    if (response.statusCode !== 200) throw new Error(await text(response))
    const log = Object.assign(new EventLog(), {
      type: response.headers['content-type'],
      close: () => response.destroy(),
    })
    createInterface(response)
      .on('line', (line) => log.events.push(JSON.parse(line)))
      .on('error', () => {})
    response.once('close', () => {
      log.isClosed = true
    })
    onTestFinished(() => void log.close())
    await log.until(({ event }) => event === 'open')
    return log
  }

  async socket(since = 'none'): Promise<EventLog> {
    const url = `${this.#server.url}/${this.#credential.topic}/ws?since=${since}`
    const socket = new WebSocket(url, {
      headers: { ...this.#server.headers, ...this.#headers },
      ca: this.#server.ca,
    })
    const log = new EventLog()
    socket.on('message', (data) => log.events.push(JSON.parse(String(data))))
    socket.once('close', () => {
      log.isClosed = true
    })
    onTestFinished(() => socket.terminate())
    await new Promise((resolve, reject) => socket.once('message', resolve).on('error', reject))
    return log
  }

  /** Presses the first button as the app does, without the login, but at this phone's server. */
  /** Presses the button with this label. */
  pressButton(event: NtfyEvent, label: string) {
    return this.press({ ...event, actions: event.actions?.filter((each) => each.label === label) ?? [] })
  }

  async press({ actions: [action] = [] }: NtfyEvent, headers = action?.headers ?? {}) {
    const response = await this.#open(
      this.#server.url + new URL(action!.url).pathname,
      headers,
      action!.method,
    )
    return { status: response.statusCode, ...JSON.parse(await text(response)) }
  }
}

const program = join(import.meta.dirname, '../../../.tools/conda/bin/ntfy')

/** The ntfy program, with a configuration of its own so that it never falls back to its public default host. */
export function ntfyProgram(
  command: 'subscribe' | 'serve' | 'user' | 'access',
  config: string,
  env: Record<string, string> = {},
) {
  const folder = tempFolder()
  const file = join(folder, 'ntfy.yml')
  writeFileSync(file, config)
  const options = { env: { HOME: folder, ...env } }
  const line = (args: string[]) => [command, '--config', file, ...args]
  return {
    run: async (...args: string[]) => (await promisify(execFile)(program, line(args), options)).stdout,
    start(...args: string[]): EventLog {
      const child = spawn(program, line(args), { ...options, stdio: ['ignore', 'pipe', 'ignore'] })
      onTestFinished(() => void child.kill('SIGKILL'))
      const log = new EventLog()
      createInterface(child.stdout).on('line', (each) => log.events.push(JSON.parse(each)))
      return log
    },
  }
}
