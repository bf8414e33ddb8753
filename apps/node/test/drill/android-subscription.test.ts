import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../../src/trust/ca.ts'
import { AndroidSubscription, appTiming } from './android-subscription.ts'

type Reply = (response: ServerResponse) => void
const line = (event: string, id: string) => `${JSON.stringify({ event, id })}\n`

/** Answers 1 request with each reply. @returns the `since` of each request, and the reason and delay after it */
async function attempts(replies: Reply[], readMs = appTiming.readMs) {
  const nowMs = Date.now()
  const authority = await createAuthority({ facility: 'Test', permitted: null, nowMs })
  const { publicKey, privateKey } = createKeyPair()
  const names = { nodeName: 'node1', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate } = await issueNodeCertificate(authority, { ...names, publicKey, nowMs })
  const since: string[] = []
  const server = createServer({ key: privateKey, cert: certificate }, ({ url = '' }, response) => {
    replies[since.push(url.replace('/topic/json?since=', '')) - 1]?.(response)
  })
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')

  const ends: [reason: string, delayMs: number][] = []
  const done = Promise.withResolvers<void>()
  using _subscription = new AndroidSubscription(
    { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: authority.certificate },
    { topic: 'topic', user: 'ada', password: 'secret' },
    { onEvent: () => {}, onEnd: (...end) => ends.push(end) === replies.length && done.resolve() },
    { ...appTiming, readMs, retryMs: [5, 10] },
  )
  await done.promise
  return { since, ends }
}

test('reconnects at once after an orderly end, and resumes after the latest notification', async () => {
  const { since, ends } = await attempts([
    (response) => response.end(line('open', 'o1')),
    (response) => response.end(line('message', 'm1') + line('message_clear', 'c1') + line('keepalive', 'k1')),
    (response) => response.end(),
  ])
  expect(since).toEqual(['none', 'none', 'c1'])
  expect(ends.map(([, delayMs]) => delayMs)).toEqual([0, 0, 0])
})

test('waits longer with each failure, and starts again after an accepted request', async () => {
  const refuse: Reply = (response) => response.writeHead(503).end()
  const cut: Reply = (response) => response.write(line('open', 'o1'), () => response.socket?.end())
  expect((await attempts([refuse, refuse, refuse, cut])).ends).toEqual([
    ['status 503', 5],
    ['status 503', 10],
    ['status 503', 10],
    ['aborted', 5],
  ])
})

test('gives up a silent stream', async () => {
  const { ends } = await attempts([(response) => response.write(line('open', 'o1'))], 200)
  expect(ends).toEqual([['read timeout', 5]])
})
