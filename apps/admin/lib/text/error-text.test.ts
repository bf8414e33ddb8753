import { msg } from '@holdfast/api/contract/node-text'
import { TRPCClientError } from '@trpc/client'
import { afterAll, expect, test, vi } from 'vitest'

// Test files share their modules, and i18n.ts reads the language when it loads.
vi.resetModules()
afterAll(() => void vi.resetModules())
vi.stubGlobal('holdfastCatalogue', { language: 'de', messages: {}, texts: {} })
const { failureOf } = await import('../errors.ts')
const { toHoldfastError } = await import('@holdfast/api/client/api')

const message = 'Stellv. Schichtleiter is not suspended.'
const response = (fields: object) =>
  TRPCClientError.from({ error: { code: -32_009, message, data: { holdfast: 'conflict', ...fields } } })

test('an error is rendered from its ID, whatever its values contain', () => {
  vi.stubGlobal('holdfastParts', { node: { '{0} is not suspended.': [['0'], ' ist nicht gesperrt.'] } })
  const error = response({ text: msg`${'Stellv. Schichtleiter'} is not suspended.` })
  for (const each of [error, toHoldfastError(error, '')])
    expect(failureOf(each).text).toBe('Stellv. Schichtleiter ist nicht gesperrt.')
})

test('an error without an ID keeps its English, after a general text', () => {
  expect(failureOf(response({})).text).toBe(
    `The request conflicts with the current state. \u2068(${message})\u2069`,
  )
})
