import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { receive } from '../channels/conversation.ts'
import { chooseConversations, storedCharactersMax, trim } from './recent-conversations.ts'

const text = (seq: number, body = `text ${seq}`): Entry => ({
  channel: 'c',
  seq,
  id: `m${seq}`,
  from: 'ana',
  at: seq,
  kind: 'text',
  body,
})
const of = (entries: Entry[]) => ({ entries, floor: 1, head: entries.length })
const range = (length: number) => Array.from({ length }, (_, index) => index + 1)
const sequences = ({ entries }: { entries: readonly Entry[] }) => entries.map(({ seq }) => seq)

test('a stored conversation keeps the newest entries within the limits and above the retention floor', () => {
  const long = of(range(100).map((seq) => text(seq)))
  expect(sequences(trim(long, 1))).toEqual(range(100).slice(40))
  expect(sequences(trim(long, 99))).toEqual([99, 100])
  const large = of(range(10).map((seq) => text(seq, 'x'.repeat(storedCharactersMax / 4))))
  expect(sequences(trim(large, 1))).toEqual([7, 8, 9, 10])
})

test('no version of a deleted message stays stored', () => {
  const edited = trim(receive(of([text(1, 'first')]), { ...text(2, 'second'), kind: 'edit', target: 1 }), 1)
  expect(edited.entries[0]?.body).toBe('second')
  const deleted = trim(receive(edited, { ...text(3, ''), kind: 'delete', target: 1 }), 1)
  expect(JSON.stringify(deleted)).not.toMatch(/first|second/)
})

test('the conversations opened last and those with the newest messages are stored', () => {
  const channels = new Map(
    range(50).map((n) => [
      `c${n}`,
      { id: `c${n}`, head: 1, archived: n === 50, last: { at: n } } as ChannelState,
    ]),
  )
  const ids = (numbers: number[]) => numbers.map((n) => `c${n}`)
  expect(chooseConversations(channels, ['left', ...ids(range(15))])).toEqual(
    ids([...range(10), ...range(10).map((n) => 50 - n)]),
  )
})
