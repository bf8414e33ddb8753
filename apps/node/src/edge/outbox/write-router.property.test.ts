/** Writes at an edge node reach the core in order, whatever the link, the quotas and the disk do in between. */

import { setImmediate as nextTurn } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import Database from 'better-sqlite3'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../test/effort.ts'
import { systemClock } from '../../platform/clock.ts'
import { createLogger } from '../../platform/logger.ts'
import type { OperationCommand } from '../../state/commands.ts'
import { decodeOperation, isUrgent, type Operation, parseOperation } from '../../state/operations/codec.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import type { Answer } from '../link/protocol.ts'
import { SendQueue } from '../link/send-queue.ts'
import { Outbox } from './outbox.ts'
import { type Answered, QueuedWrites, type QueuedWritesOptions } from './queued-writes.ts'
import { WriteRouter } from './write-router.ts'

const people = [1, 2, 3]
const logger = createLogger({ level: 'silent' })

/** An edge node and its home. Nothing reaches the disk, home or the edge node again before a step says so. */
class Site {
  readonly outbox = new Outbox(new Database(':memory:'))
  /** In their order. */
  readonly written: Operation[] = []
  /** Ids, as home has stored them. */
  readonly stored: string[] = []
  /** Ids of which the sender was told that they are kept or stored, as often as they were. */
  readonly told: string[] = []
  isLive = true
  isBounded = true
  isUsedUp = false
  /** The core's refusals, by client ID. */
  readonly refusals = new Map<string, HoldfastError['code']>()
  /** Ids in the order in which the site showed them as queued. */
  readonly shown: string[] = []
  /** Entries that each quota still takes. */
  readonly #left = new Map<number, number>()
  readonly #silence = new Set<() => void>()
  readonly #disk: (() => void)[] = []
  readonly #sendQueue = new SendQueue(() => {})
  readonly #questions = new Map<number, Answered>()
  #answers: Answer[] = []
  #asked = 0
  #waiting!: QueuedWrites
  #new!: WriteRouter

  constructor() {
    this.#start()
  }

