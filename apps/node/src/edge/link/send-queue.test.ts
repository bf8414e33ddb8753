import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { decodeOperation, isUrgent, operationText } from '../../state/operations/codec.ts'
import { Outbox } from '../outbox/outbox.ts'
import { SendQueue } from './send-queue.ts'

const message = (personNo: number, body: string, priority = 0, channelNo = 1) =>
  decodeOperation([0, channelNo, personNo, body, body, priority, null])
/** Of two people; the second writes something urgent in the middle, and something else in another channel. */
const written = [
  message(1, 'a'),
  message(2, 'b'),
  message(2, 'elsewhere', 0, 2),
  message(1, 'c'),
  message(2, 'd', 2),
  message(2, 'e'),
  message(1, 'f'),
]
const inOrder = ['a', 'b', 'c', 'd', 'elsewhere', 'e', 'f']

test('an urgent entry leaves first, with the earlier entries of its channel', () => {
  const queue = new SendQueue(() => {})
  for (const [n, entry] of written.entries()) queue.say([n, entry, null])
  const bodies: string[] = []
  for (const kind of ['urgent', 'text'] as const)
    for (let text = queue.next(kind, 1); text !== null; text = queue.next(kind, 1))
      bodies.push(...(JSON.parse(text) as { said: [number, string[]][] }).said.map(([, entry]) => entry[3]))
  expect(bodies).toEqual(inOrder)
})

test('what waits on the disk goes home in the same order', () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-outbox-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const outbox = new Outbox(openDatabase(join(folder, 'outbox.db'), { role: 'writer' }))
  const entries = written.map((entry) => ({
    ...{
      personNo: entry.personNo,
      channelNo: entry.channelNo,
      clientId: entry.clientId,
      command: operationText(entry),
      at: 1,
    },
    isUrgent: isUrgent(entry),
    writer: null,
  }))
  expect(outbox.keep(entries, [], () => null)).toEqual(written.map(() => 'new'))
  const bodies = (rows: { command: string }[]) => rows.map(({ command }) => JSON.parse(command)[3])
  const next = () => outbox.nextBatch(10, { people: [], overQuota: [], entries: [], channels: [] })
  const first = next().rows
  outbox.answered(first.map(({ n }) => n))
  expect([...bodies(first), ...bodies(next().rows)]).toEqual(inOrder)
  expect(next().isUrgent).toBe(false)
})
