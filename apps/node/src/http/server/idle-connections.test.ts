import { once } from 'node:events'
import { createServer } from 'node:https'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, onTestFinished, test } from 'vitest'
import { makeTls } from '../http-fixture.ts'

test('regression: the SDK closes an idle connection before the time that the server announced', async () => {
  const { key, cert, ca } = await makeTls()
  // This server never closes a connection itself.
  const server = createServer({ key, cert, keepAliveTimeout: 0 }, (_, response) =>
    response.setHeader('keep-alive', 'timeout=2').end('ok'),
  )
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const closed = once(server, 'secureConnection').then(([socket]) => once(socket, 'close'))
  using send = createNodeFetch({ ca })
  const answer = await send(`https://127.0.0.1:${server.address().port}/`, {})
  expect(await answer.text()).toBe('ok')
  await closed
})
