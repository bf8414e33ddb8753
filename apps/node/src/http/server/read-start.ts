import type { Socket } from 'node:net'

export interface StartOptions {
  /** A connection that has not said enough by then is cut. */
  timeoutMs: number
  /** Whether what was said so far is enough. */
  isEnough: (received: Buffer) => boolean
}

/** Reads the first bytes of a connection, in whatever pieces they come, and hands over all of them; nothing is read after that. */
export function readStart(
  socket: Socket,
  { timeoutMs, isEnough }: StartOptions,
  goOn: (received: Buffer) => void,
): void {
  let received = Buffer.alloc(0)
  const look = () => {
    for (let chunk = socket.read() as Buffer | null; chunk !== null; chunk = socket.read() as Buffer | null)
      received = Buffer.concat([received, chunk])
    if (!isEnough(received)) return
    clearTimeout(late)
    socket.removeListener('readable', look)
    socket.removeListener('close', cancel)
    goOn(received)
  }
  const late = setTimeout(() => socket.destroy(), timeoutMs)
  const cancel = () => clearTimeout(late)
  // A close follows. This stays: the system goes on reading, also while the socket waits for its next listener.
  socket.on('error', ignore)
  socket.on('readable', look)
  socket.once('close', cancel)
  // An earlier reader may have put bytes back.
  if (socket.readableLength > 0) look()
}

function ignore(): void {}
