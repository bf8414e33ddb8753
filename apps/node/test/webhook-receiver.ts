import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import type { Entry } from '@holdfast/api/contract/frames'
import { onTestFinished } from 'vitest'
import type { TestNode } from './harness.ts'

/** Adds an outgoing webhook to the channels. @returns its requests, which grow until the test ends */
export async function receiveWebhook(node: TestNode, channels: string[], by = node.owner) {
  const requests: { key: unknown; entry: Entry; text: string }[] = []
  const server = createServer(async (request, response) => {
    const { entry, text } = (await json(request)) as { entry: Entry; text: string }
    requests.push({ key: request.headers['idempotency-key'], entry, text })
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await by.api.tokens.create.mutate({
    name: `hook${port}`,
    channels,
    can: ['read'],
    pushTo: `http://127.0.0.1:${port}/`,
  })
  return requests
}
