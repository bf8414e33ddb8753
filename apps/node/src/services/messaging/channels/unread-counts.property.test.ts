/** The state machine, the node's views and the client's channel table are the real ones. The test passes the gateway's frames between them. */
import { ChannelTable } from '@holdfast/api/client/channel-table'
import { unreadMentions } from '@holdfast/api/client/unread'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { commandTypes, systemActor } from '../../../state/commands.ts'
import { messageKey } from '../../../state/keys.ts'
import type { Applied } from '../../../state/machine.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { operationOf, operationText } from '../../../state/operations/codec.ts'
import { type TargetRow, targetSql } from '../../../state/operations/target.ts'
import { withMessageData, withValidThreadOnly } from '../messages/message-data.ts'
import { ChannelViews } from './channel-views.ts'

const channel = idOf('c', 1)
const [anna, ben, cara] = [2, 3, 4]
const user = { id: idOf('p', ben), groups: [idOf('g', 1)] }

/** A channel of the fixture, and a connection of Ben. */
class Conversation {
  readonly views: ChannelViews
  readonly #machine: TestMachine
  readonly #live = new ChannelTable()
  /** Frames of state that an entry may overtake. */
  #delayed: (() => void)[] = []
  #count = 0

  constructor(machine: TestMachine) {
    this.#machine = machine
    this.views = new ChannelViews(machine.machine.directory, machine.db)
    this.reconnect()
  }

  get fresh(): ChannelState {
    return JSON.parse(JSON.stringify(this.views.one(channel, ben)))
  }

  get live(): ChannelState {
    for (const deliver of this.#delayed.splice(0)) deliver()
    return this.#live.byId.get(channel) as ChannelState
  }

  reconnect(): void {
    this.#delayed = []
    this.#live.reset([this.fresh])
  }

  /** @returns the sequence of its entry */
  perform(personNo: number, frame: object): number {
    const { db, machine } = this.#machine
    const operation = operationOf(
      { t: 'send', channel, id: `op${this.#count++}`, ...frame } as never,
      1,
      personNo,
    )
    const target = db.prepare<[number], TargetRow>(targetSql).get(messageKey(1, operation.target ?? 0))
    const command = operationText(withValidThreadOnly(withMessageData(machine.directory, operation, target)))
    this.#apply(JSON.parse(command))
    return machine.directory.channels.get(channel)?.head ?? 0
  }

  read(seq: number): void {
    this.#apply([commandTypes.marks, [[1, ben, seq, seq]]])
    this.#delayed.push(() => this.#live.markRead(channel, seq))
  }

  expire(floor: number): void {
    this.#apply([commandTypes.control, 'channel.expire', systemActor, { id: channel, floor }])
  }

  #apply(command: unknown): void {
    const { effects, outcomes }: Applied = this.#machine.apply([command])
    expect(JSON.stringify(outcomes)).not.toContain('refused')
    const changed = effects.flatMap((effect) => (effect.e === 'changed' ? effect.id : []))
    const state = this.fresh
    if (changed.includes(channel) || changed.includes(`${user.id} ${channel}`))
      this.#delayed.push(() => this.#live.set(state))
    for (const effect of effects)
      if (effect.e === 'entries')
        for (const entry of JSON.parse(`[${effect.text}]`) as Entry[]) this.#live.grow(entry, user)
  }
}

const countsOf = (state: ChannelState) => ({
  unread: state.unread,
  mentions: unreadMentions(state),
  threads: (state.preferences?.unreadThreads ?? []).filter(({ last }) => last >= state.floor).length,
})

const bodies = ['text', '@ben', '@cara', '@ops', '@channel'] as const
type Body = (typeof bodies)[number]

interface Message {
  seq: number
  from: number
  body: Body
  isDeleted?: boolean
  /** It answers a message of Ben. */
  answersBen?: boolean
  /** Of a thread-only reply. */
  root?: number | undefined
  /** Ben takes part in its thread, and has not seen it there. */
  isUnseenReply?: boolean
  /** The entry that brought its mention of Ben. */
  mentionAt?: number | undefined
  /** He has not seen that mention in the thread. */
  isUnseenMention?: boolean
}

const isUnseen = ({ isUnseenReply, isUnseenMention }: Message) => isUnseenReply || isUnseenMention

/** What Ben has not seen, message by message. */
class Model {
  readonly messages: Message[] = [1, 2].map((seq) => ({ seq, from: 1, body: 'text' }))
  read = 0
  floor = 1

  get current(): Message[] {
    return this.messages.filter(({ seq, isDeleted }) => seq >= this.floor && !isDeleted)
  }

  get counts(): ReturnType<typeof countsOf> {
    const others = this.current.filter(({ from }) => from !== ben)
    return {
      unread: others.filter(({ seq, root }) => seq > this.read && root === undefined).length,
      mentions: others
        .filter(
          (each) => each.mentionAt !== undefined && (each.mentionAt > this.read || each.isUnseenMention),
        )
        .map(({ seq }) => seq),
      threads: new Set(others.filter(isUnseen).map(({ root }) => root)).size,
    }
  }
}

const mentionsBen = ({ from, body, answersBen }: Message): boolean =>
  from !== ben && (answersBen === true || ['@ben', '@ops', '@channel'].includes(body))

const step = fc.record({
  action: fc.constantFrom(
    ...(['send', 'reply', 'reply', 'reply', 'edit', 'edit', 'delete', 'react'] as const),
    ...(['read', 'readThread', 'expire', 'reconnect'] as const),
  ),
  from: fc.constantFrom(anna, anna, cara, ben),
  body: fc.constantFrom(...bodies),
  pick: fc.nat(1000),
  isCompared: fc.boolean(),
})
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never

