import { expect, test } from 'vitest'
import { uploadText } from './upload-text.ts'

const mebibyte = 1024 ** 2
const upload = { size: 12 * mebibyte, sent: 0, rate: null, id: null }

test.each([
  [upload, '12 MB'],
  [{ ...upload, sent: 3 * mebibyte }, '3 MB of 12 MB'],
  [{ ...upload, sent: 3 * mebibyte, rate: 1.5 * mebibyte }, '3 MB of 12 MB · 1.5 MB/s · 6 s left'],
  [{ ...upload, sent: 12 * mebibyte, rate: mebibyte }, '12 MB of 12 MB · 1 MB/s · 1 s left'],
  [{ ...upload, sent: 12 * mebibyte, id: 'f_1' }, '12 MB'],
])('%o reads %s', (state, text) => {
  expect(uploadText(state)).toBe(text)
})
