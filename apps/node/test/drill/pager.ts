/**
 * A person with the ntfy client. The client has no notification tray and does not resume a stream, so this class adds both as the
 * Android app has them. It reads the client's trace log, because the standard output omits `open` and `message_clear`.
 * At a shared address, `AndroidSubscription` replaces the client, because the app's timeouts decide the length of the pause.
 */
import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Browser } from '@playwright/test'
import type { Entry } from '../guarantees/ledger.ts'
import type { HttpsCaller } from '../https-caller.ts'
import { answerButtons, type Credential, type NtfyEvent } from '../pager-client.ts'
import { repoRoot } from '../source-files.ts'
import { AndroidSubscription } from './android-subscription.ts'
import type { Random } from './random.ts'
import type { RunContext } from './run-context.ts'
import { acknowledgeInBrowser } from './screen.ts'
import { buttonLabels, type Script } from './script.ts'
import type { Endpoint } from './setups.ts'

const program = join(repoRoot, '.tools/conda/bin/ntfy')
/** Android drops further notifications of an app. */
const trayLimit = 50
const reconnectMs = 3000

interface Action {
  label: string
  url: string
  method: string
  headers: Record<string, string>
  body?: string
}

interface Notification {
  shown: Entry<'shown'>
  actions: Action[]
  readAt: number
}

interface PagerOptions {
  run: RunContext
  endpoint: Endpoint
  person: string
  credential: Credential
  script: Script
  random: Random
  browser: Browser
  isAtSharedAddress: boolean
}

export class Pager {
  readonly name: string
  isConnected = false
  readonly #o: PagerOptions
  readonly #http: Pick<HttpsCaller, 'call'>
  /** By sequence ID. */
  readonly #tray = new Map<string, Notification>()
  readonly #received = new Set<string>()
  #since = 'all'
  #client: ChildProcess | undefined
  #isOffline = false
  #isInBrowser = false

