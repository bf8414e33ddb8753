import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { mergeLast, withLast } from './last-message.ts'

const last = { seq: 4, from: 'ana', at: 1, text: 'Gate open' }
const bare = { id: 'c', head: 4, floor: 1 } as ChannelState
const channel = { ...bare, last }
const entry = (seq: number, kind: Entry['kind'], body: string, target?: number) =>
  ({ channel: 'c', seq, id: 'm', from: 'ben', at: 2, kind, body, target }) as Entry

test('the last message follows new messages, and its own edit and deletion', () => {
  const textAfter = (...entries: Entry[]) => withLast(channel, entries).last?.text
  expect(textAfter(entry(5, 'text', `a\n\nb${'c'.repeat(500)}`))).toBe(`a b${'c'.repeat(95)}…`)
  expect(textAfter(entry(5, 'text', `${'a'.repeat(97)} 125`))).toBe(`${'a'.repeat(97)} …`)
  expect(textAfter(entry(5, 'edit', 'Gate shut', 4))).toBe('Gate shut')
  expect(textAfter(entry(5, 'delete', '', 4))).toBe('')
  expect(textAfter(entry(3, 'text', 'older'), entry(5, 'delete', '', 3), entry(6, 'reaction', '👍', 4))).toBe(
    'Gate open',
  )
})

test('a channel update keeps the last message until retention removes it', () => {
  expect(mergeLast(channel, bare).last).toEqual(last)
  expect(mergeLast(channel, { ...bare, floor: 5 }).last).toBeUndefined()
  expect(mergeLast(channel, { ...bare, head: 5, last: { ...last, text: '' } }).last?.text).toBe('')
})

test('regression: the preview of a live Markdown message or edit has no markers', () => {
  const shown = (change: Entry) => {
    const { text, format } = withLast(channel, [{ ...change, data: { format: 'markdown' } }]).last!
    return messagePlainText({ body: text, data: format && { format } })
  }
  expect(shown(entry(5, 'text', 'See\n\n> one\n> two'))).toBe('See\n> one\n> two')
  expect(shown(entry(5, 'edit', `**${'a'.repeat(200)}**`, 4))).toBe('a'.repeat(200))
})

test('regression: a live notice can be translated, until it is edited or deleted', () => {
  const nodeText = { id: 'The disk is full.' }
  const noticed = withLast(channel, [{ ...entry(5, 'text', nodeText.id), data: { nodeText } }])
  expect(noticed.last?.nodeText).toEqual(nodeText)
  for (const change of [entry(6, 'delete', '', 5), entry(6, 'edit', 'Hello', 5)])
    expect(withLast(noticed, [change]).last).not.toHaveProperty('nodeText')
})
