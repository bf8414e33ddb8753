// A process with many members of one channel who only listen. They have to be cheap, because they share the machine with the server: of
// what comes only the number of the message is read.
import { connect, type TLSSocket } from 'node:tls'
import { connectXmpp } from '../driver/xmpp-connection.ts'
import { loopback } from '../lib/network.ts'
import type { CrowdCommand, CrowdMessage, CrowdPlan, Heard, Listener } from './crowd-plan.ts'
import { micros, NumberReader } from './numbered.ts'

const concurrency = 32
/** Each address of this host has its own range of ports. */
const addresses = 40
const heard: Heard[] = []

/** Takes what one connection receives. */
function listener(isPager = false): (chunk: string) => void {
  const reader = new NumberReader()
  let last = -1
  return (chunk) => {
    const now = micros()
    for (const n of reader.read(chunk)) {
      // The notice of an alarm's end repeats its text.
      if (isPager && n === last) continue
      last = n
      const known = heard[n]
      if (known === undefined) heard[n] = { count: 1, lastAt: now }
      else {
        known.count += 1
        known.lastAt = now
      }
    }
  }
}

function tell(message: CrowdMessage): void {
  process.send?.(message)
}

/** A short frame of a client (RFC 6455, section 5.2); a mask of zeros leaves the text as it is. */
const frame = (opcode: number, text: string) =>
  Buffer.concat([Buffer.from([0x80 | opcode, 0x80 | text.length, 0, 0, 0, 0]), Buffer.from(text)])
const [textCode, pingCode, pongCode] = [1, 9, 10]

/** Later handshakes are short ones (RFC 8446, section 2.2). */
let session: Buffer | undefined

function dial(port: number, localAddress: string): TLSSocket {
  const socket = connect({
    ...{ host: loopback, port, localAddress, rejectUnauthorized: false },
    ...(session && { session }),
  })
  socket.once('session', (ticket) => {
    session ??= ticket
  })
  socket.on('close', () => tell({ event: 'failed', reason: 'a member was disconnected' }))
  return socket
}

/** Opens an ntfy JSON stream, and resolves at its `open` event. */
function subscribe(port: number, { name, secret, topic }: Listener, localAddress: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = dial(port, localAddress).on('error', reject)
    const login = name === '' ? '' : `Authorization: Basic ${btoa(`${name}:${secret}`)}\r\n`
    socket.write(`GET /${topic}/json?since=none HTTP/1.1\r\nHost: localhost:${port}\r\n${login}\r\n`)
    const greet = (bytes: Buffer) => {
      if (/^HTTP\/1\.1 [^2]/.test(bytes.toString('latin1'))) reject(new Error(bytes.toString()))
      if (!bytes.includes('"event":"open"')) return
      const received = listener(true)
      socket.off('data', greet).on('data', (later: Buffer) => received(later.toString('latin1')))
      resolve()
    }
    socket.on('data', greet)
  })
}

/** Resolves when the server says that the member is ready. */
function listen(port: number, token: string, localAddress: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = dial(port, localAddress).on('error', reject)
    const key = Buffer.alloc(16).toString('base64')
    socket.write(
      `GET /client/v1 HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: ${key}\r\nSec-WebSocket-Version: 13\r\n\r\n`,
    )
    const greet = (bytes: Buffer) => {
      if (bytes.includes('"t":"hello"')) socket.write(frame(textCode, JSON.stringify({ t: 'auth', token })))
      if (bytes.includes('"t":"error"')) reject(new Error(bytes.toString()))
      if (!bytes.includes('"t":"ready"')) return
      socket.off('data', greet)
      const received = listener()
      socket.on('data', (later: Buffer) => {
        if (later[0] === (0x80 | pingCode)) socket.write(frame(pongCode, ''))
        received(later.toString('latin1'))
      })
      resolve()
    }
    socket.on('data', greet)
  })
}

async function open({ endpoints, members, roomAddress }: CrowdPlan): Promise<void> {
  let next = 0
  const opener = async () => {
    while (next < members.length) {
      const index = next++
      const member = members[index]!
      const endpoint = endpoints[index % endpoints.length]!
      const localAddress = `127.0.0.${2 + (index % addresses)}`
      if (member.topic !== undefined) await subscribe(endpoint.port, member, localAddress)
      else if (endpoint.protocol === 'holdfast') await listen(endpoint.port, member.secret, localAddress)
      else
        await connectXmpp({
          ...{ endpoint, member, roomAddress },
          events: {
            acknowledged: () => {},
            delivered: () => {},
            failed: (reason) => tell({ event: 'failed', reason }),
          },
          received: listener(),
        })
    }
  }
  await Promise.all(Array.from({ length: concurrency }, opener))
}

// It does not outlive the bench.
process.once('disconnect', () => process.exit())

process.on('message', (message: CrowdCommand) => {
  if (message.command === 'heard') return tell({ event: 'heard', heard })
  open(message.plan).then(
    () => tell({ event: 'opened' }),
    (error: Error) => tell({ event: 'failed', reason: error.message }),
  )
})
