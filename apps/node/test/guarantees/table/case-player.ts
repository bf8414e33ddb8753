/** Sets up 1 case in its own channel, and plays its steps. */
import type { Socket } from 'node:net'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { heartbeatPath } from '@holdfast/api/contract/heartbeats'
import { storedWording } from '@holdfast/api/contract/source-rules'
import { nextId } from '../../raw-client.ts'
import { always } from '../duty/plans.ts'
import type { Entry, Ledger } from '../ledger.ts'
import { ChatClient } from '../model/chat-client.ts'
import type { Buttons } from '../model/device.ts'
import type { Account, ModelNode } from '../model/facility.ts'
import type { Phone } from '../model/phone.ts'
import { type Action, type Case, deadline, type Person, ringing, type Step } from './case.ts'
import { connectMqtt, isFromDevice, pingPacket, request, type Source, send } from './inputs.ts'

const heartbeatMs = { expected: 10_000, sent: 4000 }
const defaultStepS = 8

export interface Cast {
  /** Unique, and no prefix of another. */
  name: string
  ledger: Ledger
  /** At the core. */
  owner: Account
  /** The node of the source. */
  node: ModelNode
  address: string
  phones: Partial<Record<Person, Phone>>
  /** Resolves when every case of the run is ready for the change, and it is made. */
  setOutage(isOn: boolean): Promise<void>
}

/** A step and its times on the ledger's clock. */
export interface Played extends Step {
  startAt: number
  /** The end of its action. */
  doneAt: number
  dueAt: number
}

export const peopleOf = ({ members = 'a', secondChannel = '', escalates }: Case): Person[] =>
  [...members, ...secondChannel, ...(escalates ? 'c' : '')] as Person[]

const twinOf = (address: string): string => address.replace(/^127\.\d+/, '127.200')
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

export class CasePlayer {
  readonly subject: Case
  readonly cast: Cast
  readonly played: Played[] = []
  readonly #channels: string[] = []
  readonly #silences: string[] = []
  #source!: Source
  #program = ''
  #role = ''
  #oldButtons: Buttons[] = []
  #stopBeats = () => {}
  #twinBeats: NodeJS.Timeout | undefined

  constructor(subject: Case, cast: Cast) {
    this.subject = subject
    this.cast = cast
  }

