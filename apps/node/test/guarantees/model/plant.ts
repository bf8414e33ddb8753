/** The people, programs and channels of the model. Each action goes through a node's public interface and into the ledger. */
import type { ServerFrame } from '@holdfast/api/contract/frames'
import { Ledger, type Sent } from '../ledger.ts'
import { recordTimelines } from '../timelines.ts'
import { ChatClient } from './chat-client.ts'
import type { Buttons, Device } from './device.ts'
import { type Account, ownerName, password, signIn, type startFacility } from './facility.ts'
import { Phone } from './phone.ts'
import { Screen } from './screen.ts'

const pagerUsers = { ada: 'core', bo: 'core', cy: 'site', di: 'site', sue: 'core', max: 'site' } as const
const screenUsers = { eve: 'core', fay: 'site' } as const
const programs = { plc: 'core', crane: 'site' } as const
/** Initial members. `ops` has only pagers, so that a screen cannot cover for them. */
const channels = {
  ops: ['ada', 'cy'],
  yard: ['bo', 'fay'],
  muster: ['ada', 'di', 'eve', ownerName],
  supervisors: ['sue'],
  managers: ['max'],
} as const

export type Channel = keyof typeof channels
export type Person = keyof typeof pagerUsers | keyof typeof screenUsers | typeof ownerName
export type Sender = keyof typeof programs | typeof ownerName
export interface Message extends Omit<Sent, 'id' | 'told' | 'place'> {
  sender: Sender
  channel: Channel
  rollCall?: true | undefined
}
type Facility = Awaited<ReturnType<typeof startFacility>>

const entries = <T extends object>(table: T) => Object.entries(table) as [keyof T, T[keyof T]][]

export class Plant implements Disposable {
  readonly ledger = new Ledger(() => Math.round(performance.now()))
  readonly devices: Device[] = []
  readonly #facility: Facility
  readonly #accounts = {} as Record<Person | Sender, Account>
  readonly #senders = {} as Record<Sender, ChatClient>
  readonly #channels = {} as Record<Channel, { id: string; members: Set<Person> }>
  readonly #suspended = new Set<Person>()
  /** By client ID, once the core has stored the message. */
  readonly #seqs = new Map<string, number>()
  #alerts = new Set<string>()
  #operations = 0

  constructor(facility: Facility) {
    this.#facility = facility
    this.#accounts[ownerName] = facility.owner
  }

  async setUp(): Promise<void> {
    const { owner, core } = this.#facility
    const { version } = await owner.api.settings.get.query()
    await owner.api.settings.update.mutate({ version, deviceApproval: 'auto' })
    for (const [name, place] of entries({ ...pagerUsers, ...screenUsers, ...programs })) {
      await owner.api.people.add.mutate({
        name,
        password,
        role: 'member',
        kind: name in programs ? 'service' : 'person',
      })
      const account = await signIn(this.#facility[place], name)
      this.#accounts[name] = account
      if (name in screenUsers) this.devices.push(new Screen(this.ledger, account))
      if (name in pagerUsers)
        this.devices.push(
          new Phone(this.ledger, account, await core.api(account.token).pagers.add.mutate({ name: 'Phone' })),
        )
    }
    for (const [name, people] of entries(channels)) {
      const { id } = await owner.api.channels.create.mutate({
        name,
        kind: 'group',
        members: [...people, ...Object.keys(programs)],
      })
      this.#channels[name] = { id, members: new Set([...people, ownerName]) }
      for (const person of people) this.#recordMember(person, name)
    }
    const targets = ['supervisors', 'managers']
    const steps = targets.map((target) => ({ afterMs: 60_000, channels: [target] }))
    for (const channel of ['ops', 'muster']) {
      await owner.api.alarmPolicy.set.mutate({ channel, steps })
      this.ledger.record('policy', { channel, targets })
    }
    for (const [name] of entries(channels))
      if (name !== 'muster') await this.setMember(ownerName, name, false)
    for (const name of ['plc', 'crane', ownerName] as const) {
      this.#senders[name] = new ChatClient(
        this.#accounts[name],
        (frame) => name === 'plc' && this.#observe(frame),
      )
      await this.#senders[name].connect()
    }
    for (const device of this.devices) await device.connect()
  }

