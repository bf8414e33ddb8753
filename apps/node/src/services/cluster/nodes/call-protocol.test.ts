import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { parseRefusal, refusalBody } from '../../../peer/peer-protocol.ts'
import { replyTo, valueIn } from './call-protocol.ts'

const text = msg`The setting ${'port'} is locked.`
const error = new HoldfastError('conflict', text)

/** The error that the calling node gets, if the other node's `text` is replaced by these fields. */
const transports = {
  'node call': async (fields: object) => {
    const reply = await replyTo(() => Promise.reject(error), { error: () => {} })
    const sent = JSON.parse(JSON.stringify({ error: { ...reply.error, ...fields } }))
    return Promise.try(() => valueIn(sent, { id: 'n_2', name: 'node2' })).catch((thrown) => thrown)
  },
  'peer link': async (fields: object) =>
    parseRefusal(JSON.parse(JSON.stringify({ ...refusalBody(error), ...fields })), () => true),
}

test.each(Object.entries(transports))(
  '%s: an error keeps a valid text, and always its English',
  async (_, send) => {
    const english = { code: 'conflict', message: 'The setting port is locked.' }
    expect(await send({})).toMatchObject({ ...english, text })
    for (const other of [undefined, { id: 7 }, msg`Sign in at another address.`])
      expect(await send({ text: other })).toMatchObject({ ...english, text: undefined })
  },
)