  #start(): void {
    const left = (personNo: number) => this.#left.get(personNo) ?? 2
    const refusal = (personNo: number) =>
      this.isBounded && left(personNo) <= 0 ? new HoldfastError('rate-limited', '') : null
    const say = (entry: Operation, answered: Answered) => {
      if (!isUrgent(entry)) this.#left.set(entry.personNo, left(entry.personNo) - 1)
      this.#questions.set(++this.#asked, answered)
      this.#sendQueue.say([this.#asked, entry, null])
    }
    const ask = (name: string, question: never) =>
      new Promise((resolve) => this.#disk.push(() => resolve(this.#onDisk(name, question))))
    const isTextUsedUp = () => this.isBounded && this.isUsedUp
    const both = { quota: { refusal }, clock: systemClock, isLive: () => this.isLive, isTextUsedUp }
    this.#waiting = new QueuedWrites({
      ...{ ...both, logger, onFailure: () => {}, voicesOf: () => [] },
      tell: (effects) =>
        this.shown.push(...effects.flatMap((each) => (each.e === 'pending' ? each.clientId : []))),
      store: { ask } as unknown as QueuedWritesOptions['store'],
      say: (entry, _, answered) => say(entry, answered),
    })
    this.#new = new WriteRouter({
      ...{ ...both, say, waiting: this.#waiting, closed: () => null },
      whenSilent: (onSilence) => {
        this.#silence.add(onSilence)
        return () => this.#silence.delete(onSilence)
      },
    })
    this.#waiting.found(this.outbox.counts())
  }

  /** Only the outbox survives. Skipped while a sender has no answer, because that sender would send again. */
  restart(): void {
    if (this.told.length < this.written.length) return
    this.#questions.clear()
    this.#disk.length = 0
    this.cut()
    this.#start()
  }

  get waits(): number {
    return this.#waiting.total
  }

  write(personNo: number, channelNo: number, kind: 'short' | 'long' | 'urgent' | 'edit' | 'delete'): void {
    const head = [channelNo, personNo, `m${this.written.length}`] as const
    const body = kind === 'long' ? 'a'.repeat(9000) : 'a'
    const changes = { edit: [1, ...head, 1, body], delete: [2, ...head, 1] } as Record<
      string,
      OperationCommand
    >
    this.perform(decodeOperation(changes[kind] ?? [0, ...head, body, kind === 'urgent' ? 2 : 0, null]))
  }

  perform(entry: Operation): void {
    this.written.push(entry)
    const settle = (error: unknown) => error === null && this.told.push(entry.clientId)
    this.#new.write({ entry, at: 0, sessionId: undefined, settle })
  }

  disk(): void {
    this.#disk.shift()?.()
  }

  /** Home gets one entry. */
  hear(): void {
    const frame = this.#sendQueue.next('urgent', 1) ?? this.#sendQueue.next('text', 1)
    if (frame === null) return
    const [[n, { 3: id }]] = JSON.parse(frame).said as [[number, OperationCommand]]
    const refusal = this.refusals.get(id)
    if (refusal !== undefined) return void this.#answers.push([n, refusal, '', null])
    if (!this.stored.includes(id)) this.stored.push(id)
    this.#answers.push([n, this.stored.indexOf(id) + 1, 0])
  }

  /** Not always the oldest: an answer waits for the entries of its channel. */
  answer(which: number): void {
    for (const answer of this.#answers.splice(which % Math.max(1, this.#answers.length), 1)) {
      const answered = this.#questions.get(answer[0])
      this.#questions.delete(answer[0])
      answered?.(answer)
    }
  }

  fallSilent(): void {
    for (const onSilence of [...this.#silence]) onSilence()
  }

  cut(): void {
    this.isLive = false
    this.#sendQueue.clear()
    this.#answers = []
    this.#waiting.cut()
    const unanswered = [...this.#questions.values()]
    this.#questions.clear()
    for (const answered of unanswered) answered(null)
  }

  /** As when the line is back, and once a minute. */
  look(): void {
    // A new line asks the same thread what the edge node has.
    if (!this.isLive && this.#disk.length > 0) return
    this.isLive = true
    void this.#waiting.replay()
  }

  grow(personNo: number, entries: number): void {
    this.#left.set(personNo, entries)
  }

  /** Time passes, and nobody writes. @param refilled the people whose quotas refill */
  async goOn(refilled = people, turns = 4000): Promise<void> {
    this.isUsedUp = false
    const isDone = () => this.waits === 0 && this.told.length >= this.written.length
    for (let turn = 1; turn < turns && !isDone(); turn++) {
      await nextTurn()
      for (const personNo of refilled) this.grow(personNo, 1)
      if (turn % 20 === 0) this.look()
      this.disk()
      this.hear()
      this.answer(0)
    }
  }

  #onDisk(name: string, question: never): unknown {
    const { outbox } = this
    if (name === 'answered') return outbox.answered(question)
    // The deletions of this test have stored targets without escalations.
    if (name === 'withdraw') return []
    if (name === 'keep') {
      const { entries } = question as EdgeThreadCalls['keep']['question']
      const whole = entries.map((entry) => ({ ...entry, writer: null }))
      return outbox.keep(whole, [], () => null)
    }
    const { limit, skipped } = question as EdgeThreadCalls['nextBatch']['question']
    return outbox.nextBatch(limit, skipped, (command) => {
      const { queued } = parseOperation(command)
      return queued && outbox.newest(1000).find(({ clientId }) => clientId === queued.id)?.n
    })
  }
}

const person = fc.constantFrom(...people)
const kind = fc.constantFrom('short', 'long', 'urgent', 'edit', 'delete')
const often = <T>(weight: number, arbitrary: fc.Arbitrary<T>) => ({ weight, arbitrary })
const step = fc.oneof(
  often(8, fc.tuple(fc.constant('write'), person, fc.constantFrom(1, 2), kind)),
  often(16, fc.tuple(fc.constantFrom('disk', 'disk', 'hear'))),
  often(4, fc.tuple(fc.constant('answer'), fc.nat(3))),
  often(3, fc.tuple(fc.constant('grow'), person, fc.nat(3))),
  often(4, fc.tuple(fc.constantFrom('look', 'look', 'look', 'cut', 'fallSilent', 'restart'))),
  often(1, fc.tuple(fc.constantFrom('isBounded', 'isUsedUp'), fc.boolean())),
)

test('regression: an urgent entry that is kept while others go home takes the earlier ones of its channel along', async () => {
  const site = new Site()
  site.cut()
  site.isBounded = false
  site.write(1, 1, 'short')
  site.write(2, 2, 'urgent')
  await nextTurn()
  site.disk()
  await nextTurn()
  site.look()
  site.disk()
  await nextTurn()
  site.hear()
  site.answer(0)
  await nextTurn()
  site.write(1, 1, 'urgent')
  await site.goOn()
  expect(site.stored).toEqual(['m1', 'm0', 'm2'])
})

test('a gateway refuses a message of a user over quota, and forwards an urgent one', () => {
  const [forwarded, refused]: [string[], string[]] = [[], []]
  const router = new WriteRouter({
    ...{ waiting: null, clock: systemClock, isLive: () => true, closed: () => null },
    ...{ isTextUsedUp: () => false, whenSilent: () => () => {} },
    quota: { refusal: () => new HoldfastError('rate-limited', '') },
    say: ({ clientId }) => forwarded.push(clientId),
  })
  for (const [id, priority] of [
    ['normal', 0],
    ['urgent', 2],
  ] as const) {
    const entry = decodeOperation([0, 1, 1, id, id, priority, null])
    router.write({ entry, at: 0, sessionId: undefined, settle: () => refused.push(id) })
  }
  expect([forwarded, refused]).toEqual([['urgent'], ['normal']])
})

test('an author over quota delays only their own entries, and those that refer to them', async () => {
  const site = new Site()
  site.cut()
  // Person 1 has quota for 2 of them.
  for (let i = 0; i < 4; i++) site.write(1, 1, 'short')
  for (const channelNo of [1, 2]) site.write(2, channelNo, 'short')
  await site.goOn([2], 100)
  expect(site.stored).toEqual(['m0', 'm1', 'm4', 'm5'])
  site.perform({
    ...decodeOperation([0, 1, 3, 'pin', '', 0, null]),
    name: 'pin',
    queued: { from: 'p', id: 'm3' },
  })
  site.write(3, 1, 'urgent')
  site.write(2, 1, 'short')
  await site.goOn([2, 3], 100)
  expect(site.stored.slice(4)).toEqual(['m7', 'm8'])
  await site.goOn()
  expect(site.stored.slice(6)).toEqual(['m2', 'm3', 'pin'])
})

test('an acknowledgement waits for an alarm whose sender must sign in again', async () => {
  const site = new Site()
  site.cut()
  site.write(1, 1, 'urgent')
  site.perform({
    ...decodeOperation([0, 1, 2, 'ack', '', 0, null]),
    name: 'acknowledge',
    queued: { from: 'p', id: 'm0' },
  })
  site.refusals.set('m0', 'unauthenticated').set('ack', 'not-found')
  await site.goOn(people, 100)
  site.refusals.clear()
  site.cut()
  await site.goOn()
  expect(site.stored).toEqual(['m0', 'ack'])
})

test.each<[string, Partial<Operation>]>([
  ['an alarm of normal priority', { data: { ack: { withinMs: 1000, from: 'any' } } }],
  ['an all-clear', { data: { alarmKey: 'pump', allClear: true } }],
  ['a cancellation', { name: 'cancelAlarm', target: 1 }],
  ['the acknowledgement of a queued alarm', { name: 'acknowledge', queued: { from: 'p', id: 'm2' } }],
])('%s does not wait for a quota, and keeps the order of its channel', async (_, fields) => {
  const site = new Site()
  site.cut()
  // Person 1 has quota for 2 of them.
  for (let i = 0; i < 3; i++) site.write(1, 1, 'short')
  site.perform({ ...decodeOperation([0, 1, 1, 'answer', '', 0, null]), ...fields })
  await site.goOn([], 100)
  expect(site.stored).toEqual(['m0', 'm1', 'm2', 'answer'])
})

test.each([
  ['a channel keeps its order without a quota', false],
  ['each author keeps their order in a channel with a quota', true],
])('nothing is lost or stuck, and %s', async (_, hasQuota) => {
  const orderOf = ({ channelNo, personNo }: Operation) => `${channelNo} ${hasQuota && personNo}`
  const steps = fc.array(fc.tuple(step, fc.boolean()), { maxLength: 150, size: 'max' })
  await fc.assert(
    fc.property(steps, async (all) => {
      const site = new Site()
      site.isBounded = hasQuota
      for (const [[name, ...args], endsTurn] of all) {
        if (name === 'isBounded' || name === 'isUsedUp') site[name] = hasQuota && args[0] === true
        else Reflect.apply(site[name], site, args)
        if (endsTurn) await nextTurn()
        const safe = [...site.stored, ...site.outbox.newest(1000).map(({ clientId }) => clientId)]
        if (!site.told.every((id) => safe.includes(id))) throw new Error('an entry is nowhere')
      }
      await site.goOn()
      const ids = site.written.map(({ clientId: id }) => id)
      expect([site.waits, site.outbox.counts(), site.told.toSorted()]).toEqual([0, [], ids.toSorted()])
      for (const [, own] of Map.groupBy(site.written, orderOf)) {
        const inOrder = own.map(({ clientId: id }) => id)
        expect(site.stored.filter((id) => inOrder.includes(id))).toEqual(inOrder)
        expect(site.shown.filter((id) => inOrder.includes(id))).toEqual(
          inOrder.filter((id) => site.shown.includes(id)),
        )
      }
    }),
    { numRuns: cases(100, 30) },
  )
})
