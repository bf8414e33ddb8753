import type { ClientRequest } from 'node:http'
import type { Duplex } from 'node:stream'

/** Connects a client's socket to the server that `asked` goes to, once that has accepted the WebSocket. */
export function putThrough(asked: ClientRequest, socket: Duplex, head: Buffer): void {
  asked.once('upgrade', ({ rawHeaders }, line, first) => {
    const headers = rawHeaders.flatMap((name, i) => (i % 2 === 0 ? [`${name}: ${rawHeaders[i + 1]}`] : []))
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers.join('\r\n')}\r\n\r\n`)
    line.on('error', () => {})
    line.once('close', () => socket.destroy())
    socket.once('close', () => line.destroy())
    socket.write(first)
    line.write(head)
    line.pipe(socket)
    socket.pipe(line)
  })
}
