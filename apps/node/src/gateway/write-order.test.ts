import { Outbox } from '@holdfast/api/client/outbox'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ServerFrame } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { WriteRouter } from '../edge/outbox/write-router.ts'
import { systemClock } from '../platform/clock.ts'
import type { Conversations } from '../services/messaging/messages/conversations.ts'
import type { Directory } from '../state/directory.ts'
import { decodeOperation } from '../state/operations/codec.ts'
import type { Connection } from './connection.ts'
import { ConversationFrames } from './conversation-frames.ts'
import type { FrameOf } from './frames.ts'
import type { Gateway } from './gateway.ts'
import { WriteOrder } from './write-order.ts'

const busy = new HoldfastError('busy', 'Not now.')
const overQuota = new HoldfastError('rate-limited', 'Not in this hour.')

/** The outbox of the SDK and the frames of a node, with a wire between them on which each frame moves when it is told to. */
function clientAndNode({ isGateway }: { isGateway: boolean }) {
  const outbox = new Outbox()
  const [up, down, stored]: [FrameOf<'send'>[], ServerFrame[], number[]] = [[], [], []]
  const cancelled = new Set<number>()
  let [isBusy, count] = [false, 0]
  // A gateway that is busy has room for urgent messages.
  const toCore = new WriteRouter({
    ...{
      waiting: null,
      clock: systemClock,
      isLive: () => true,
      closed: () => null,
      whenSilent: () => () => {},
    },
    isTextUsedUp: () => false,
    quota: { refusal: () => (isBusy ? overQuota : null) },
    say: ({ clientId }, answered) => answered([0, stored.push(Number(clientId)), 0]),
  })
  const send: Conversations['send'] = (_by, { id, priority }, settled) => {
    if (isGateway)
      return toCore.write({
        ...{
          entry: decodeOperation([0, 1, 1, id, 'x', priority === 'urgent' ? 2 : 0, null]),
          at: 0,
          sessionId: undefined,
        },
        settle: (error, seq) => settled(error, { seq: Number(seq) }, 0),
      })
    if (isBusy) throw busy
    settled(null, { seq: stored.push(Number(id)) }, 0)
  }
  const fail: Gateway['fail'] = (_to, { code, message }, id = '') =>
    void down.push({ t: 'error', code, message, id })
  const { frames } = new ConversationFrames({
    gateway: {
      replies: { fail, push: (to: Connection, text: string) => to.push(text) },
      remoteCore: null,
    } as unknown as Gateway,
    directory: {} as Directory,
    conversations: { perform: send } as unknown as Conversations,
    typing: { tell: () => {} },
    lost: null,
    spool: { keep: () => null, watch: () => null, retriedId: () => undefined },
  })
  const push = (text: string) => down.push(JSON.parse(text))
  const connection = { inflight: 0, order: new WriteOrder(), push } as unknown as Connection
  const steps = {
    add: (priority: 'normal' | 'urgent' = 'normal') =>
      void outbox.add({ t: 'send', channel: 'c_1', id: `${count++}`, body: 'x', priority }).catch(() => {}),
    urgent: () => steps.add('urgent'),
    cancel: () => {
      const [oldest] = outbox.unacknowledged()
      if (oldest === undefined) return
      cancelled.add(Number(oldest.id))
      outbox.cancel(oldest.id, busy)
    },
    write: () => {
      for (let frame = outbox.next(); frame?.t === 'send'; frame = outbox.next()) up.push(frame)
    },
    arrive: (finds: 'busy' | 'room' = 'room') => {
      isBusy = finds === 'busy'
      for (const frame of up.splice(0, 1)) frames.send?.(connection, frame)
    },
    refuse: () => steps.arrive('busy'),
    answer: () => {
      const frame = down.shift()
      if (frame?.t === 'ack') outbox.acknowledge(frame)
      if (frame?.t === 'error') outbox.refuse(String(frame.id), frame)
    },
  }
  const wanted = () => Array.from({ length: count }, (_, i) => i).filter((i) => !cancelled.has(i))
  return { steps, wanted, stored: () => stored.filter((i) => !cancelled.has(i)) }
}

test('regression: messages are stored in the order of the calls, whichever are refused for now or cancelled', async () => {
  const step = fc.constantFrom('add', 'urgent', 'write', 'arrive', 'refuse', 'answer', 'answer', 'cancel')
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: 'max' }), fc.boolean(), (names, isGateway) => {
      const { steps, wanted, stored } = clientAndNode({ isGateway })
      for (const name of names) steps[name]()
      for (let i = 0; i < 4 * names.length; i++)
        for (const name of ['write', 'arrive', 'answer'] as const) steps[name]()
      expect(stored()).toEqual(wanted())
    }),
    { numRuns: 1000 },
  )
})

test('a refusal for good holds up nothing, and a client that never sends again is remembered within bounds', () => {
  const order = new WriteOrder()
  order.refused('first', new HoldfastError('not-member', 'No.'))
  order.admit('second')
  for (let i = 0; i < 2 * limits.inflightSends; i++) {
    order.refused(`${i}`, busy)
    if (i === 0) expect(() => order.admit('another')).toThrow(busy)
  }
  expect(() => order.admit('another')).not.toThrow()
})
