import { expect, test } from 'vitest'
import { announcedHost } from './announced.ts'

test.each([
  ['127.0.0.1', 0, '127.0.0.1'],
  ['127.0.0.1', 443, '::'],
  ['10.0.0.1', 443, '10.0.0.1'],
])('with host %s and publicPort %i, discovery uses %s', (host, publicPort, used) => {
  expect(announcedHost({ host, publicPort })).toBe(used)
})
