import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ServiceRequests } from './service-requests.ts'
import type { Onward } from './upstream.ts'

test('regression: what a client asked that left while the process of a service began, is not handed on without end', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-service-'))
  const socketPath = join(folder, 'messaging.sock')
  const [other, node] = [createServer(), createServer()]
  onTestFinished(() => {
    for (const server of [other, node]) server.close().closeAllConnections()
    rmSync(folder, { recursive: true })
  })
  await new Promise<void>((resolve) => other.listen(socketPath, resolve))
  await new Promise<void>((resolve) => node.listen(0, '127.0.0.1', resolve))
  const [asked, begun] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const requests = new ServiceRequests({
    services: new Map([['messages', 'messaging']]),
    processes: {
      others: ['messaging'],
      reach: async () => {
        asked.resolve()
        await begun.promise
        return socketPath
      },
    },
  })
  const onward = requests.of('/trpc/messages.post') as Onward
  const done = new Promise((resolve) =>
    node.on('request', (request: IncomingMessage, response: ServerResponse) =>
      resolve(onward.handOn({ request, response, openBody: null, personId: null })),
    ),
  )
  const arrived = once(node, 'connection') as Promise<[Socket]>
  const client = connect((node.address() as AddressInfo).port, '127.0.0.1')
  client.write('POST /trpc/messages.post HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\nhalf of it')
  const [atNode] = await arrived
  await asked.promise
  client.destroy()
  await new Promise((resolve) => atNode.once('close', resolve))
  begun.resolve()
  await done
  await expect.poll(() => new Promise((resolve) => other.getConnections((_, open) => resolve(open)))).toBe(0)
}, 10_000)
