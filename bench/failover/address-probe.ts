/** Tells when the shared address has left a node. */
import { connect, type TLSSocket } from 'node:tls'

const probeEveryMs = 100
/** A lost SYN is repeated only after 1 s, so attempts overlap. */
const attemptMs = 1000

/** Resolves at the first handshake with a certificate that does not name `formerAddress`, or rejects with the signal. */
export function untilMoved(
  { url, ca }: { url: string; ca: string },
  formerAddress: string,
  signal: AbortSignal,
): Promise<void> {
  const { hostname: host, port } = new URL(url)
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const timer = setInterval(() => {
    const socket: TLSSocket = connect({ host, port: Number(port), ca }, () => {
      if (socket.getPeerX509Certificate()?.checkIP(formerAddress) === undefined) resolve()
      socket.end()
    })
    socket.on('error', () => {}).setTimeout(attemptMs, () => socket.destroy())
    socket.resume()
  }, probeEveryMs)
  signal.addEventListener('abort', () => reject(signal.reason))
  return promise.finally(() => clearInterval(timer))
}
