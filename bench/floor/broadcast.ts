// The floor under `bench fanout`: a TLS WebSocket server that writes each message to every connection. It frames a message once and
// stores nothing. There are no accounts, channels, limits or time slices.
// Arguments: PORT KEY_FILE CERTIFICATE_FILE
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { Socket } from 'node:net'
import { WebSocketServer } from 'ws'
import { textFrame } from '../../apps/node/src/gateway/connection.ts'

const [port, keyFile, certificateFile] = process.argv.slice(2)
const server = createServer({
  key: readFileSync(keyFile!),
  cert: readFileSync(certificateFile!),
  minVersion: 'TLSv1.3',
})
const listeners = new Set<Socket>()
let seq = 0

new WebSocketServer({ server, perMessageDeflate: false }).on('connection', (socket, request) => {
  socket.on('message', (data) => {
    const { t, channel, id, body } = JSON.parse(String(data))
    if (t === 'auth') {
      listeners.add(request.socket)
      socket.send(JSON.stringify({ t: 'ready', channels: [{ id: 'everybody', name: 'everybody' }] }))
      return
    }
    const entry = { t: 'entry', channel, seq: ++seq, id, from: 'sender', at: Date.now(), kind: 'text', body }
    const frame = textFrame(JSON.stringify(entry))
    for (const listener of listeners) listener.write(frame)
  })
  socket.on('close', () => listeners.delete(request.socket))
  socket.send(JSON.stringify({ t: 'hello' }))
})

server.listen(Number(port), '127.0.0.1', 4_096)
