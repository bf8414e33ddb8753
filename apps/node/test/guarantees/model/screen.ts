/** A chat client that shows `alarm` frames and the alarm list. The browser UI itself is the subject of the drill. */
import { type AlarmView, isUnacknowledged } from '@holdfast/api/contract/alarm-state'
import { nextId } from '../../raw-client.ts'
import type { Ledger } from '../ledger.ts'
import { ChatClient } from './chat-client.ts'
import { type Buttons, type Device, recordConnection } from './device.ts'
import type { Account } from './facility.ts'

export class Screen implements Device {
  readonly account: Account
  readonly #ledger: Ledger
  readonly #client: ChatClient
  readonly #name: string
  readonly #revisions = new Set<string>()

  constructor(ledger: Ledger, account: Account) {
    this.account = account
    this.#ledger = ledger
    this.#name = `${account.name}-screen`
    this.#client = new ChatClient(account, (frame) => {
      if (frame.t === 'alarm') this.#show(frame.alarm, frame.ring)
    })
  }

  get isConnected(): boolean {
    return this.#client.isConnected
  }

  async connect(): Promise<void> {
    const { closed } = await this.#client.connect({ canSound: true })
    recordConnection(this.#ledger, this.#name, this.account, true)
    void closed.then(() => recordConnection(this.#ledger, this.#name, this.account, false))
    await this.look()
  }

  disconnect(): void {
    this.#client.disconnect()
  }

  async look(): Promise<Buttons[]> {
    const { alarms } = await this.account.api.alarms.list.query({ state: 'unacknowledged' })
    return alarms.flatMap((alarm) => this.#show(alarm) ?? [])
  }

  #show({ channel, from, id, seq, revision, ...alarm }: AlarmView, isReminder = false): Buttons | null {
    if (!isUnacknowledged(alarm.state) || (alarm.mine !== 'waiting' && !alarm.needsHelp)) return null
    if (alarm.standby && alarm.state !== 'cleared') {
      this.#revisions.delete(revision ?? id)
      return null
    }
    const isNew = !alarm.standby && !this.#revisions.has(revision ?? id)
    if (isNew) this.#revisions.add(revision ?? id)
    const { id: shown } = this.#ledger.record('shown', {
      id: nextId(),
      person: this.account.name,
      device: this.#name,
      text: [alarm.text, ...(alarm.earlierTexts ?? [])].join('\n'),
      kind:
        alarm.senderName === 'Holdfast alarms'
          ? 'escalation'
          : isNew
            ? 'alarm'
            : isReminder
              ? 'reminder'
              : 'list',
      rings: isNew || isReminder,
      hasButton: true,
      priority: alarm.priority,
    })
    const target = { channel, seq, ...(seq === 0 && { queued: { from, id } }) }
    return {
      shown,
      isRollCall: alarm.ack.rollCall === true,
      press: (answer) =>
        this.#client
          .perform({ t: 'acknowledge', id: nextId(), ...target, shown: revision, answer })
          .then((isAccepted) => (isAccepted ? 'accepted' : 'refused')),
    }
  }
}
