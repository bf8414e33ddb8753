import { expect, test } from 'vitest'
import { createApi } from './api.ts'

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
