/**
 * Bounds what a WebSocket brings besides messages, which is all that budgets count. ws takes any number of pings and pongs,
 * and after a close it reads on for half a minute as fast as anything comes.
 */
import type { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'

const socketBounds = {
  /** Pings and pongs of one connection within `controlMs`; a client sends one every few seconds. */
  controlFrames: 100,
  controlMs: 10_000,
  /** What is read after a close, while the other side's answer to it is looked for. */
  closingBytes: 16 * 1024,
  /** Who sends more has so long to read why it was closed. */
  closingMs: 2_000,
} as const

/** Sockets that may ping as often as they like. */
const measuring = new WeakSet<WebSocket>()

/** The other side is known, and measures its line by pings. */
export const allowPings = (socket: WebSocket): void => void measuring.add(socket)

/** @param raw the connection that it goes over */
export function guardSocket(socket: WebSocket, raw: Duplex): void {
  let since = 0
  let frames = 0
  let closingBytes = 0
  const count = () => {
    const now = performance.now()
    if (now - since > socketBounds.controlMs) [since, frames] = [now, 0]
    frames += 1
    if (frames > socketBounds.controlFrames && !measuring.has(socket)) socket.terminate()
  }
  socket.on('ping', count).on('pong', count)
  raw.on('data', ({ length }: Buffer) => {
    if (socket.readyState === socket.OPEN) return
    const wasWithin = closingBytes < socketBounds.closingBytes
    closingBytes += length
    if (closingBytes < socketBounds.closingBytes) return
    raw.pause()
    if (wasWithin) setTimeout(() => socket.terminate(), socketBounds.closingMs).unref()
  })
}