function run(
  talk: Conversation,
  model: Model,
  { action, from, body, pick }: Step,
  rowOf: (seq: number) => TargetRow | undefined,
): void {
  const among = (messages: Message[]) => messages[pick % messages.length]
  const own = among(model.current.filter((message) => message.from !== 1))
  const { head } = talk.fresh
  if (action === 'send' || action === 'reply') {
    const parent = action === 'reply' ? among(model.current) : undefined
    const seq = talk.perform(from, { body, ...(parent && { reply: parent.seq, threadOnly: true }) })
    // Who takes part in a thread is the subject of thread-replies.test.ts.
    const { thread } = JSON.parse(rowOf(seq)?.data ?? '{}')
    const message: Message = { seq, from, body, root: thread?.root, answersBen: parent?.from === ben }
    message.isUnseenReply = thread?.participants.includes(user.id)
    if (mentionsBen(message)) message.mentionAt = seq
    message.isUnseenMention = thread !== undefined && mentionsBen(message)
    model.messages.push(message)
  } else if (action === 'edit' && own) {
    const seq = talk.perform(own.from, { t: 'edit', seq: own.seq, body })
    const isSame = own.body === body
    own.body = body
    if (!mentionsBen(own)) Object.assign(own, { mentionAt: undefined, isUnseenMention: false })
    else if (!isSame && !own.answersBen)
      Object.assign(own, { mentionAt: seq, isUnseenMention: own.root !== undefined })
    if (body === '@channel')
      Object.assign(own, { root: undefined, isUnseenReply: false, isUnseenMention: false })
  } else if (action === 'delete' && own) {
    talk.perform(own.from, { t: 'delete', seq: own.seq })
    own.isDeleted = true
  } else if (action === 'react' && own) talk.perform(from, { t: 'react', seq: own.seq, emoji: '👍' })
  else if (action === 'read') {
    model.read = Math.max(model.read, head - (pick % 3))
    talk.read(model.read)
  } else if (action === 'readThread') {
    const seen = among(model.current.filter(isUnseen))
    if (seen === undefined) return
    const unseen = model.current.filter((reply) => reply.root === seen.root && isUnseen(reply))
    talk.perform(ben, { t: 'prefer', threadRead: seen.seq })
    const upTo = seen === unseen.at(-1) ? head : seen.seq
    for (const reply of unseen) {
      reply.isUnseenReply &&= reply.seq > upTo
      reply.isUnseenMention &&= (reply.mentionAt ?? 0) > upTo
    }
  } else if (action === 'expire') {
    model.floor = Math.min(head + 1, model.floor + (pick % 3))
    talk.expire(model.floor)
  } else if (action === 'reconnect') talk.reconnect()
}

test('a live client, a fresh connection and the model agree on what is unread', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 40, size: 'max' }), async (steps) => {
      using machine = new TestMachine().setUp().populate()
      const rowOf = (seq: number) =>
        machine.db.prepare<[number], TargetRow>(targetSql).get(messageKey(1, seq))
      const [talk, model] = [new Conversation(machine), new Model()]
      for (const each of steps) {
        run(talk, model, each, rowOf)
        expect(countsOf(talk.fresh)).toEqual(model.counts)
        if (each.isCompared) expect(countsOf(talk.live)).toEqual(model.counts)
      }
      expect(countsOf(talk.live)).toEqual(model.counts)
    }),
    { numRuns: 25 },
  )
})

test('regression: every unseen mention in a thread counts, also after the last one is deleted', () => {
  using machine = new TestMachine().setUp().populate()
  const talk = new Conversation(machine)
  const [a, b, c = 0] = ['A', 'B', 'C'].map((task) =>
    talk.perform(anna, { body: `@ben do ${task}`, reply: 1, threadOnly: true }),
  )
  talk.read(c)
  expect([talk.live, talk.fresh].map(unreadMentions)).toEqual([
    [a, b, c],
    [a, b, c],
  ])
  talk.perform(anna, { t: 'delete', seq: c })
  expect([talk.live, talk.fresh].map(unreadMentions)).toEqual([
    [a, b],
    [a, b],
  ])
})

test('hundreds of changes are not counted, and a long backlog is counted exactly near its end', () => {
  using machine = new TestMachine().setUp().populate()
  const talk = new Conversation(machine)
  const edited = talk.perform(anna, { body: 'text' })
  for (let n = 0; n < 250; n++) talk.perform(anna, { t: 'edit', seq: edited, body: `text ${n}` })
  expect(talk.fresh).toMatchObject({ head: 253, unread: 3 })
  const seqs = Array.from({ length: 250 }, () => talk.perform(anna, { body: 'text' }))
  talk.reconnect()
  talk.perform(anna, { t: 'delete', seq: seqs.at(-1) })
  expect(talk.live.unread).toBe(100)
  talk.read(seqs.at(-11) ?? 0)
  expect([talk.live.unread, talk.fresh.unread]).toEqual([9, 9])
})

test('the channels with unread mentions of a group are found when a user joins it', () => {
  using machine = new TestMachine().setUp().populate()
  const talk = new Conversation(machine)
  const seq = talk.perform(anna, { body: '@ops' })
  const person = machine.machine.directory.people.get(user.id)!
  expect(talk.views.withOtherMentions(person, [])).toMatchObject([{ id: channel, mentions: [seq] }])
  expect(talk.views.withOtherMentions(person, user.groups)).toEqual([])
})
