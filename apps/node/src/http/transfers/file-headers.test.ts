import { expect, test } from 'vitest'
import { contentDisposition, isNotModified } from './file-headers.ts'

test('a download has an ASCII name beside its exact name', () => {
  expect(contentDisposition('attachment', 'Prüfung 5% 水.pdf')).toBe(
    `attachment; filename="Prufung 5_ _.pdf"; filename*=UTF-8''Pr%C3%BCfung%205%25%20%E6%B0%B4.pdf`,
  )
})

test('If-None-Match is a list, and compares weakly', () => {
  for (const header of ['"a"', 'W/"a"', '"b", W/"a"', '*']) expect(isNotModified(header, '"a"')).toBe(true)
  for (const header of [undefined, '', '"b"', 'a']) expect(isNotModified(header, '"a"')).toBe(false)
})
