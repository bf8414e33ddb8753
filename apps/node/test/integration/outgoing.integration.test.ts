/** Messages that nodes send to other servers: each once, in order, also when that server was away. */
import { createHash, createHmac } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { hookAddress } from '@holdfast/api/contract/tokens'
import { expect, onTestFinished, test } from 'vitest'
import { freePort } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()

const hasFailed = (program: string) =>
  shared.node.log
    .split('\n')
    .some((line) => line.includes('could not deliver a message') && line.includes(`"program":"${program}"`))

/** Another server; it answers with `status` and remembers what it took. */
class Pager {
  status = 200
  readonly taken: { text: string; key: unknown }[] = []
  refused = 0
  token = ''
  /** What happens before it answers. */
  meanwhile = async (): Promise<unknown> => null
  #server: Server | null = null
  #port = 0

  async open(): Promise<string> {
    const server = createServer(async (request, response) => {
      const chunks: Buffer[] = []
      for await (const chunk of request) chunks.push(chunk as Buffer)
      const body = Buffer.concat(chunks).toString()
      const isKnown = this.isSigned(request.headers, body)
      response.statusCode = isKnown ? this.status : 400
      if (response.statusCode === 200)
        this.taken.push({ text: JSON.parse(body).text, key: request.headers['idempotency-key'] })
      else this.refused += 1
      await this.meanwhile()
      response.end()
    })
    // One that stays its own while it is closed.
    this.#port ||= await freePort()
    await new Promise<void>((done) => server.listen(this.#port, '127.0.0.1', done))
    this.#server = server
    onTestFinished(() => this.close())
    return `http://127.0.0.1:${this.#port}/alarms`
  }

  close(): void {
    this.#server?.close()
    this.#server?.closeAllConnections()
  }

  /** As the documentation says it. */
  isSigned(headers: IncomingHttpHeaders, body: string): boolean {
    const [, at, signature] = /^t=(\d+),v1=([0-9a-f]+)$/.exec(String(headers['holdfast-signature'])) ?? []
    const key = createHash('sha256').update(this.token).digest()
    return signature === createHmac('sha256', key).update(`${at}.${body}`).digest('hex')
  }
}

test('each message is sent once and in order, also after the other server or the node was away', async () => {
  const { node } = shared
  const pager = new Pager()
  const pushTo = await pager.open()
  const channel = await node.newChannel([])
  const chat = node.sdk(node.owner)
  await chat.send(channel, 'before')
  const { token } = await node.owner.api.tokens.create.mutate({
    ...{ name: 'pager', channels: [channel], can: ['read'], pushTo },
  })
  pager.token = token
  const say = (from: number, to: number) =>
    Promise.all(Array.from({ length: to - from }, (_, i) => chat.send(channel, `alarm ${from + i}`)))
  await say(0, 5)
  await eventually('five messages', async () => pager.taken.length === 5)
  pager.close()
  await say(5, 10)
  const program = (await node.owner.api.tokens.list.query()).find(({ name }) => name === 'pager')
  expect(program).toMatchObject({ pushTo: new URL(pushTo).origin, waiting: expect.any(Number) })
  await pager.open()
  await eventually('ten messages', async () => pager.taken.length >= 10)
  pager.status = 503
  await say(10, 12)
  await eventually('a refusal', async () => pager.refused > 0)
  await node.kill('SIGKILL')
  pager.status = 200
  await node.startAgain()
  await eventually('twelve messages', async () => new Set(pager.taken.map(({ key }) => key)).size >= 12)
  const texts = [...new Map(pager.taken.map(({ key, text }) => [key, text])).values()]
  expect(texts).toEqual(Array.from({ length: 12 }, (_, n) => `alarm ${n}`))
})

test('regression: what has waited is not sent on once its program is suspended', async () => {
  const { node } = shared
  const { tokens, people } = node.owner.api
  const pager = new Pager()
  const pushTo = await pager.open()
  const channel = await node.newChannel([])
  const { token, program } = await tokens.create.mutate({
    name: 'leak',
    channels: [channel],
    can: ['read'],
    pushTo,
  })
  const { id } = program
  pager.token = token
  await people.suspend.mutate({ id })
  const chat = node.sdk(node.owner)
  for (const text of ['one', 'two', 'three']) await chat.send(channel, text)
  pager.meanwhile = async () => pager.taken.length === 1 && people.suspend.mutate({ id })
  await people.resume.mutate({ id })
  await eventually('the first is noted as sent', async () =>
    (await tokens.list.query()).some((each) => each.id === id && each.waiting < 3),
  )
  expect(pager.taken.map(({ text }) => text)).toEqual(['one'])
})

test('two webhooks that post to each other come to an end at once', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const { create } = node.owner.api.tokens
  const hook = await create.mutate({ name: 'in', channels: [channel], can: ['post'] })
  const pushTo = hookAddress(node.url, channel, hook.token)
  await create.mutate({ name: 'out', channels: [channel], can: ['read'], pushTo })
  const chat = node.sdk(node.owner)
  await chat.send(channel, 'round')
  await eventually('the refusal', async () => hasFailed('out'))
  const { entries } = await chat.history(channel)
  expect(entries.map(({ body }) => body)).toEqual(['round'])
})

test('a server that never ends its answer is cut off, and gets the next message', async () => {
  const { node } = shared
  let [taken, cutOff] = [0, 0]
  const endless = createServer((request, response) => {
    request.resume()
    taken += 1
    response.on('close', () => {
      cutOff += 1
    })
    Readable.from(repeat('on and on\n'.repeat(1000))).pipe(response)
  })
  await new Promise<void>((done) => endless.listen(0, '127.0.0.1', done))
  onTestFinished(() => {
    endless.close()
    endless.closeAllConnections()
  })
  const pushTo = `http://127.0.0.1:${(endless.address() as AddressInfo).port}/`
  const channel = await node.newChannel([])
  await node.owner.api.tokens.create.mutate({
    ...{ name: 'chatty', channels: [channel], can: ['read'], pushTo },
  })
  const chat = node.sdk(node.owner)
  for (const text of ['one', 'two']) await chat.send(channel, text)
  await eventually('both answers cut off', async () => taken === 2 && cutOff === 2)
})

test('regression: a server that answers by switching protocols is asked again', async () => {
  const { node } = shared
  let asked = 0
  const odd = createServer((_, response) => {
    asked += 1
    if (asked === 1) response.writeHead(101, { Connection: 'Upgrade', Upgrade: 'other' })
    response.end()
  })
  await new Promise<void>((done) => odd.listen(0, '127.0.0.1', done))
  onTestFinished(() => {
    odd.close()
    odd.closeAllConnections()
  })
  const pushTo = `http://127.0.0.1:${(odd.address() as AddressInfo).port}/`
  const channel = await node.newChannel([])
  await node.owner.api.tokens.create.mutate({ name: 'odd', channels: [channel], can: ['read'], pushTo })
  await node.sdk(node.owner).send(channel, 'one')
  await eventually('it is asked again', async () => asked === 2)
})

test('the credentials in a webhook’s URL reach the receiver and nobody else', async () => {
  const { node } = shared
  const { api } = node.owner
  const receiver = createServer((_request, response) => response.writeHead(503).end()).listen(0, '127.0.0.1')
  onTestFinished(() => void receiver.close().closeAllConnections())
  await once(receiver, 'listening')
  const host = `127.0.0.1:${(receiver.address() as AddressInfo).port}`
  const pushTo = `http://user:SECRET1@${host}/SECRET2?key=SECRET3`
  const channel = await node.newChannel([])
  const made = await api.tokens.create.mutate({ name: 'siren', channels: [channel], can: ['read'], pushTo })
  const received = once(receiver, 'request')
  await api.messages.post.mutate({ channel, text: 'Fire' })

  const [{ url, headers }] = (await received) as [IncomingMessage]
  expect([url, headers.authorization]).toEqual(['/SECRET2?key=SECRET3', `Basic ${btoa('user:SECRET1')}`])
  await eventually('the failure in the log', async () => hasFailed('siren'))
  expect(made.program.pushTo).toBe(`http://${host}`)
  const { lines } = await api.audit.export.query({ fromSeq: 1, limit: 1000 })
  expect(lines).toContain(host)
  const shown = [
    made.program,
    await api.tokens.list.query(),
    await api.overview.status.query(),
    lines,
    node.log,
  ]
  expect(JSON.stringify(shown)).not.toContain('SECRET')
})

function* repeat(text: string): Generator<string> {
  for (;;) yield text
}
