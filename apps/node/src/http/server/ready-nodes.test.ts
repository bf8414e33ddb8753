import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { CoreProbe } from '../../edge/link/core-probe.ts'
import { makeTls } from '../http-fixture.ts'

const readOnly = { state: 'read-only', reason: 'No quorum.' }

test.each([
  [200, { writable: true, ready: true, reason: null }, { state: 'writable' }],
  [503, { writable: false, ready: true, reason: 'No quorum.' }, readOnly],
  [503, { writable: false, ready: false, reason: 'Starting.' }, { state: 'down' }],
  [429, {}, null],
])('a node whose health check answers %i %j is %j', async (status, body, health) => {
  const { key, cert, ca } = await makeTls()
  const server = createServer({ key, cert }, ({ url }, response) =>
    url === '/readyz/writable'
      ? response.writeHead(status).end(JSON.stringify(body))
      : response.writeHead(404).end(),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const probe = new CoreProbe(() => ca, 60_000)
  onTestFinished(() => {
    probe.close()
    server.close()
  })
  expect(await probe.ask(`https://127.0.0.1:${(server.address() as AddressInfo).port}`)).toEqual(health)
})
