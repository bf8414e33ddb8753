/** A channel with a duty role, and the actions of a scenario in it. Expected rings go into the ledger, for the checker. */
import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { NewOperation } from '@holdfast/api/client/outbox'
import type { DutyRoleView, DutyShift } from '@holdfast/api/contract/duty'
import type { Audience } from '../ledger.ts'
import type { Actor, CrewMember, Stage } from './stage.ts'

export const hourMs = 3_600_000
/** The default members. `dee` is not among them, because a scenario suspends her. */
export const everyone = ['ann', 'ben', 'cem'] as const
/** A hang guard, above the longest outage. */
const patienceMs = 300_000
const pollMs = 1000
/** The time for which a wrong ring is awaited after the right one. */
const listenMs = 5000

type Expectation = Pick<Audience, 'people' | 'cause' | 'afterMs' | 'isSilence' | 'place'>
export type Subject = Pick<Audience, 'marker' | 'text' | 'place' | 'isMention'> & { sentAt: number }

export class Scene {
  readonly stage: Stage
  readonly source: Actor
  readonly channel: string
  readonly role: DutyRoleView

  private constructor(stage: Stage, source: Actor, channel: string, role: DutyRoleView) {
    this.stage = stage
    this.source = source
    this.channel = channel
    this.role = role
  }

  static async create(stage: Stage, name: string, source: Actor, people: readonly string[]): Promise<Scene> {
    const { api } = stage.owner
    const channel = await stage.newChannel()
    const members = [...people, ...stage.sources.map((each) => each.name)]
    await api.channels.addMembers.mutate({ id: channel, members })
    return new Scene(stage, source, channel, await api.duty.create.mutate({ name, channel, timeZone: 'UTC' }))
  }

  async plan(shifts: DutyShift[], timeZone = 'UTC'): Promise<void> {
    await this.stage.owner.api.duty.update.mutate({ role: this.role.id, shifts, timeZone })
  }

  async override(person: string, fromMs: number, untilMs: number): Promise<void> {
    const [from, until] = [new Date(fromMs).toISOString(), new Date(untilMs).toISOString()]
    await this.stage.owner.api.duty.addOverride.mutate({ role: this.role.id, people: [person], from, until })
  }

  /** Resolves with the operation's ID once it is stored, or queued at a site. */
  async perform(actor: Actor, operation: NewOperation): Promise<string> {
    const [client, id] = [actor.connect(), randomUUID()]
    const queued = new Promise((resolve) => client.on('pending', (frame) => frame.id === id && resolve(id)))
    await Promise.race([client.perform(operation, { id }), queued]).finally(() => client.close())
    return id
  }

  async take(person: CrewMember): Promise<void> {
    await this.perform(this.stage.crew[person], { t: 'takeDuty', channel: this.channel, role: this.role.id })
  }

  /** The alarm's key is its marker. */
  async alarm(audience: Expectation, { withinMs = hourMs, source = this.source } = {}): Promise<Subject> {
    const { channel } = this
    const subject = this.#newSubject(source)
    const { marker, text, place } = subject
    const [priority, ack] = ['urgent', { withinMs, from: 'any' }] as const
    const message = { id: marker, key: marker, sender: source.name, channel, marker, text, place }
    const sent = this.stage.ledger.record('sent', { ...message, priority, ...ack, told: 'refused' })
    this.expect(subject, audience, subject.sentAt)
    await this.perform(source, { t: 'send', channel, body: text, priority, ack, alarmKey: marker })
    sent.told = 'accepted'
    return subject
  }

  async mention(audience: Expectation): Promise<Subject> {
    const { owner } = this.stage
    const subject = { ...this.#newSubject(owner), isMention: true }
    this.expect(subject, audience, subject.sentAt)
    await this.perform(owner, {
      t: 'send',
      channel: this.channel,
      body: `${subject.text} @${this.role.handle}`,
    })
    return subject
  }

  async allClear({ marker: key }: Subject): Promise<void> {
    const { source, channel } = this
    this.stage.ledger.record('cleared', { sender: source.name, channel, key })
    await this.perform(source, { t: 'send', channel, body: 'Back to normal', alarmKey: key, allClear: true })
  }

  /** Acknowledges the alarm, or its escalation, from the person's alarm list. */
  async acknowledge(person: CrewMember, { marker }: Subject): Promise<void> {
    const [actor, { channel }] = [this.stage.crew[person], this]
    const { alarms } = await this.stage.retry(() => actor.api.alarms.list.query({ channel }))
    const alarm = alarms.find(({ text }) => text.includes(marker))
    if (alarm === undefined) throw new Error(`The alarm list of ${person} lacks ${marker}.`)
    const { seq, from, id, revision: shown } = alarm
    await this.perform(actor, {
      t: 'acknowledge',
      channel,
      seq,
      shown,
      ...(seq === 0 && { queued: { from, id } }),
    })
  }

  /** @param at on the ledger's clock; a time before the message counts from the message */
  expect({ sentAt, ...subject }: Subject, audience: Expectation, at = this.stage.ledger.now()): void {
    this.stage.ledger.record('audience', { ...subject, ...audience }, Math.max(at, sentAt))
  }

  /** Waits until the text's last audience was rung. */
  async rung({ marker }: Subject): Promise<void> {
    const { ledger, sleep } = this.stage
    const audiences = ledger.all('audience').filter((each) => each.marker === marker)
    const { people = [], at = 0, afterMs = 0, isMention } = audiences.at(-1) ?? {}
    const since = audiences.at(-2)?.people.length === 0 ? at + afterMs - listenMs : 0
    await sleep(at + afterMs - ledger.now())
    await this.until(`the people still to be rung for ${marker}`, [], async () => {
      const rings = ledger
        .all('shown')
        .filter((each) => each.at >= since && (each.rings || isMention) && each.text.includes(marker))
      return people.filter((name) => !rings.some(({ person }) => person === name))
    })
    await sleep(listenMs)
  }

  /** Waits for the rings, acknowledges the alarm, and waits until it is closed at every node. */
  async finish(person: CrewMember, subject: Subject): Promise<void> {
    await this.rung(subject)
    await this.acknowledge(person, subject)
    await this.closed()
  }

  async closed(): Promise<void> {
    for (const { api, name } of this.stage.sources)
      await this.until(`the open alarms at ${name}`, [], async () =>
        (await api.alarms.list.query({ channel: this.channel })).alarms.map(({ text }) => text),
      )
  }

  async view({ api }: Actor): Promise<DutyRoleView | undefined> {
    return (await api.duty.list.query()).roles.find(({ id }) => id === this.role.id)
  }

  /** Waits until the nodes name these holders. A connected edge node forwards the query, so it gets time to replicate. */
  async listed(people: string[], readers = this.stage.sources): Promise<void> {
    for (const reader of readers)
      await this.until(`the holders at ${reader.name}`, people, async () => (await this.view(reader))?.people)
    await this.stage.sleep(listenMs)
  }

  async until<T>(label: string, expected: T, read: () => Promise<T>): Promise<void> {
    const { ledger, retry, sleep } = this.stage
    for (const endAt = ledger.now() + patienceMs; ; await sleep(pollMs)) {
      const found = await retry(read)
      if (isDeepStrictEqual(found, expected)) return
      if (ledger.now() > endAt)
        throw new Error(
          `${this.role.name}, ${label}: ${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`,
        )
    }
  }

  #newSubject({ place }: Actor): Subject {
    const marker = this.stage.newMarker()
    return { marker, text: `${marker} Pump tripped`, place, sentAt: this.stage.ledger.now() }
  }
}