  constructor(options: PagerOptions) {
    this.#o = options
    this.name = `pager of ${options.person}`
    this.#http = options.endpoint.node.http()
    if (options.isAtSharedAddress) this.#subscribeAsApp()
    else options.run.repeat(this.name, reconnectMs, () => this.#subscribe())
    options.run.repeat(options.person, 200, () => this.#readTray())
  }

  async goOffline(durationMs: number): Promise<void> {
    this.#isOffline = true
    this.#client?.kill('SIGKILL')
    await this.#o.run.sleep(durationMs)
    this.#isOffline = false
  }

  #subscribeAsApp(): void {
    const { run, endpoint, credential } = this.#o
    run.cleanup.use(
      new AndroidSubscription(endpoint.node, credential, {
        onEvent: (event) => {
          run.note(`${this.name}: ${JSON.stringify(event).replace(/Bearer [^"]+/g, '')}`)
          for (const { url } of event.actions ?? [])
            if (!url.startsWith(`${endpoint.node.url}/`))
              run.errors.push(`A pager's button calls ${new URL(url).origin} instead of the shared address.`)
          this.#receive(event)
        },
        onEnd: (reason) => {
          run.note(`${this.name}: ${reason}`)
          this.#setConnected(false)
        },
      }),
    )
  }

  async #subscribe(): Promise<void> {
    if (this.#isOffline) return
    const { run, endpoint, person, credential } = this.#o
    const { url, ca } = endpoint.node
    // Without its own default host, the client would fall back to a public one.
    const config = run.file(
      `${person}.yml`,
      JSON.stringify({
        'default-host': url,
        'default-user': credential.user,
        'default-password': credential.password,
      }),
    )
    const flags = ['--trace', '--log-format', 'json', '--config', config, '--since', this.#since]
    const client = run.spawn(program, ['subscribe', ...flags, `${url}/${credential.topic}`], {
      SSL_CERT_FILE: run.file(`${person}.pem`, ca),
    })
    this.#client = client
    for await (const line of createInterface(client.stderr)) {
      const { message } = JSON.parse(line) as { message: string }
      run.note(`${this.name}: ${message.replace(/^\S+ |Bearer [^"]+/g, '')}`)
      const event = /^\S+ Message received: (.*)/s.exec(message)?.[1]
      if (event !== undefined) this.#receive(JSON.parse(event))
      else if (message.includes('Connection failed') || (this.isConnected && message.includes('Listening')))
        break
    }
    client.kill('SIGKILL')
    this.#setConnected(false)
  }

  #setConnected(isConnected: boolean): void {
    const { run, person, endpoint } = this.#o
    if (isConnected === this.isConnected) return
    this.isConnected = isConnected
    run.ledger.record('device', { device: this.name, person, isConnected, place: endpoint.place })
  }

  #receive({
    event,
    id,
    sequence_id: sequence = id,
    title = '',
    message = '',
    priority = 3,
    actions = [],
  }: NtfyEvent): void {
    const { run, person, random } = this.#o
    if (event === 'open') this.#setConnected(true)
    if (!event.startsWith('message') || this.#received.has(id)) return
    this.#received.add(id)
    this.#since = id
    if (event !== 'message') return void this.#tray.delete(sequence)
    const isUpdate = this.#tray.has(sequence)
    if (!isUpdate && this.#tray.size >= trayLimit) return void run.note(`${this.name}: the tray is full`)
    const shown = run.ledger.record('shown', {
      id: run.newId(),
      person,
      device: this.name,
      text: `${title}\n${message}`,
      kind: /Holdfast alarms/.test(title + message)
        ? 'escalation'
        : /^Reminder/.test(title)
          ? 'reminder'
          : 'alarm',
      rings: priority >= 4 && !isUpdate,
      hasButton: answerButtons(actions).length > 0,
      priority: priority === 5 ? 'urgent' : 'high',
    })
    this.#tray.set(sequence, {
      shown,
      actions: answerButtons(actions) as Action[],
      readAt: Date.now() + random.between(300, 3000),
    })
  }

  /** Answers notifications, and swipes away those without a button. */
  async #readTray(): Promise<void> {
    for (const [sequence, notification] of this.#tray) {
      if (notification.readAt > Date.now() || this.#isOffline || !this.isConnected) continue
      if (notification.actions.length === 0) this.#openIfTooLong(notification.shown)
      const isDone = notification.actions.length === 0 || (await this.#answer(notification))
      notification.readAt = Date.now() + reconnectMs
      if (isDone && this.#tray.get(sequence) === notification) this.#tray.delete(sequence)
    }
  }

  /** Waits for a reminder, because a browser is expensive and a colleague often answers first. The next one is the retry. */
  #openIfTooLong(shown: Entry<'shown'>): void {
    const { run, person, script, browser } = this.#o
    if (this.#isInBrowser || !shown.text.startsWith('Reminder: Tap to read all')) return
    if (script.choose(person, shown.text, [buttonLabels.acknowledge]) === undefined) return
    this.#isInBrowser = true
    void acknowledgeInBrowser(browser, this.#o, shown)
      .catch((error) => run.note(`browser of ${person}: ${error}`))
      .finally(() => {
        this.#isInBrowser = false
      })
  }

  /** @returns whether the node accepted or finally refused an answer */
  async #answer({ shown, actions }: Notification): Promise<boolean> {
    const { run, person, script } = this.#o
    const choice = script.choose(
      person,
      shown.text,
      actions.map(({ label }) => label),
    )
    const action = actions.find(({ label }) => label === choice?.label)
    if (action === undefined) return false
    const press = run.ledger.record('pressed', { shown: shown.id, told: 'unknown', answer: choice?.answer })
    const { pathname, search } = new URL(action.url)
    const reply = await this.#http.call(pathname + search, action).catch(() => null)
    run.note(`${person} pressed ${action.label} on ${shown.id}: ${reply?.status} ${reply?.body.trim()}`)
    if (reply === null || reply.status >= 500) return false
    // A group's reply does not say which of its alarms were acknowledged.
    if (!/Acknowledged \d+ of/.test(reply.body)) press.told = reply.status === 200 ? 'accepted' : 'refused'
    return reply.status !== 429
  }
}
