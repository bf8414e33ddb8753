import { once } from 'node:events'
import { createServer, type IncomingMessage, request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { Random } from '../../../test/drill/random.ts'
import { seedOr } from '../../../test/seed.ts'
import type { LinkStream } from './link-stream.ts'
import { LinkStreams, type StreamAbout } from './link-streams.ts'

/** Both ends of a line; frames leave one by one, in random small pieces. */
function bothEnds(opened: (stream: LinkStream, about: StreamAbout) => void) {
  const random = new Random(seedOr(1))
  const carry = (from: LinkStreams, to: LinkStreams) => {
    const room = () => random.between(1, 50_000)
    for (const kind of ['text', 'files'] as const)
      for (let frame = from.next(kind, room()); frame !== null; frame = from.next(kind, room()))
        to.receive(frame)
  }
  let isDue = false
  const wake = () => {
    if (isDue) return
    isDue = true
    setImmediate(() => {
      isDue = false
      carry(edge, core)
      carry(core, edge)
    })
  }
  const edge: LinkStreams = new LinkStreams({ wake })
  const core: LinkStreams = new LinkStreams({ wake, opened })
  return { edge, core }
}

const about = { from: '10.0.0.5', isFile: true }
const big = Buffer.alloc(3_000_000, 'holdfast')

async function ask(edge: LinkStreams, body: Buffer, path = '/'): Promise<IncomingMessage> {
  const asked = request({
    ...{ method: 'POST', path, createConnection: () => edge.open(about) },
    headers: { connection: 'close' },
  })
  asked.end(body)
  const [answer] = (await once(asked, 'response')) as [IncomingMessage]
  return answer
}

test('HTTP goes through a line, both ways and many at once, however large', async () => {
  const server = createServer(async (asked, answer) => answer.end(await buffer(asked)))
  const told: StreamAbout[] = []
  const { edge } = bothEnds((stream, each) => {
    told.push(each)
    server.emit('connection', stream)
  })
  const bodies = [big, Buffer.from('small'), Buffer.alloc(0), big.subarray(0, 300_000)]
  const answers = await Promise.all(bodies.map(async (body) => buffer(await ask(edge, body))))
  expect(answers.map((answer, i) => answer.equals(bodies[i] as Buffer))).toEqual(bodies.map(() => true))
  expect(told).toEqual(bodies.map(() => about))
})

test('who does not read holds up nobody else, and costs no more than what is ahead of them', async () => {
  const server = createServer((_, answer) => answer.end(big))
  const streams: LinkStream[] = []
  const { edge } = bothEnds((stream) => {
    streams.push(stream)
    server.emit('connection', stream)
  })
  const slow = await ask(edge, Buffer.alloc(0))
  const quick = await buffer(await ask(edge, Buffer.alloc(0)))
  expect(quick.length).toBe(big.length)
  expect(streams[0]?.bytesWritten).toBeLessThan(big.length / 2)
  expect((await buffer(slow)).length).toBe(big.length)
})

test('a connection that is upgraded goes on in both directions, also after nothing was written', async () => {
  const server = createServer()
  server.on('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n')
    socket.pipe(socket)
  })
  const { edge } = bothEnds((stream) => server.emit('connection', stream))
  const asked = request({
    createConnection: () => edge.open(about),
    headers: { connection: 'upgrade', upgrade: 'echo' },
  }).end()
  const [, line] = (await once(asked, 'upgrade')) as [IncomingMessage, LinkStream]
  line.write(Buffer.alloc(0))
  line.write('hello')
  expect(String((await once(line, 'data'))[0])).toBe('hello')
})

test('a line that is cut ends what went through it, at both ends', async () => {
  const server = createServer(() => {})
  const gone = Promise.withResolvers<void>()
  const { edge, core } = bothEnds((stream) => {
    stream.once('close', () => gone.resolve())
    server.emit('connection', stream)
  })
  const asked = ask(edge, Buffer.from('never answered'))
  await once(server, 'request')
  edge.cut()
  core.cut()
  await expect(asked).rejects.toThrow()
  await gone.promise
})

test('regression: a client behind an edge node is known by an address and by nothing else that the edge node says', () => {
  const told: string[] = []
  const core = new LinkStreams({ wake() {}, opened: (_, { from }) => told.push(from) })
  const says = (from: unknown) => {
    const edge = new LinkStreams({ wake() {} })
    edge.open({ from, isFile: false } as StreamAbout)
    core.receive(edge.next('text', 1000) as Buffer)
    core.cut()
  }
  for (const from of ['10.0.0.5', 'fe80::1%eth0', '10.0.0.5\r\nx: y', '\ud800', 7, undefined]) says(from)
  expect(told).toEqual(['10.0.0.5', 'fe80::1%eth0', '', '', '', ''])
})

test('regression: an edge node that opens streams without end, and takes no answer, loses its line', () => {
  const core = new LinkStreams({ wake() {}, opened: (stream) => stream.destroy() })
  const edge = new LinkStreams({ wake() {} })
  edge.open(about)
  const frame = edge.next('files', 1000) as Buffer
  let opened = 0
  while (core.receive(frame) && opened < 50_000) opened += 1
  expect(opened).toBeGreaterThan(10_000)
  expect(opened).toBeLessThan(50_000)
})

test('regression: what opens and closes the stream of a file does not count as text', () => {
  const edge = new LinkStreams({ wake() {} })
  edge.open(about).destroy()
  expect(edge.next('text', 1000)).toBeNull()
  expect([edge.next('files', 1000), edge.next('files', 1000)]).not.toContain(null)
})

test('a stream is aborted when its meter refuses more bytes', () => {
  let left = 50_000
  const meter = (bytes: number) => {
    left -= bytes
    return left >= 0
  }
  const edge = new LinkStreams({ wake() {} })
  const stream = edge.open({ from: '', isFile: false }, meter).end(big)
  let sent = 0
  for (let frame = edge.next('text', 1e6); frame !== null; frame = edge.next('text', 1e6))
    sent += frame.length
  expect(stream.destroyed).toBe(true)
  expect(sent).toBeGreaterThan(30_000)
  expect(sent).toBeLessThan(50_000)
})
