import type { Socket } from 'node:net'

/** What Node keeps on a socket that speaks HTTP. It is not documented; a test fails when it goes. */
type Parsed = Socket & { parser?: { onIncoming: () => number } | null }

/** Tells llhttp that what follows a request's headers is no HTTP. */
const stopParsing = () => 2

/** Closes a connection at once, and tells its server by the event `cut`. After `destroy` alone Node parses all that it has read, which may be thousands of requests or chunks. */
export function cut(socket: Parsed): void {
  if (socket.destroyed) return
  socket.server?.emit('cut', socket)
  // This is for the TLS record that is being parsed. A listener for data keeps the next ones from the parser.
  if (socket.parser) socket.parser.onIncoming = stopParsing
  socket.on('data', ignore).destroy()
}

function ignore(): void {}