  async setUp(): Promise<void> {
    const { members = 'a', holder, escalates, clearWithinMs, rules, presets, beats, steps } = this.subject
    const { name, owner, node, address } = this.cast
    const { api } = owner
    const channel = await this.#createChannel(name, members)
    const { confirm, isLog, secondChannel } = this.subject
    const second = secondChannel && (await this.#createChannel(`to-${name}`, secondChannel))
    const isDevice =
      beats === 'mqtt-ping' ||
      this.subject.hasTwin ||
      steps.some(({ action }) => action.t === 'send' && action.inputs.some(isFromDevice))
    const { alarmRule = isDevice ? ringing() : null } = this.subject
    const { token, program } = await api.tokens.create.mutate({
      ...{ name, channels: second ? [channel, second] : [channel], ...(alarmRule && { alarmRule }) },
      ...(isDevice
        ? { can: ['post', 'device'], networks: this.subject.hasTwin ? [address, twinOf(address)] : [address] }
        : { can: ['post'] }),
    })
    this.#source = { node, address, token, channel }
    this.#program = program.id
    // A site accepts a session during an outage only if it has seen it before.
    const actors = new Set(
      steps.flatMap(({ action }) => ('by' in action ? this.#account(action.by).token : [])),
    )
    if (node.place !== undefined)
      for (const each of [owner.token, ...actors]) await node.api(each).alarms.list.query()
    const routed = rules?.map((rule) =>
      rule.channel ? { ...rule, channel: (rule.channel === 'second' && second) || channel } : rule,
    )
    if (rules ?? presets ?? isLog)
      await api.equipment.setRules.mutate({ source: program.id, rules: routed, presets, confirm, isLog })
    if (holder) {
      this.#role = (await api.duty.create.mutate({ name: `duty-${name}`, channel, timeZone: 'UTC' })).id
      await api.duty.update.mutate({ role: this.#role, shifts: always(this.#account(holder).name) })
    }
    if (clearWithinMs) await api.alarmPolicy.set.mutate({ channel, clearWithinMs })
    if (escalates) {
      const target = await this.#createChannel(`up-${name}`, 'c')
      const repeat = escalates === true ? null : escalates
      await api.alarmPolicy.set.mutate({ channel, steps: [{ channels: [target] }], repeat })
    }
    // The owner connects for other cases, and must not count as someone who could hear this one.
    if (!holder && steps.some(({ action }) => action.t === 'disconnect'))
      await api.channels.removeMembers.mutate({ id: channel, members: [owner.name] })
  }

  async play(steps: readonly Step[]): Promise<void> {
    const { ledger, owner, setOutage } = this.cast
    if (this.subject.beats) {
      await owner.api.tokens.setHeartbeat.mutate({
        program: this.#program,
        expectEveryMs: heartbeatMs.expected,
      })
      await this.#startBeats()
      await sleep(heartbeatMs.expected)
    }
    for (const step of steps) {
      const { action, forS = defaultStepS } = step
      if (action.t === 'outage') await setOutage(action.isOn)
      const played = { ...step, startAt: ledger.now(), doneAt: Infinity, dueAt: Infinity }
      this.played.push(played)
      await this.#act(action)
      played.doneAt = ledger.now()
      await sleep(forS * 1000)
      played.dueAt = ledger.now()
    }
  }

  /** Its alarms must not disturb the next run, which has the same people. */
  async tearDown(): Promise<void> {
    const { api } = this.cast.owner
    if (this.subject.beats)
      await api.tokens.setHeartbeat.mutate({ program: this.#program, expectEveryMs: null })
    this.#stopBeats()
    clearInterval(this.#twinBeats)
    if (this.#role) await api.duty.remove.mutate({ role: this.#role })
    for (const id of this.#channels) await api.channels.archive.mutate({ id })
  }

  /** The notifications of a person's pager about this case. */
  displays(person: Person): Entry<'shown'>[] {
    const { name } = this.#account(person)
    return this.cast.ledger.entries.flatMap(({ kind, entry }) => {
      const shown = entry as Entry<'shown'>
      return kind === 'shown' && shown.person === name && shown.text.includes(this.cast.name) ? shown : []
    })
  }

  async #act(action: Action): Promise<unknown> {
    const { owner, node } = this.cast
    const { channel } = this.#source
    const manager = { ...owner, node, api: node.api(owner.token) }
    const source = this.#program
    switch (action.t) {
      case 'wait':
      case 'outage':
        return
      case 'send':
        for (const input of action.inputs) await send(this.#source, input)
        return
      case 'stopBeats':
        return this.#stopBeats()
      case 'resumeBeats':
        return await this.#startBeats()
      case 'connect':
      case 'disconnect':
      case 'loseSignal':
      case 'regainSignal':
        return await this.#phone(action.by)[action.t]()
      case 'look':
        this.#oldButtons = await this.#buttons(action.by)
        return
      case 'acknowledge':
      case 'pressOld':
        for (const { press } of action.t === 'pressOld' ? this.#oldButtons : await this.#buttons(action.by))
          if ((await press(action.answer)) !== 'accepted') throw new Error('The button was refused.')
        return
      case 'acknowledgeListed': {
        const alarm = await this.#listed(this.#account(action.by), 'unacknowledged')
        return await this.#perform(this.#account(action.by), {
          t: 'acknowledge',
          ...targetOf(alarm),
          shown: alarm.revision,
        })
      }
      case 'markCleared': {
        const alarm = await this.#listed(this.#account(action.by), 'taken')
        return await this.#perform(this.#account(action.by), { t: 'clearAlarm', ...targetOf(alarm) })
      }
      case 'confirmWording': {
        const { newWording } = await this.#listed(owner, 'open')
        if (newWording === undefined) throw new Error('The alarm has no new wording.')
        return await owner.api.equipment.setWordings.mutate({ source, confirm: [storedWording(newWording)] })
      }
      case 'cancel':
        return await this.#perform(manager, {
          t: 'cancelAlarm',
          ...targetOf(await this.#listed(manager, 'open')),
        })
      case 'deleteMessage':
        return await this.#perform(owner, { t: 'delete', ...targetOf(await this.#listed(owner, 'open')) })
      case 'shelve':
      case 'shelveTaken': {
        const state = action.t === 'shelve' ? 'open' : 'taken'
        const { shelveKey: key } = await this.#listed(this.#account(action.by), state)
        const fields = { source, key, forMs: action.forS * 1000, reason: 'Known fault' }
        return await this.#perform(this.#account(action.by), { t: 'silence', ...fields })
      }
      case 'silence': {
        const fields = {
          ...(!action.isForEverySource && { source }),
          key: action.key,
          forMs: action.forS * 1000,
        }
        return this.#silences.push(
          await this.#perform(manager, { t: 'silence', ...fields, reason: 'Service' }),
        )
      }
      case 'endSilence':
        return await this.#perform(action.atCore ? owner : manager, {
          t: 'endSilence',
          silence: this.#silences.shift(),
        })
      case 'raise': {
        const ack = {
          ...deadline(action.deadlineS ?? 600),
          ...(action.isForEveryone && { from: 'all' }),
          ...(action.rollCall && { withinMs: 20_000, from: 'all', rollCall: true }),
        }
        return await this.#perform(this.#account(action.by), {
          t: 'send',
          body: action.text,
          priority: 'urgent',
          ...(action.deadlineS !== null && { ack }),
        })
      }
      case 'silencePager':
        return await this.#phone(action.by).silence()
      case 'mute':
        return await this.#perform(this.#account(action.by), { t: 'prefer', notify: 'none' })
      case 'takeDuty':
        return await this.#perform(this.#account(action.by), { t: 'takeDuty', role: this.#role })
      case 'override': {
        const until = new Date(Date.now() + action.forS * 1000).toISOString()
        return await owner.api.duty.addOverride.mutate({
          role: this.#role,
          people: [this.#account(action.by).name],
          until,
        })
      }
      case 'removeMember':
        return await owner.api.channels.removeMembers.mutate({
          id: channel,
          members: [this.#account(action.by).name],
        })
      case 'suspend':
        return await owner.api.people.suspend.mutate({ id: this.#account(action.by).id })
      case 'removeRole':
        await owner.api.duty.remove.mutate({ role: this.#role })
        this.#role = ''
    }
  }

  async #createChannel(name: string, people: string): Promise<string> {
    const members = [...people].map((person) => this.#account(person as Person).name)
    const { id } = await this.cast.owner.api.channels.create.mutate({ name, kind: 'group', members })
    this.#channels.push(id)
    return id
  }

  async #startBeats(): Promise<void> {
    const { beats } = this.subject
    const socket: Socket | null = beats === 'mqtt-ping' ? await connectMqtt(this.#source, 'offline') : null
    const beat = () => {
      if (socket) socket.write(pingPacket)
      else if (typeof beats === 'object') void send(this.#source, beats)
      else void request(this.#source, `${heartbeatPath}/${this.#source.token}`, '')
    }
    if (this.subject.hasTwin && typeof beats === 'object') {
      const twin = { ...this.#source, address: twinOf(this.#source.address) }
      this.#twinBeats ??= setInterval(() => void send(twin, beats), heartbeatMs.sent)
    }
    const timer = setInterval(beat, heartbeatMs.sent)
    beat()
    this.#stopBeats = () => {
      clearInterval(timer)
      socket?.destroy()
    }
  }

  async #buttons(person: Person): Promise<Buttons[]> {
    const buttons = await this.#phone(person).look()
    if (buttons.length === 0) throw new Error(`The pager of ${person} has no button.`)
    return buttons
  }

  async #listed({ api }: Account, state: 'open' | 'unacknowledged' | 'taken'): Promise<AlarmView> {
    const [alarm] = (await api.alarms.list.query({ channel: this.#source.channel, state })).alarms
    if (alarm === undefined) throw new Error(`No ${state} alarm is listed.`)
    return alarm
  }

  /** @returns the operation's ID */
  async #perform(account: Account, operation: { t: string } & Record<string, unknown>): Promise<string> {
    const [client, id] = [new ChatClient(account), nextId()]
    await client.connect()
    const isAccepted = await client.perform({ id, channel: this.#source.channel, ...operation })
    client.disconnect()
    if (!isAccepted) throw new Error(`The operation ${operation.t} was refused.`)
    return id
  }

  #phone(person: Person): Phone {
    const phone = this.cast.phones[person]
    if (phone === undefined) throw new Error(`The case has no person ${person}.`)
    return phone
  }

  #account(person: Person): Account {
    return this.#phone(person).account
  }
}

const targetOf = ({ seq, from, id }: AlarmView) => ({ seq, ...(seq === 0 && { queued: { from, id } }) })
