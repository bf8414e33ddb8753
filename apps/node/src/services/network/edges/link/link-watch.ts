import { closeCodes } from '@holdfast/api/contract/frames'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { WebSocket } from 'ws'
import type { Clock } from '../../../../platform/clock.ts'

/** A line that is silent for so long is cut. */
const silenceMs = 30_000
const pingMs = 10_000
/** The longest time until a silent link is closed. */
export const silentLinkMs = silenceMs + pingMs

/**
 * Cuts a line that is silent, and measures its round trip by pings of WebSocket (RFC 6455, section 5.5.2).
 * @returns the newest round trip, ms; null: none yet
 */
export function watchLink(socket: WebSocket, clock: Pick<Clock, 'monotonic'>): () => number | null {
  let heardAt = clock.monotonic()
  let delayMs: number | null = null
  const heard = () => {
    heardAt = clock.monotonic()
  }
  const ping = () => socket.ping(String(clock.monotonic()))
  const timer = setInterval(() => {
    if (clock.monotonic() - heardAt > silenceMs) socket.terminate()
    else ping()
  }, pingMs)
  socket.on('message', heard)
  socket.on('ping', heard)
  socket.on('pong', (sent) => {
    heard()
    const ms = heardAt - Number(sent)
    if (ms >= 0) delayMs = ms
  })
  socket.once('close', () => clearInterval(timer))
  ping()
  return () => delayMs
}

/** So long a node may take no changes before a line goes on elsewhere. A gateway can do nothing without one, and stays longer. */
export const readOnlyMs = { edge: 3000, gateway: 20_000 }
const lookMs = 1000

/** Closes a link to a read-only node: the edge node finds another one, or returns with a read-only link. */
export function leaveReadOnly(
  socket: Pick<WebSocket, 'close' | 'once'>,
  { isGateway }: { isGateway: boolean },
  readOnly: () => Text | null,
): void {
  let forMs = 0
  closeWhen(socket, () => {
    forMs = readOnly() === null ? 0 : forMs + lookMs
    return forMs >= readOnlyMs[isGateway ? 'gateway' : 'edge']
  })
}

/** Checks every second whether the edge node should reconnect. */
export function closeWhen(socket: Pick<WebSocket, 'close' | 'once'>, isDue: () => boolean): void {
  const timer = setInterval(() => {
    if (isDue()) socket.close(closeCodes.shuttingDown)
  }, lookMs)
  socket.once('close', () => clearInterval(timer))
}
