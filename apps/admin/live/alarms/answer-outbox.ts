/** The user's answers until the node has them: the latest for each alarm. The node stores an ID once, so every tab may send them. */
import { type Client, ConnectionStoppedError } from '@holdfast/api/client'
import { handOver } from '@holdfast/api/client/hand-over'
import { createMessageIds } from '@holdfast/api/client/message-id'
import { targetFields } from '@holdfast/api/client/queued'
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { AlarmMessage, Answer } from './alarm.ts'

export interface UnsentAnswer {
  /** The operation's client ID, which grows with time. */
  id: string
  alarm: AlarmMessage
  answer: Answer
  /** The revision on the screen when the user answered. */
  shown: string | undefined
}

export interface AnswerStorage {
  add(answer: UnsentAnswer): void
  remove(id: string): void
}

export type AnswerClient = Pick<Client, 'on' | 'perform' | 'person' | 'signatures'>

interface AnswerListener {
  queued(answer: UnsentAnswer): void
  sent(answer: UnsentAnswer): void
  refused(answer: UnsentAnswer, error: unknown): void
}

const givenMax = 1_000

export class AnswerOutbox {
  storage: AnswerStorage | undefined
  readonly #client: AnswerClient
  readonly #listener: AnswerListener
  readonly #nextId = createMessageIds()
  /** By alarm key. The client's outbox limits their number. */
  readonly #unsent = new Map<string, UnsentAnswer>()
  /** By alarm key: the ID of this tab's latest answer, which an older one from a late store must not replace. */
  readonly #given = new Map<string, string>()

  constructor(client: AnswerClient, listener: AnswerListener) {
    this.#client = client
    this.#listener = listener
  }

  get unsent(): ReadonlyMap<string, UnsentAnswer> {
    return this.#unsent
  }

  /** @param displayed the alarm as it is on the screen, which may be older than the store's */
  send(displayed: AlarmView, answer: Answer): void {
    const { channel, from, id, seq, revision: shown } = displayed
    const unsent = { id: this.#nextId(), alarm: { channel, from, id, seq }, answer, shown }
    if (this.#given.size >= givenMax) this.#given.clear()
    this.#given.set(alarmId(displayed), unsent.id)
    this.storage?.add(unsent)
    void this.#submit(unsent)
  }

  /** Sends an answer of another tab or an earlier page load, unless a later one has replaced it. */
  adopt(answer: UnsentAnswer): void {
    const key = alarmId(answer.alarm)
    const latestId = this.#unsent.get(key)?.id ?? this.#given.get(key) ?? ''
    if (answer.id > latestId) void this.#submit(answer)
    else if (answer.id < latestId) this.storage?.remove(answer.id)
  }

  async #submit(unsent: UnsentAnswer): Promise<void> {
    const { id, alarm, answer, shown } = unsent
    const key = alarmId(alarm)
    const replaced = this.#unsent.get(key)
    if (replaced) this.storage?.remove(replaced.id)
    this.#unsent.set(key, unsent)
    this.#listener.queued(unsent)
    const operation = {
      t: 'acknowledge' as const,
      channel: alarm.channel,
      ...targetFields(alarm.seq || { from: alarm.from, id: alarm.id }),
      ...(shown !== undefined && { shown }),
      ...(answer !== 'acknowledge' && { answer }),
    }
    const settle = () => {
      this.storage?.remove(id)
      return this.#unsent.get(key) === unsent && this.#unsent.delete(key)
    }
    const refused = (error: unknown) => this.#listener.refused(unsent, error)
    try {
      await handOver(this.#client, id, async () => this.#client.perform(operation, { id }), refused)
      if (settle()) this.#listener.sent(unsent)
    } catch (error) {
      // After the end of a session, the answer stays stored for the next sign-in.
      if (!(error instanceof ConnectionStoppedError) && settle()) refused(error)
    }
  }
}
