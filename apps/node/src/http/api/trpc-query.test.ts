import type { IncomingMessage } from 'node:http'
import { expect, test } from 'vitest'
import { plainQueryOf } from './trpc-query.ts'

const queryOf = (search: string, rest: object = {}) =>
  plainQueryOf({ method: 'GET', url: `/trpc/auth.me${search}`, headers: {}, ...rest } as IncomingMessage)

test('a plain GET yields its input', () => {
  expect(queryOf('')).toEqual({ input: undefined })
  expect(queryOf('?input=%7B%22text%22:%22a+%26%C3%BC%22%7D')).toEqual({ input: { text: 'a &ü' } })
})

test.each([
  ['?batch=1&input=1', {}],
  ['?input=1&batch=1', {}],
  ['?input=%7B', {}],
  ['', { method: 'HEAD' }],
  ['', { method: 'POST' }],
  ['', { headers: { accept: 'application/jsonl' } }],
  ['', { headers: { 'content-type': 'multipart/form-data' } }],
])('the adapter handles %j with %j', (search, rest) => {
  expect(queryOf(search, rest)).toBeNull()
})
