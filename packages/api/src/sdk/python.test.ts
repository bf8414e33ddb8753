import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { parseDeadline } from '../contract/duration.ts'

/** What a program prints that is given the address of a server which stands in for a node. */
async function run(source: string, server: Server): Promise<string> {
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const args = ['-Bc', source, url, import.meta.dirname]
  const running = promisify(execFile)('/usr/bin/python3', args)
  onTestFinished(() => void running.child.kill())
  return (await running).stdout
}

const program = `
import sys; sys.path.insert(0, sys.argv[2])
from holdfast import Client
client = Client(sys.argv[1], token="hfp_x")
print(client.send("pumps", "high")["seq"], client.upload(sys.argv[2] + "/holdfast.py"))
`

test('regression: what a proxy says while its nodes restart ends no program in Python', async () => {
  const seen = new Set<string>()
  const server = createServer(async (request, response) => {
    for await (const _ of request);
    const call = `${request.method} ${request.url}`
    if (!seen.has(call)) {
      seen.add(call)
      response.writeHead(502).end('<h1>Bad Gateway</h1>')
    } else if (call.startsWith('POST /trpc/')) response.end('{"result":{"data":{"seq":7}}}')
    else {
      const size = request.headers['upload-length'] ?? '0'
      const offset = request.method === 'PATCH' ? '1000000000' : '0'
      response
        .writeHead(200, { location: '/files/uploads/f_1', 'upload-length': size, 'upload-offset': offset })
        .end()
    }
  })
  expect(await run(program, server)).toBe('7 f_1\n')
})

const listener = `
import sys; sys.path.insert(0, sys.argv[2])
from holdfast import Client
client = Client(sys.argv[1], token="hfp_x")
client.tls.wrap_socket = lambda plain, **_: plain  # the server of the test has no certificate
for message in client.messages():
    print(message.seq)
    if message.text == "last":
        break
`

test('regression: a program in Python gets the entry that came together with its channel', async () => {
  const server = createServer((_, response) => response.end('{"result":{"data":[]}}'))
  new WebSocketServer({ server }).on('connection', (socket) => {
    const channel = { id: 'c_1', name: 'pumps', kind: 'group', head: 5, floor: 1, delivered: 0 }
    const entry = { t: 'entry', channel: 'c_1', from: 'p_2', at: 0, kind: 'text' }
    for (const frame of [
      { t: 'hello' },
      { t: 'ready', person: { id: 'p_1' }, branch: '0', channels: [] },
      { t: 'channel', change: 'added', channel },
      { ...entry, seq: 5, body: 'first' },
      { ...entry, seq: 6, body: 'last' },
    ])
      socket.send(JSON.stringify(frame))
  })
  expect(await run(listener, server)).toBe('5\n6\n')
})

test('Python reads durations as the contract does', async () => {
  const valid = [
    '30s',
    '1w',
    ' 2 H ',
    '10 min',
    '1h30m',
    '1 hour 30 mins',
    '1.5h',
    '1,5 h',
    '90 seconds',
    '2500ms',
  ]
  const texts = [...valid, '', '10', '0s', '8d', '1M', '1 month', '1,500s', '1h30', '1s'.repeat(33)]
  const source = `
import json, sys; sys.path.insert(0, sys.argv[2])
from holdfast import Refused, _duration_ms
def read(text):
    try: return _duration_ms(text, 7)
    except Refused: return None
print(json.dumps([read(text) for text in ${JSON.stringify(texts)}]))
`
  expect(JSON.parse(await run(source, createServer()))).toEqual(
    texts.map((text) => (valid.includes(text) ? parseDeadline(text) : null)),
  )
})
