/** The user's answers to alarms in the outbox, from whichever tab. */
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Failure, UnsentOperation } from '../outbox/operation.ts'
import type { Outbox } from '../outbox/outbox.ts'
import type { AlarmMessage, Answer } from './alarm.ts'

export interface UnsentAnswer {
  /** The operation's client ID, which grows with time. */
  id: string
  alarm: AlarmMessage
  answer: Answer
  /** The revision on the screen when the user answered. */
  shown: string | undefined
  failure: Failure | undefined
}

interface AnswerListener {
  queued(answer: UnsentAnswer): void
  sent(answer: UnsentAnswer): void
  /** Also called when the refusal is dismissed. */
  refused(answer: UnsentAnswer): void
}

const givenMax = 1_000

function answerOf({ frame, target, failure }: UnsentOperation): UnsentAnswer[] {
  if (frame.t !== 'acknowledge' || target === undefined) return []
  const { id, channel, answer = 'acknowledge', shown } = frame
  return [{ id, alarm: { channel, ...target }, answer, shown, failure }]
}

export class Answers {
  readonly #outbox: Outbox
  readonly #listener: AnswerListener
  /** By alarm key: the latest answer. */
  #latest = new Map<string, UnsentAnswer>()
  /** By alarm key: the ID of the latest answer that has left, which an older one from a late store must not replace. */
  readonly #given = new Map<string, string>()

  constructor(outbox: Outbox, listener: AnswerListener) {
    this.#outbox = outbox
    this.#listener = listener
  }

  /** @returns the function that stops it */
  start(): () => void {
    this.#follow()
    return this.#outbox.store.subscribe(({ operations }, before) => {
      if (operations !== before.operations) this.#follow()
    })
  }

  get unsent(): UnsentAnswer[] {
    return [...this.#latest.values()].filter(({ failure }) => failure === undefined)
  }

  get refused(): UnsentAnswer | undefined {
    return [...this.#latest.values()].findLast(({ failure }) => failure !== undefined)
  }

  unsentTo(alarm: AlarmMessage): UnsentAnswer | undefined {
    const latest = this.#latest.get(alarmId(alarm))
    return latest?.failure ? undefined : latest
  }

  /** @param displayed the alarm as it is on the screen, which may be older than the store's */
  send({ channel, from, id, seq, revision: shown }: AlarmView, answer: Answer): void {
    const fields = { ...(shown !== undefined && { shown }), ...(answer !== 'acknowledge' && { answer }) }
    this.#outbox.change({ channel, from, id, ...(seq ? { seq } : {}) }, { t: 'acknowledge', ...fields })
  }

  dismiss({ id }: UnsentAnswer): void {
    this.#outbox.remove(id)
  }

  #follow(): void {
    const all = this.#outbox.state.operations.flatMap(answerOf)
    const before = this.#latest
    const latest = new Map(all.map((each) => [alarmId(each.alarm), each]))
    const outdated = all.find(
      (each) =>
        each.id < (this.#given.get(alarmId(each.alarm)) ?? '') ||
        (each.failure !== undefined && latest.get(alarmId(each.alarm)) !== each),
    )
    // Its removal calls this again.
    if (outdated) {
      this.#outbox.remove(outdated.id)
      return
    }
    this.#latest = latest
    for (const [key, answer] of latest) {
      const known = before.get(key)
      if (answer.failure && !(known?.id === answer.id && known.failure)) this.#listener.refused(answer)
      else if (known?.id !== answer.id) this.#listener.queued(answer)
    }
    for (const [key, answer] of before) {
      if (latest.has(key)) continue
      if (this.#given.size >= givenMax) this.#given.clear()
      this.#given.set(key, answer.id)
      this.#listener[answer.failure ? 'refused' : 'sent'](answer)
    }
  }
}
