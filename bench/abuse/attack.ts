// An attacking process.
import { type EventEmitter, once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type TLSSocket } from 'node:tls'
import { limits } from '@holdfast/api/contract/limits'
import WebSocket from 'ws'
import { MessageIds } from '../driver/message-id.ts'
import type { AttackName, AttackPlan, AttackReport } from './attack-plan.ts'

const reportMs = 1000
/** After a refusal, so that an attacker who is kept out does not measure its own speed. */
const retryMs = 10
const largeBodyBytes = 1_000_000
const body = 'x'.repeat(200)
let done = 0

/** One endless run of an attack, on one connection at a time; it may throw when the node ends the connection. */
type Attack = (plan: AttackPlan) => Promise<void>

const attackers: Record<AttackName, { connections: number; attack: Attack }> = {
  messages: { connections: 4, attack: sendMessages },
  frames: { connections: 16, attack: sendFrames },
  answers: { connections: 300, attack: leaveAnswers },
  calls: { connections: 16, attack: makeCalls },
  chunks: { connections: 900, attack: sendChunks },
  handshakes: { connections: 32, attack: shakeHands },
  bodies: { connections: 900, attack: holdBody },
  logins: { connections: 32, attack: guess },
}

function until(socket: EventEmitter, event: string): Promise<void> {
  return new Promise((resolve, reject) => {
    socket
      .once(event, () => resolve())
      .once('close', () => reject(new Error('the node closed the connection')))
  })
}

async function openSocket({ host, port }: AttackPlan): Promise<TLSSocket> {
  const socket = connect({ host, port, rejectUnauthorized: false }).on('error', () => {})
  await until(socket, 'secureConnect')
  return socket
}

async function signIn({ host, port, token }: AttackPlan): Promise<WebSocket> {
  const socket = new WebSocket(`wss://${host}:${port}/client/v1`, { rejectUnauthorized: false })
  socket.on('error', () => {})
  await until(socket, 'message')
  socket.send(JSON.stringify({ t: 'auth', token }))
  await until(socket, 'message')
  return socket
}

/** Writes as fast as the node reads. */
async function flood(socket: WebSocket, next: () => string): Promise<void> {
  while (socket.readyState === WebSocket.OPEN) {
    await new Promise((resolve) => socket.send(next(), resolve))
    done += limits.framesPerArray
  }
}

async function sendMessages(plan: AttackPlan): Promise<void> {
  const ids = new MessageIds()
  const { channel } = plan
  await flood(await signIn(plan), () =>
    JSON.stringify(
      Array.from({ length: limits.framesPerArray }, () => ({ t: 'send', channel, id: ids.next(), body })),
    ),
  )
}

async function sendFrames(plan: AttackPlan): Promise<void> {
  const frames = Array.from({ length: limits.framesPerArray }, (_, i) =>
    i % 2 === 0 ? { t: 'watch', presence: true } : { t: 'typing', channel: plan.channel },
  )
  const text = JSON.stringify(frames)
  const socket = await signIn(plan)
  socket.pause()
  await flood(socket, () => text)
}

const batch = `/trpc/${Array(10).fill('presence.list').join(',')}?batch=1`

function request({ host, token }: AttackPlan, path: string, content?: string): string {
  const head = [
    `${content === undefined ? 'GET' : 'POST'} ${path} HTTP/1.1`,
    `Host: ${host}`,
    ...(token === '' ? [] : [`Authorization: Bearer ${token}`]),
    ...(content === undefined ? [] : ['Content-Type: application/json', `Content-Length: ${content.length}`]),
  ]
  return `${head.join('\r\n')}\r\n\r\n${content ?? ''}`
}

async function leaveAnswers(plan: AttackPlan): Promise<void> {
  const socket = await openSocket(plan)
  socket.pause()
  socket.write(request(plan, batch))
  done += 1
  await once(socket, 'close')
}

/** Asks again whenever something of the answer came. */
async function ask(plan: AttackPlan, next: () => string): Promise<void> {
  const socket = await openSocket(plan)
  socket.on('data', (chunk) => {
    if (chunk.includes('HTTP/1.1 ')) {
      done += 1
      socket.write(next())
    }
  })
  socket.write(next())
  await once(socket, 'close')
}

function makeCalls(plan: AttackPlan): Promise<void> {
  return ask(plan, () => request(plan, batch))
}

function guess(plan: AttackPlan): Promise<void> {
  const next = () =>
    JSON.stringify({ name: `member-0-${Math.floor(Math.random() * 1e6)}`, password: 'correct-horse-battery' })
  return ask(plan, () => request(plan, '/trpc/auth.login', next()))
}

async function shakeHands(plan: AttackPlan): Promise<void> {
  const socket = await openSocket(plan)
  done += 1
  socket.destroy()
}

async function holdBody(plan: AttackPlan): Promise<void> {
  const socket = await openSocket(plan)
  socket.resume()
  socket.write(request(plan, '/trpc/auth.login', 'x'.repeat(largeBodyBytes)).slice(0, -1))
  done += 1
  await once(socket, 'close')
}

const tinyChunks = Buffer.from('1\r\nx\r\n'.repeat(largeBodyBytes))

async function sendChunks(plan: AttackPlan): Promise<void> {
  const socket = await openSocket(plan)
  socket.resume()
  socket.write(
    request(plan, '/trpc/channels.create', '').replace('Content-Length: 0', 'Transfer-Encoding: chunked'),
  )
  socket.write(tinyChunks)
  done += 1
  await once(socket, 'close')
}

async function forEver(attack: Attack, plan: AttackPlan): Promise<never> {
  for (;;) {
    await attack(plan).catch(() => {})
    await sleep(retryMs)
  }
}

// An attacker does not outlive the bench.
process.once('disconnect', () => process.exit())
process.send?.({ done } satisfies AttackReport)
process.once('message', (plan: AttackPlan) => {
  const { connections, attack } = attackers[plan.attack]
  for (let i = 0; i < connections; i++) void forEver(attack, plan)
  setInterval(() => process.send?.({ done } satisfies AttackReport), reportMs)
})
