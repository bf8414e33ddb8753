/** The ntfy app on Android, as described in services/alarms/pagers/feed/DESIGN.md. */
import { once } from 'node:events'
import { WebSocket } from 'ws'
import { answerButtons, basic, type Credential, type NtfyEvent, parseEvents } from '../../pager-client.ts'
import type { Ledger } from '../ledger.ts'
import { type Buttons, type Device, recordConnection } from './device.ts'
import type { Account } from './facility.ts'

/** Android drops an app's further notifications without a sound. */
const maxNotifications = 25

export class Phone implements Device {
  readonly account: Account
  readonly #ledger: Ledger
  readonly #credential: Credential
  readonly #name: string
  /** Visible notifications by sequence ID. */
  readonly #tray = new Map<string, Buttons | null>()
  readonly #seen = new Set<string>()
  /** The requests of the Silence buttons, by sequence ID. */
  readonly #silences = new Map<string, NonNullable<NtfyEvent['actions']>[number]>()
  #cursor: string | null = null
  #socket: WebSocket | null = null

  constructor(ledger: Ledger, account: Account, credential: Credential) {
    this.account = account
    this.#ledger = ledger
    this.#credential = credential
    this.#name = `${account.name}-pager`
  }

  get isConnected(): boolean {
    return this.#socket?.readyState === WebSocket.OPEN
  }

  async connect(): Promise<void> {
    const { topic, user, password } = this.#credential
    const { port, ca, http } = this.account.node
    const headers = basic(user, password)
    // The app gives up a connection that has lost its signal, and never reads what was sent on it.
    if (this.#socket?.isPaused) this.#socket.removeAllListeners('message').terminate()
    if (this.#cursor === null) {
      const { status, body } = await http.call(`/${topic}/json?poll=1&since=all`, { headers })
      if (status !== 200) throw new Error(`${this.#name} cannot subscribe: ${body}`)
      for (const event of parseEvents(body)) this.#receive(event)
    }
    const socket = new WebSocket(`wss://127.0.0.1:${port}/${topic}/ws?since=${this.#cursor ?? 'none'}`, {
      ca,
      headers,
    })
    this.#socket = socket
    socket.on('message', (data) => this.#receive(JSON.parse(String(data))))
    socket.on('error', () => {})
    socket.once('open', () => {
      recordConnection(this.#ledger, this.#name, this.account, true)
      socket.once('close', () => recordConnection(this.#ledger, this.#name, this.account, false))
    })
    // A suspended user's pager is rejected.
    await once(socket, 'open').catch(() => {})
  }

  disconnect(): void {
    this.#socket?.terminate()
  }

  /** Its packets are lost, as in a lift, so the node sees an open connection. */
  loseSignal(): void {
    this.#socket?.pause()
  }

  /** The connection has survived, and the lost packets are sent again. */
  regainSignal(): void {
    this.#socket?.resume()
  }

  /** Nobody swipes notifications away, which is the worst case for the limit. */
  async look(): Promise<Buttons[]> {
    return [...this.#tray.values()].filter((each) => each !== null)
  }

  /** Presses Silence on every alarm that is not yet stored. */
  async silence(): Promise<void> {
    const visible = () => [...this.#silences].filter(([sequenceId]) => this.#tray.has(sequenceId))
    // After a reconnection, the node clears the notifications and sends them again.
    for (let waits = 0; waits < 5 && visible().length === 0; waits++)
      await new Promise((resolve) => setTimeout(resolve, 1000))
    const buttons = visible()
    if (buttons.length === 0) throw new Error(`${this.#name} has no Silence button.`)
    for (const [, { url, method, headers }] of buttons) {
      const { pathname, search } = new URL(url)
      const { status, body } = await this.account.node.http.call(pathname + search, { method, headers })
      if (status !== 200) throw new Error(`Silence was refused: ${body}`)
    }
  }

  #receive(event: NtfyEvent): void {
    if (!event.event.startsWith('message')) return
    this.#cursor = event.id
    const sequenceId = event.sequence_id ?? event.id
    if (event.event !== 'message') this.#tray.delete(sequenceId)
    else if (!this.#seen.has(event.id)) this.#notify(sequenceId, event)
    this.#seen.add(event.id)
  }

  #notify(sequenceId: string, { id, title = '', message = '', priority = 3, actions = [] }: NtfyEvent): void {
    const isUpdate = this.#tray.has(sequenceId)
    if (!isUpdate && this.#tray.size >= maxNotifications) return
    const buttons = answerButtons(actions)
    const silence = actions.find(({ label }) => label === 'Silence')
    if (silence) this.#silences.set(sequenceId, silence)
    const text = `${title}\n${message}`
    const { id: shown } = this.#ledger.record('shown', {
      id: `${this.#name} ${id}`,
      person: this.account.name,
      device: this.#name,
      text,
      kind: text.includes('Holdfast alarms')
        ? 'escalation'
        : title.startsWith('Reminder')
          ? 'reminder'
          : 'alarm',
      rings: !isUpdate && priority >= 4,
      coversAll: true,
      hasButton: buttons.length > 0,
      priority: priority === 5 ? 'urgent' : 'high',
    })
    const press: Buttons['press'] = async (answer) => {
      const { url, method, headers } = buttons[answer === 'help' ? 1 : 0]!
      const { pathname, search } = new URL(url)
      const { status, body } = await this.account.node.http.call(pathname + search, { method, headers })
      // A group's button fails if 1 of its alarms has changed, but still acknowledges the others.
      if (status !== 200) return /Acknowledged \d+ of/.test(body) ? 'unknown' : 'refused'
      if (this.#tray.get(sequenceId)?.shown === shown) this.#tray.delete(sequenceId)
      return 'accepted'
    }
    this.#tray.set(sequenceId, buttons.length === 0 ? null : { shown, isRollCall: buttons.length > 1, press })
  }
}
