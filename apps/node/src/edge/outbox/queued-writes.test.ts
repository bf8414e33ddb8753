import { HoldfastError } from '@holdfast/api/contract/errors'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { systemClock } from '../../platform/clock.ts'
import { createLogger } from '../../platform/logger.ts'
import type { MessageCommand } from '../../state/commands.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import { Outbox } from './outbox.ts'
import { QueuedWrites, type QueuedWritesOptions } from './queued-writes.ts'

const written = 300

/** A site whose line is back after somebody wrote much, and may carry so many entries in this hour. */
async function site(
  allowed: number,
  {
    putOff = '',
    uploading = '',
    isCutWhileRead = false,
    isOver = () => false as boolean,
    signsInWhileRead = false,
  } = {},
) {
  let isLive = true
  let isMute = signsInWhileRead
  const outbox = new Outbox(new Database(':memory:'))
  const command = (n: number): MessageCommand => [0, 1, 1, `m_${n}`, 'text', 0, null]
  const entries = Array.from({ length: written }, (_, n) => ({
    ...{ personNo: 1, channelNo: 1, clientId: `m_${n}`, command: JSON.stringify(command(n)) },
    ...{ at: 0, isUrgent: false, writer: null },
  }))
  outbox.keep(entries, [], () => null)
  const forwarded: string[] = []
  const waiting: QueuedWrites = new QueuedWrites({
    store: {
      ask: async (name: string, question: never) => {
        if (name === 'answered') return outbox.answered(question)
        const { limit, skipped } = question as EdgeThreadCalls['nextBatch']['question']
        const batch = outbox.nextBatch(limit, skipped)
        if (isCutWhileRead) isLive = false
        if (isMute && skipped.people.length > 0) {
          isMute = false
          waiting.signedIn(1)
        }
        return batch
      },
    } as unknown as QueuedWritesOptions['store'],
    clock: systemClock,
    logger: createLogger({ level: 'silent' }),
    onFailure: () => {},
    isLive: () => isLive,
    quota: { refusal: () => (isOver() ? new HoldfastError('rate-limited', '') : null) },
    isTextUsedUp: () => forwarded.length >= allowed,
    voicesOf: () => [{ personNo: 1, tokenHash: '', proof: null, nonce: '' }],
    say: ({ clientId: id }, _waited, answered) => {
      if (isMute) return answered([0, 'unauthenticated', '', null])
      forwarded.push(id)
      // The first message creates a provisional channel at the core.
      if (uploading) outbox.renumber(1, 2)
      answered(
        id === putOff
          ? [forwarded.length, 'too-many', '', 3_600_000]
          : [forwarded.length, forwarded.length, 0],
      )
    },
    tell: () => {},
    attachments: () => ({
      views: () => [],
      split: () => null,
      needsLink: () => false,
      readiness: ({ clientId }) => (clientId === uploading ? 'blocks' : {}),
    }),
  })
  waiting.found(outbox.counts())
  await waiting.replay()
  return { forwarded, waiting }
}

test('what waited goes home in its order', async () => {
  const { forwarded, waiting } = await site(1000)
  expect(forwarded).toEqual(Array.from({ length: written }, (_, n) => `m_${n}`))
  expect(waiting.has(1)).toBe(false)
})

test('an entry that home puts off stays, holds up no other, and is said again on the next line', async () => {
  const { forwarded, waiting } = await site(1000, { putOff: 'm_5' })
  await waiting.replay()
  expect([forwarded.length, waiting.total]).toEqual([written, 1])
  waiting.cut()
  await waiting.replay()
  expect(forwarded.slice(written)).toEqual(['m_5'])
})

test('when a quota refills while the outbox is read, nothing overtakes what had to wait', async () => {
  let asked = 0
  const { forwarded } = await site(1000, { isOver: () => ++asked === 6 })
  expect(forwarded).toEqual(Array.from({ length: written }, (_, n) => `m_${n}`))
})

test('regression: when somebody signs in again while the outbox is read, their oldest entry is the first', async () => {
  const { forwarded } = await site(1000, { signsInWhileRead: true })
  expect(forwarded).toEqual(Array.from({ length: written }, (_, n) => `m_${n}`))
})

test('regression: later messages wait for an upload while their provisional channel is renumbered', async () => {
  expect((await site(1000, { uploading: 'm_1' })).forwarded).toEqual(['m_0'])
})

test('regression: nothing is said into a line that was cut while the outbox was read', async () => {
  expect((await site(1000, { isCutWhileRead: true })).forwarded).toEqual([])
})

test('regression: an outbox that is larger than an hour of the line does not leave at once', async () => {
  const { forwarded, waiting } = await site(50)
  expect(forwarded.length).toBeLessThan(written)
  expect(forwarded.length).toBeGreaterThan(0)
  expect(waiting.has(1)).toBe(true)
})

test('regression: the answer that a courier brings for a copy of this node takes no other entry away', () => {
  const [own, copy] = [1000, 2000].map((at) => {
    const outbox = new Outbox(new Database(':memory:'))
    const entry = {
      personNo: 1,
      channelNo: 1,
      clientId: `m_${at}`,
      command: '',
      at,
      isUrgent: false,
      writer: null,
    }
    outbox.keep([entry], [], () => null)
    return outbox
  })
  expect(own?.answered(copy?.after(0, 1).map(({ n }) => n) ?? [])).toEqual([])
})

test('regression: the signature of a resend does not replace that of the queued entry', () => {
  const outbox = new Outbox(new Database(':memory:'))
  const key = { personNo: 1, clientId: 'm_1' }
  outbox.keep([{ ...key, channelNo: 1, command: '', at: 0, isUrgent: false, writer: null }], [], () => null)
  for (const proof of ['first', 'second']) outbox.sign({ ...key, proof })
  expect(outbox.after(0, 1)).toMatchObject([{ proof: 'first' }])
})
