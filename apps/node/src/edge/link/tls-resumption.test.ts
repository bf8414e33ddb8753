import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer, type Server } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import {
  createAuthority,
  createKeyPair,
  issueNodeCertificate,
  type KeyedCertificate,
} from '../../trust/ca.ts'
import { TlsResumption } from './tls-resumption.ts'

const host = '127.0.0.1'
const nowMs = Date.now()
const makeAuthority = () => createAuthority({ facility: 'Test', permitted: null, nowMs })

async function startNode(authority: KeyedCertificate, port = 0): Promise<Server> {
  const { publicKey, privateKey } = createKeyPair()
  const names = { nodeName: 'node1', hostnames: ['localhost'], ipAddresses: [host] }
  const { certificate } = await issueNodeCertificate(authority, { ...names, publicKey, nowMs })
  const server = createServer({ cert: certificate, key: privateKey }, (socket) => {
    socket.on('error', () => {})
    socket.write('hello')
  })
  server.listen(port, host)
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return server
}

test('the next connection to a node needs no certificate, unless node or authority are others', async () => {
  const [authority, other] = [await makeAuthority(), await makeAuthority()]
  const node = await startNode(authority)
  const { port } = node.address() as AddressInfo
  const known = new TlsResumption()
  /** Whether the node showed no certificate; null: the connection was too weak, and ended. */
  const dial = async (authorities = authority.certificate) => {
    const position = { url: `https://${host}:${port}`, authorities }
    const socket = connect({ host, port, ...known.options(position) })
    known.watch(socket, position)
    const left = new Promise((resolve) => socket.once('session', resolve))
    const [data] = (await Promise.race([once(socket, 'data'), once(socket, 'close')])) as [unknown]
    if (!Buffer.isBuffer(data)) return null
    const isReused = socket.isSessionReused()
    if (!isReused) await left
    socket.destroy()
    return isReused
  }
  expect([await dial(), await dial(), await dial()]).toEqual([false, true, true])
  // Who replaced the authority trusts nobody by the one before.
  await expect(dial(other.certificate)).rejects.toThrow('certificate')
  expect([await dial(), await dial()]).toEqual([false, true])
  node.close()
  await startNode(authority, port)
  expect([await dial(), await dial(), await dial()]).toEqual([null, false, true])
})
