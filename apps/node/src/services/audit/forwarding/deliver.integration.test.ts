import { once } from 'node:events'
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from 'node:net'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../../test/free-ports.ts'
import { eventually } from '../../../../test/harness.ts'
import { serverCertificate, startRsyslog } from '../../../../test/log-server.ts'
import { systemClock } from '../../../platform/clock.ts'
import { encodeEvent } from '../../../state/audit/chain.ts'
import { type DeliveryOptions, deliver } from './deliver.ts'
import { syslogFrame } from './syslog-frame.ts'

async function listen(server: Server): Promise<number> {
  const sockets: Socket[] = []
  server.on('connection', (socket: Socket) => sockets.push(socket.on('error', () => {})))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

type Attempt = Partial<DeliveryOptions> & { host?: string; chunks?: Iterable<string> }

async function send(
  port: number,
  ca: string | null,
  { host = 'localhost', chunks = ['1 a'], ...options }: Attempt = {},
) {
  const defaults = {
    clock: systemClock,
    signal: new AbortController().signal,
    timeoutMs: 20_000,
    settleMs: 0,
  }
  return (await deliver({ host, port, ca }, chunks, { ...defaults, ...options }))?.code ?? 'delivered'
}

it('delivers over TLS 1.2, and only to a verified server', async () => {
  const { ca, cert, key } = serverCertificate()
  let received = ''
  const port = await listen(
    createServer({ cert, key, maxVersion: 'TLSv1.2' }, (socket) =>
      socket
        .on('error', () => {})
        .on('data', (data) => {
          received += data
        }),
    ),
  )
  expect(await send(port, ca, { host: '127.0.0.1' })).toBe('wrong-host')
  expect(await send(port, null)).toBe('unknown-ca')
  expect(await send(port, ca, { chunks: ['1 b', '1 c'] })).toBe('delivered')
  expect(received).toBe('1 b1 c')
})

it('fails a batch that was written into a connection that then broke', async () => {
  const { ca, cert, key } = serverCertificate()
  const crashing = await listen(
    createServer({ cert, key }, (socket) => socket.once('data', () => socket.destroy())),
  )
  expect(await send(crashing, ca, { settleMs: 10_000 })).toBe('closed')
  const demanding = await listen(createServer({ cert, key, requestCert: true }))
  expect(await send(demanding, ca, { settleMs: 10_000 })).toMatch(/^(tls|closed)$/)
})

it('stops reading events when the server stops reading', async () => {
  const { ca, cert, key } = serverCertificate()
  const port = await listen(createServer({ cert, key }, (socket) => socket.on('error', () => {}).pause()))
  let megabytes = 0
  function* chunks() {
    for (; megabytes < 500; megabytes++) yield 'x'.repeat(2 ** 20)
  }
  expect(await send(port, ca, { chunks: chunks(), timeoutMs: 2000 })).toBe('timeout')
  expect(megabytes).toBeLessThan(100)
})

it('names a closed port and a port without TLS', async () => {
  expect(await send(await freePort(), null)).toBe('refused')
  expect(await send(await listen(createTcpServer((socket) => socket.end('220 mail\r\n'))), null)).toBe(
    'not-tls',
  )
  expect(await send(await listen(createTcpServer()), null, { timeoutMs: 1000 })).toBe('not-tls')
})

it('gives rsyslogd escaped structured data and the largest event intact', async () => {
  const rsyslog = await startRsyslog()
  const actorName = 'a"b\\c]ü'
  const event = encodeEvent({
    seq: 1,
    at: 0,
    actor: '',
    actorName,
    action: 'a.b',
    target: '',
    outcome: 'done',
    remote: '',
    detail: { text: 'ü'.repeat(32_000) },
  })
  const frame = syslogFrame({ seq: 1, event, hash: Buffer.from('ab', 'hex') }, 'node1')
  expect(await send(rsyslog.server.port, rsyslog.server.ca, { chunks: [frame] })).toBe('delivered')
  await eventually('rsyslogd has written', async () => rsyslog.lines().length * rsyslog.parsed().length > 0)
  expect(rsyslog.parsed()).toMatchObject([{ actor: '', actorname: actorName, hash: 'ab' }])
  expect(rsyslog.lines()).toEqual([`ab ${event}`])
})
