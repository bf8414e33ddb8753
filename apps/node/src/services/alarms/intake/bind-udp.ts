import type { Socket } from 'node:dgram'
import { once } from 'node:events'

/** Holds a storm of several thousand alarms. Linux caps it at `net.core.rmem_max`. */
const receiveBufferBytes = 4 * 1024 * 1024

/** Closes the socket if the port cannot be opened, because the node keeps running. */
export async function bindUdp(socket: Socket, port: number, host: string): Promise<void> {
  try {
    socket.bind(port, host)
    await once(socket, 'listening')
    socket.setRecvBufferSize(receiveBufferBytes)
  } catch (error) {
    socket.close()
    throw error
  }
}
