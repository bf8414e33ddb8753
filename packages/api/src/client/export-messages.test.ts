import { expect, test } from 'vitest'
import type { Api } from './api.ts'
import { exportMessages } from './export-messages.ts'

test.each([
  { stored: [1, 2, 3, 4, 5], floor: 1, missing: [] },
  { stored: [3, 4, 5], floor: 3, missing: [] },
  { stored: [1, 4, 5], floor: 1, missing: [{ from: 2, to: 3 }] },
  {
    stored: [2, 3, 4],
    floor: 1,
    missing: [
      { from: 1, to: 1 },
      { from: 5, to: 5 },
    ],
  },
])(
  'an export of $stored from floor $floor has them all and reports the rest',
  async ({ stored, floor, missing }) => {
    const page = async ({ after }: { after: number }) => ({
      floor,
      head: 5,
      entries: stored
        .filter((seq) => seq > after)
        .slice(0, 2)
        .map((seq) => ({ seq, at: 0, kind: 'text', body: '' })),
    })
    const messages = {
      export: { mutate: async () => ({ channel: 'c', first: 1, last: 5 }) },
      marks: { query: async () => [] },
      page: { query: page },
    }
    const told: unknown[] = []
    const parts = exportMessages({ messages } as unknown as Api, { channel: 'c', format: 'jsonl' }, (range) =>
      told.push(range),
    )
    let exported = 0
    for await (const part of parts) exported += part.messages
    expect([exported, told]).toEqual([stored.length, missing])
  },
)

test('only a forward has its author in an export', async () => {
  const typed = { seq: 1, at: 0, from: 'ben', kind: 'text', body: '> Forwarded from Ana' }
  const entries = [typed, { ...typed, seq: 2, data: { forwarded: { author: 'Ana' } } }]
  const messages = {
    export: { mutate: async () => ({ channel: 'c', first: 1, last: 2 }) },
    marks: { query: async () => [] },
    page: { query: async () => ({ floor: 1, head: 2, entries }) },
  }
  const parts = exportMessages({ messages } as unknown as Api, { channel: 'c', format: 'csv' })
  const lines = (await Array.fromAsync(parts, ({ text }) => text)).join('').trimEnd().split('\r\n')
  expect(lines.map((line) => line.split(',').at(-1))).toEqual(['forwardedFrom', '', 'Ana'])
})
