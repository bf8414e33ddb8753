import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { forwardBody, ownText, parseForward } from './forwarding.ts'

const at = Date.UTC(2026, 2, 1, 14, 5)
const quote = '> Forwarded from Ana Keller, 2026-03-01 14:05 UTC:'

test('a forwarded message is readable as plain text', () => {
  expect(forwardBody({ comment: 'FYI', author: 'Ana Keller', at: at + 59_000, text: 'hot\r\n\r\n@bo' })).toBe(
    `FYI\n\n${quote}\n> hot\n>\n> @bo`,
  )
})

test('no comment or quoted text can change the attribution, or move into the other part', async () => {
  const text = fc
    .array(fc.constantFrom('\n', '> ', '>', ' ', '@bo', '```', quote, 'x'))
    .map((parts) => parts.join(''))
  await fc.assert(
    fc.property(text, text, fc.constantFrom('Bo', 'Osei, Ben', quote), (comment, quoted, author) => {
      const forward = { comment: comment.trim(), author, at, text: quoted === '' ? '' : `${quoted}.` }
      expect(parseForward(forwardBody(forward))).toEqual(forward)
      expect(ownText(forwardBody(forward))).toBe(forward.comment)
    }),
  )
})

test.each(['> quoted', `${quote}\nmy own line`, quote.replace('03-01', '13-45'), `> x\n${quote}`])(
  '%j is an ordinary message',
  (body) => expect(parseForward(body)).toBeNull(),
)
