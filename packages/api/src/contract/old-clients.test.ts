import { expect, test } from 'vitest'
import { createApi } from '../client/api.ts'
import { type ErrorCode, errorStatus } from './errors.ts'
import { codeForFirstRelease, isFirstReleaseAgent } from './old-clients.ts'

test('only codes that version 0.1 lacks are substituted', () => {
  const pairs = (Object.keys(errorStatus) as ErrorCode[]).map((code) => [code, codeForFirstRelease(code)])
  expect(Object.fromEntries(pairs.filter(([code, substitute]) => code !== substitute))).toEqual({
    'code-needed': 'forbidden',
    'passkey-needed': 'forbidden',
    'factor-required': 'forbidden',
    'proof-needed': 'forbidden',
    'wrong-key': 'wrong-code',
  })
})

test('a User-Agent counts as version 0.1 only when it says so', () => {
  const old = ['holdfast-cli/0.1.0', 'holdfast-sdk/0.1', 'pump/3 holdfast-sdk/0.1.0']
  const others = ['', 'holdfast-cli/0.2.0', 'holdfast-cli/0.10.0', 'curl/0.1.0']
  expect([...old, ...others].filter(isFirstReleaseAgent)).toEqual(old)
})

test.each([
  [403, 'forbidden'],
  [503, 'internal'],
])(
  'this SDK reports a code of a later version with status %i as %s, with its message',
  async (httpStatus, code) => {
    const error = {
      message: 'Do this instead.',
      code: -32003,
      data: { httpStatus, holdfast: 'of-a-later-version' },
    }
    const fetch = async () => Response.json({ error }, { status: httpStatus })
    await expect(
      createApi({ urls: ['https://node.test'], fetch }).auth.logout.mutate(),
    ).rejects.toMatchObject({
      name: 'HoldfastError',
      code,
      message: 'Do this instead.',
    })
  },
)
