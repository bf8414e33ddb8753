import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer } from 'node:tls'
import { afterAll, expect, test } from 'vitest'
import { SitePki } from '../../test/site-pki.ts'
import { type TlsClient, tlsClientOptions } from './tls-client.ts'

const host = 'logs.example.org'
const pki = new SitePki()
pki.issue('server', [host])
pki.issue('other', [host], { by: 'root' })
const server = createServer({ cert: pki.text('server.crt'), key: pki.text('server.key') })
await once(server.listen(0, '127.0.0.1'), 'listening')
afterAll(() => {
  server.close()
  pki[Symbol.dispose]()
})

async function outcome(client: TlsClient): Promise<string> {
  const { port } = server.address() as AddressInfo
  const socket = connect({ host: '127.0.0.1', port, ...tlsClientOptions({ host, ...client }) })
  return await once(socket, 'secureConnect')
    .then(
      () => (socket.authorized ? 'trusted' : 'unverified'),
      () => 'rejected',
    )
    .finally(() => socket.destroy())
}

test.each(['root.pem', 'issuing.pem', 'server.pem'])('trusts a server by %s alone', async (file) => {
  expect(await outcome({ ca: pki.text(file) })).toBe('trusted')
  expect(await outcome({ extraCas: [pki.text(file)] })).toBe('trusted')
})

test('rejects an unknown CA or another name, unless the caller verifies', async () => {
  expect(await outcome({})).toBe('rejected')
  expect(await outcome({ ca: pki.text('other.pem') })).toBe('rejected')
  expect(await outcome({ ca: pki.text('root.pem'), host: 'mail.example.org' })).toBe('rejected')
  expect(await outcome({ callerVerifies: true })).toBe('unverified')
})

test('sends no IP address as SNI', () => {
  expect(tlsClientOptions({ host: '::1' })).not.toHaveProperty('servername')
})
