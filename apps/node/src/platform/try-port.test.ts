import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createAuthority, createKeyPair, issueNodeCertificate, type KeyedCertificate } from '../trust/ca.ts'
import { tryPort } from './try-port.ts'

const servers: Server[] = []
let authority: KeyedCertificate
let other: KeyedCertificate
let port: number
const host = '127.0.0.1'

const listen = async (server: Server): Promise<number> => {
  servers.push(server)
  server.listen(0, host)
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

beforeAll(async () => {
  const nowMs = Date.now()
  const make = () => createAuthority({ facility: 'Test', permitted: null, nowMs })
  ;[authority, other] = [await make(), await make()]
  const { publicKey, privateKey } = createKeyPair()
  const names = { nodeName: 'node1', hostnames: ['localhost'], ipAddresses: [host] }
  const { certificate } = await issueNodeCertificate(authority, { ...names, publicKey, nowMs })
  port = await listen(
    createTlsServer({ cert: certificate, key: privateKey }, (socket) => socket.on('error', () => {})),
  )
})
afterAll(() => {
  for (const server of servers) server.close()
})

test('a port that answers as the right node is open', async () => {
  const door = { host, port, authorities: authority.certificate, name: 'node1' }
  expect(await tryPort(door)).toEqual({ problem: null, delayMs: expect.any(Number) })
})

test('each way to fail has its reason', async () => {
  const authorities = authority.certificate
  const problem = async (door: Partial<Parameters<typeof tryPort>[0]>) =>
    (await tryPort({ host, port, authorities, ...door })).problem
  expect(inEnglish((await problem({ authorities: other.certificate })) ?? '')).toContain(
    'not from this facility',
  )
  expect(inEnglish((await problem({ name: 'node2' })) ?? '')).toContain('a different node')
  expect(inEnglish((await problem({ host: 'nowhere.invalid' })) ?? '')).toContain('name does not resolve')
  const plain = await listen(createServer((socket) => void socket.on('error', () => {}).end('220 mail\r\n')))
  expect(inEnglish((await problem({ port: plain })) ?? '')).toContain('not a Holdfast node')
  const gone = createServer()
  const closed = await listen(gone)
  gone.close()
  expect(inEnglish((await problem({ port: closed })) ?? '')).toContain('refused')
})
