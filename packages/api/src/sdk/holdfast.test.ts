import { expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { channelIdOf, TestServer, wellBehaved } from '../client/server-fixture.ts'
import type { SocketLike } from '../client/socket.ts'
import { connectWith } from './holdfast.ts'

const channel = channelIdOf(1)
const openSocket = (url: string) => new WebSocket(url) as unknown as SocketLike

test('regression: a sender whose name could not be asked for has it with the next message', async () => {
  await using server = await TestServer.start(wellBehaved, 1)
  const members = [{ person: 'p_00000000000000000002', name: 'ann' }]
  const answers = [
    () => Promise.reject(new TypeError('fetch failed')),
    async () => Response.json({ result: { data: members } }),
  ]
  const holdfast = await connectWith(
    { url: server.url, token: 'token' },
    {
      fetch: () => (answers.shift() ?? (() => Promise.reject(new Error('asked again'))))(),
      openSocket,
    },
  )
  const senders: string[] = []
  const done = Promise.withResolvers<void>()
  holdfast.onMessage(({ from }) => {
    senders.push(from.name)
    if (senders.length === 3) done.resolve()
  })
  for (const text of ['one', 'two', 'three']) server.post(channel, text)
  await done.promise
  await holdfast.close()
  expect(senders).toEqual(['p_00000000000000000002', 'ann', 'ann'])
})

test('regression: the place in a channel that a node does not name is kept for the next run', async () => {
  await using server = await TestServer.start(wellBehaved, 1)
  const elsewhere = channelIdOf(2)
  let kept = JSON.stringify({ places: { [elsewhere]: 7 } })
  const store = {
    load: async () => kept,
    save: async (text: string) => {
      kept = text
    },
  }
  const holdfast = await connectWith({ url: server.url, token: 'token', store }, { fetch, openSocket })
  await holdfast.close()
  expect(JSON.parse(kept).places).toEqual({ [channel]: 0, [elsewhere]: 7 })
})
