import type { Socket } from 'node:dgram'
import { once } from 'node:events'

/** Closes the socket if the port cannot be opened, because the node keeps running. */
export async function bindUdp(socket: Socket, port: number, host: string): Promise<void> {
  try {
    socket.bind(port, host)
    await once(socket, 'listening')
  } catch (error) {
    socket.close()
    throw error
  }
}
