import { forwardBody } from '@holdfast/api/contract/forwarding'
import { expect, test } from 'vitest'
import { entryLine } from './conversation.ts'

test('a Windows line end is shown as a line break', () => {
  const line = (body: string) =>
    entryLine({ channel: 'c', seq: 1, id: 'm', from: 'p', at: 0, kind: 'text', body }, 'anna')
  expect(line('one\r\ntwo')).toBe(line('one\ntwo'))
})

test('only a forward has a heading left of the text', () => {
  const forwarded = { from: 'q', author: 'Ana', at: 0, text: 'hot' }
  const entry = { channel: 'c', seq: 1, id: 'm', from: 'p', at: 0, kind: 'text' } as const
  const body = forwardBody({ ...forwarded, comment: 'FYI' })
  const real = entryLine({ ...entry, body, data: { forwarded } }, 'ben')
  expect(real).toMatch(/ben {2}FYI\n {2}fwd {2}Forwarded from Ana, .*:\n {9}hot$/)
  for (const typed of [body, real])
    expect(entryLine({ ...entry, body: typed }, 'ben')).not.toMatch(/\n(?! {9})/)
})
