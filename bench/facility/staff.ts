import { randomBytes } from 'node:crypto'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { ClientFrame } from '@holdfast/api/contract/frames'
import { MessageIds } from '../driver/message-id.ts'
import { BenchError } from '../lib/bench-error.ts'
import { Browser } from './browser.ts'
import type { Ledger } from './ledger.ts'
import { answerMs, type Channel, fileBytes, isAtDesk, type Person, type Random } from './model.ts'
import { alarmText, Pager } from './pager.ts'
import { sleepUntil } from './until.ts'

const concurrentConnects = 32
const heartbeatCheckMs = 100
const typing = { frames: 3, everyMs: 2_000 }
const visitMs = 15_000
const offlineMs = 2_000
const maxDownloads = 5

type Send = Extract<ClientFrame, { t: 'send' }>

/** Everybody's devices and actions. An action is timed from `at`, when it was due, so a late start counts as latency. */
export class Staff implements Disposable {
  /** By person index; the first is the one that the person uses. */
  readonly #browsers: Browser[][]
  readonly #pagers = new Map<Person, Pager>()
  readonly #ledger: Ledger
  readonly #ids = new MessageIds()
  readonly #heartbeat: NodeJS.Timeout
  /** A backup or a roll call is under way. */
  isPeak = false

  constructor(people: Person[], ports: number[], ledger: Ledger, random: Random) {
    this.#ledger = ledger
    const portOf = (n: number) => ports[n % ports.length]!
    this.#browsers = people.map((person) =>
      person.tokens.map((_, device) => new Browser(person, device, ports, ledger)),
    )
    for (const person of people) {
      if (isAtDesk(person)) this.tabOf(person).shown = random.channelOf(person)
      if (person.pager) this.#pagers.set(person, new Pager(person, portOf(person.index), ledger))
    }
    const all = this.browsers
    this.#heartbeat = setInterval(() => {
      const now = performance.now()
      for (const browser of all) browser.pingIfIdle(now)
    }, heartbeatCheckMs)
  }

  get browsers(): Browser[] {
    return this.#browsers.flat()
  }

  tabOf({ index }: Person): Browser {
    return this.#browsers[index]![0]!
  }

  async connect(): Promise<void> {
    const waiting = [...this.#pagers.values(), ...this.browsers].values()
    const work = async () => {
      for (const device of waiting) {
        await device.connect()
        if (!(device instanceof Browser)) continue
        if (device.shown === null) device.hide()
        else await device.open(device.shown)
      }
    }
    await Promise.all(Array.from({ length: concurrentConnects }, work))
  }

  async read(person: Person, at: number, random: Random): Promise<void> {
    await this.#open(person, this.tabOf(person).oldestUnread ?? random.channelOf(person), at)
  }

  async write(person: Person, at: number, random: Random): Promise<void> {
    const channel = random.channelOf(person)
    this.#ledger.track(this.#open(person, channel, at))
    for (let n = 1; n <= typing.frames; n++) {
      this.tabOf(person).send({ t: 'typing', channel: channel.id })
      await sleepUntil(at + n * typing.everyMs)
    }
    await this.#message(person, channel, { body: random.text() }, at + typing.frames * typing.everyMs)
  }

  async shareFile(person: Person, at: number, random: Random): Promise<void> {
    const channel = random.channelOf(person)
    const body = randomBytes(fileBytes)
    const headers = {
      'tus-resumable': '1.0.0',
      'content-type': 'application/offset+octet-stream',
      'upload-length': String(body.length),
      'upload-metadata': `filename ${btoa('report.bin')}`,
    }
    const created = await this.tabOf(person).transport.fetch({
      method: 'POST',
      path: '/files/uploads',
      headers,
      body,
    })
    this.#ledger.time('file upload', at)
    const file = /^location: .*\/(\S+)/im.exec(created.head)![1]!
    await this.#message(person, channel, { body: random.text(), files: [file] }, performance.now())
    for (const reader of channel.members.filter((member) => member !== person).slice(0, maxDownloads)) {
      const startedAt = performance.now()
      const download = await this.tabOf(reader).transport.fetch({ path: `/files/${file}` })
      if (!download.body.equals(body)) throw new BenchError(`file ${file} differs from its upload`)
      this.#ledger.time('file download', startedAt)
    }
  }

  async search(person: Person, at: number, text: string): Promise<void> {
    const query = { text, filters: true, timeZone: 'UTC', offset: 0, limit: 20 }
    const { hits } = await this.tabOf(person).queries.query<{ hits: unknown[] }>('messages.search', query)
    if (hits.length === 0) throw new BenchError(`${person.name} found no message with "${text}"`)
    this.#ledger.time('search', at)
  }

  async reconnect(person: Person, at: number, random: Random): Promise<void> {
    const browser = random.pick(this.#browsers[person.index]!.slice(1))
    if (!browser.isLive) return
    browser.disconnect()
    await sleepUntil(at + offlineMs)
    await browser.connect()
    this.#ledger.time('reconnect', at + offlineMs)
  }

  /** In the channel of everyone it is a roll call, which all recipients answer. Elsewhere 1 recipient answers. */
  async alarm(channel: Channel, at: number, random: Random): Promise<void> {
    const ledger = this.#ledger
    const isRollCall = channel.kind === 'everyone'
    const name = isRollCall ? 'roll call' : 'alarm'
    const [sender, ...recipients] = channel.members as [Person, ...Person[]]
    const id = this.#ids.next()
    const ack: Send['ack'] = {
      withinMs: 600_000,
      ...(isRollCall ? { from: 'all', rollCall: true } : { from: 'any' }),
    }
    const [browsersAt, pagersAt] = await Promise.all([
      ledger.expect(`alarm ${id}`, this.#devicesOf(channel)),
      ledger.expect(
        `notification ${id}`,
        recipients.flatMap((person) => this.#pagers.get(person) ?? []),
      ),
      this.#post(sender, channel, { id, body: alarmText(id), priority: 'urgent', ack }),
    ])
    ledger.time(`${name}: last browser`, at, browsersAt)
    ledger.time(`${name}: last pager`, at, pagersAt)

    const target = { channel: channel.id, seq: ledger.messages.get(id)!.seq }
    const answering = isRollCall ? recipients : [random.pick(recipients)]
    const answer = async (person: Person) => {
      const dueAt = at + random.between(answerMs)
      await sleepUntil(dueAt)
      await (this.#pagers.get(person)?.answer(id) ??
        this.tabOf(person).perform({
          t: 'acknowledge',
          ...target,
          id: this.#ids.next(),
          shown: id,
          ...(isRollCall && { answer: 'safe' }),
        }))
      ledger.time(`${name}: answer stored`, dueAt)
    }
    for (const person of answering) ledger.track(answer(person))

    // The sender watches the list of recipients (recipients-panel.tsx).
    const answered = ledger.expect(`the answers to ${name} ${id}`, [sender])
    const end = this.tabOf(sender).queries.watch<{ alarm: AlarmView }>(
      'alarms.recipients',
      target,
      ({ alarm }) => {
        if (alarm.acknowledged === answering.length && alarm.closed !== null)
          ledger.arrived(`the answers to ${name} ${id}`, sender)
      },
    )
    await answered
    end()
  }

  [Symbol.dispose](): void {
    clearInterval(this.#heartbeat)
    for (const device of [...this.#pagers.values(), ...this.browsers]) device[Symbol.dispose]()
  }

  #devicesOf({ members }: Channel): Browser[] {
    return members.flatMap(({ index }) => this.#browsers[index]!)
  }

  async #open(person: Person, channel: Channel, at: number): Promise<void> {
    const tab = this.tabOf(person)
    if (tab.shown === channel) return
    const wasHidden = tab.shown === null
    await tab.open(channel)
    this.#ledger.time('open a conversation', at)
    if (!wasHidden) return
    await sleepUntil(at + visitMs)
    tab.hide()
  }

  async #message(
    person: Person,
    channel: Channel,
    content: Pick<Send, 'body' | 'files'>,
    at: number,
  ): Promise<void> {
    const period = this.isPeak ? 'in a peak' : 'between peaks'
    const [deliveredAt, storedAt] = await this.#post(person, channel, { ...content, id: this.#ids.next() })
    this.#ledger.time('message: acknowledged', at, storedAt)
    this.#ledger.time('message: last device', at, deliveredAt)
    this.#ledger.time(`message: last device, ${period}`, at, deliveredAt)
  }

  #post(person: Person, channel: Channel, message: Omit<Send, 't' | 'channel'>): Promise<[number, number]> {
    this.#ledger.messages.set(message.id, { channelNo: channel.no, body: message.body, seq: 0 })
    return Promise.all([
      this.#ledger.expect(`message ${message.id}`, this.#devicesOf(channel)),
      this.tabOf(person).perform({ t: 'send', channel: channel.id, format: 'markdown', ...message }),
    ])
  }
}