  /** Sends an alarm, or edits one. Resolves with the operation's ID. */
  async send(message: Message): Promise<string> {
    const {
      sender,
      channel,
      text: body,
      priority,
      withinMs,
      from,
      rollCall,
      key: alarmKey,
      occurrence,
      edits,
    } = message
    const { place } = this.#accounts[sender].node
    const id = this.#nextId()
    const sent = this.ledger.record('sent', { ...message, id, place, told: 'refused' })
    const fields =
      edits === undefined
        ? { t: 'send', priority, ack: { withinMs, from, rollCall }, alarmKey, occurrence }
        : { t: 'edit', ...this.#target(sender, edits) }
    if (await this.#perform({ sender, channel }, { id, body, ...fields })) sent.told = 'accepted'
    return id
  }

  async clear({ sender, channel, key = '' }: Message): Promise<void> {
    const at = this.ledger.now()
    if (
      await this.#perform(
        { sender, channel },
        { t: 'send', body: 'Back to normal', alarmKey: key, allClear: true },
      )
    )
      this.ledger.record('cleared', { sender, channel, key }, at)
  }

  async cancel(message: Message, id: string): Promise<void> {
    const at = this.ledger.now()
    if (await this.#perform(message, { t: 'cancelAlarm', ...this.#target(message.sender, id) }))
      this.ledger.record('cancelled', { message: id }, at)
  }

  async chat(body: string): Promise<void> {
    await this.#perform({ sender: ownerName, channel: 'muster' }, { t: 'send', body })
  }

  async press({ shown, press }: Buttons, answer?: 'safe' | 'help'): Promise<void> {
    const pressed = this.ledger.record('pressed', { shown, answer, told: 'unknown' })
    pressed.told = await press(answer)
  }

  async setMember(person: Person, channel: Channel, isMember: boolean): Promise<void> {
    const { id, members } = this.#channels[channel]
    if (members.has(person) === isMember || this.#suspended.has(person)) return
    members[isMember ? 'add' : 'delete'](person)
    this.#recordMember(person, channel)
    await this.#facility.owner.api.channels[isMember ? 'addMembers' : 'removeMembers'].mutate({
      id,
      members: [person],
    })
  }

  async setSuspended(person: Person, isSuspended: boolean): Promise<void> {
    if (this.#suspended.has(person) === isSuspended) return
    this.#suspended[isSuspended ? 'add' : 'delete'](person)
    for (const [channel] of entries(channels)) this.#recordMember(person, channel)
    await this.#facility.owner.api.people[isSuspended ? 'suspend' : 'resume'].mutate({
      id: this.#accounts[person].id,
    })
  }

  setLinkDown(isDown: boolean): void {
    const { link, site } = this.#facility
    if (isDown) link.cut()
    else link.repair()
    this.ledger.record('outage', { name: 'link', place: site.place, isDown, alert: 'site-disconnected' })
  }

  /** Records the alerts, and the people whom the core reports as reachable. */
  async recordStatus(): Promise<void> {
    const { api } = this.#facility.owner
    const codes = new Set((await api.alerts.list.query()).alerts.map(({ code }) => code))
    for (const code of codes.symmetricDifference(this.#alerts)) {
      const [channel] =
        entries(this.#channels).find(([name, { id }]) => [name, id].includes(code.split(':')[1] ?? '')) ?? []
      this.ledger.record('alert', { code, channel, isActive: codes.has(code) })
    }
    this.#alerts = codes
    const { people } = await api.alarms.unreachable.query({ channel: 'muster' })
    for (const person of this.#channels.muster.members.difference(this.#suspended))
      if (person !== ownerName && people.every(({ id }) => id !== this.#accounts[person].id))
        this.ledger.record('reachable', { person })
  }

  /** Asks both nodes for the alarm of every message. */
  async recordFinalStates(): Promise<void> {
    for (const { api, node } of [this.#accounts.plc, this.#accounts.crane])
      for (const [channel, messages] of Map.groupBy(this.ledger.all('sent'), (each) => each.channel))
        while (messages.length > 0) {
          const page = messages
            .splice(0, 50)
            .map(({ id, edits }) => ({ id, seq: this.#seqs.get(edits ?? id) }))
          const { alarms } = await api.alarms.list.query({
            channel,
            seqs: page.flatMap(({ seq }) => seq ?? []),
          })
          for (const { id: message, seq } of page) {
            const alarm = alarms.find(({ forSeq }) => forSeq === seq)
            const reason = alarm === undefined ? 'absent' : (alarm.closed?.reason ?? 'open')
            const state = reason === 'all-clear' ? 'cleared' : reason
            const { text, priority, takenBy } = alarm ?? {}
            this.ledger.record('final', {
              message,
              state,
              text,
              priority,
              takenBy: takenBy?.displayName,
              place: node.place,
            })
          }
        }
  }

  /** The programs are in all channels, and the owner manages the roll calls. */
  recordTimelines(): Promise<void> {
    return recordTimelines(this.ledger, [this.#accounts.plc.api, this.#facility.owner.api])
  }

  [Symbol.dispose](): void {
    for (const client of [...this.devices, ...Object.values(this.#senders)]) client.disconnect()
  }

  #observe(frame: ServerFrame): void {
    if (frame.t !== 'entry') return
    this.#seqs.set(frame.id, frame.seq)
    if (frame.data?.escalates) this.ledger.record('escalated', { text: frame.body })
  }

  #recordMember(person: Person, channel: Channel): void {
    const isActive = this.#channels[channel].members.has(person) && !this.#suspended.has(person)
    this.ledger.record('member', { person, channel, isActive })
  }

  #perform({ sender, channel }: Pick<Message, 'sender' | 'channel'>, fields: object): Promise<boolean> {
    return this.#senders[sender].perform({
      id: this.#nextId(),
      channel: this.#channels[channel].id,
      ...fields,
    })
  }

  #target(sender: Sender, id: string) {
    const seq = this.#seqs.get(id) ?? 0
    return { seq, ...(seq === 0 && { queued: { from: this.#accounts[sender].id, id } }) }
  }

  #nextId(): string {
    return `message-${++this.#operations}`
  }
}
