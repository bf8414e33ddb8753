import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { begin, discard, fail, type PendingSend, type Sends, settle } from './sends.ts'
import { Unsent } from './unsent.ts'

const channel = 'ch_00000000000000000001'
const send: PendingSend = { id: 'x', body: 'hi', priority: 'normal', reply: null, at: 1, failure: null }
const stored = (from: string): Entry => ({ channel, seq: 3, id: 'x', from, at: 1, kind: 'text', body: 'hi' })
const waiting: Sends = begin(new Map(), channel, send)

test('a message is kept until its entry arrives, and a failed one until it is discarded', () => {
  expect(settle(waiting, channel, { entries: [stored('somebody else')], me: 'me' })).toBe(waiting)
  expect(settle(waiting, channel, { entries: [stored('me')], me: 'me' }).size).toBe(0)
  const failed = fail(waiting, channel, { id: 'x', failure: 'not a member' })
  expect(failed.get(channel)?.[0]?.failure).toBe('not a member')
  expect(begin(failed, channel, send).get(channel)).toEqual([send])
  expect(discard(failed, channel, 'x').size).toBe(0)
})

function memory() {
  const items = new Map<string, string | null>()
  return {
    read: (key: string) => items.get(key) ?? null,
    write: (key: string, value: string | null) => Boolean(items.set(key, value)),
  }
}

test('drafts and messages on their way outlive the page, and are nobody else’s', () => {
  const storage = memory()
  const before = new Unsent('ana', storage)
  const draft = {
    text: 'half a sentence',
    urgency: { priority: 'urgent', ack: { from: 'any', withinMs: 60_000 } },
    reply: 7,
  } as const
  before.setDraft(channel, draft)
  before.setSends(waiting)
  const after = new Unsent('ana', storage)
  expect(after.draft(channel)).toEqual(draft)
  expect(after.sends).toEqual(waiting)
  expect(new Unsent('ben', storage).draft(channel)).toEqual({ text: '' })
  expect(storage.read('holdfast-unsent')).toBeNull()
  expect(new Unsent('ana', storage).sends.size).toBe(0)
})
