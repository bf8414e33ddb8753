import { expect, test } from 'vitest'
import { entryLine } from './conversation.ts'

test('a Windows line end is shown as a line break', () => {
  const line = (body: string) =>
    entryLine({ channel: 'c', seq: 1, id: 'm', from: 'p', at: 0, kind: 'text', body }, 'anna')
  expect(line('one\r\ntwo')).toBe(line('one\ntwo'))
})
