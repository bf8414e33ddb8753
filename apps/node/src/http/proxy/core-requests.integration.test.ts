import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, onTestFinished, test, vi } from 'vitest'
import { systemClock } from '../../platform/clock.ts'
import { createLogger } from '../../platform/logger.ts'
import { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { LinkQuota } from '../../services/messaging/budgets/link-quota.ts'
import { startHttp, testToken } from '../http-fixture.ts'
import { CoreRequests, type CoreRequestsOptions } from './core-requests.ts'

const headers = { authorization: `Bearer ${testToken}` }
/** The headers of a browser with a session. */
const signedIn = `Host: localhost\r\nOrigin: https://localhost\r\nCookie: __Host-holdfast=${testToken}`

/** What hands requests on over a line without a bound. */
function coreAt(connect: CoreRequestsOptions['connect']): CoreRequests {
  const logger = createLogger({ level: 'silent' })
  const budgets = new Budgets({ clock: systemClock, logger, factorOf: () => 1 })
  return new CoreRequests({
    connect,
    quota: new LinkQuota({ budgets, countsAddresses: true, capBytes: () => null }),
    isOpen: () => true,
    whenSilent: () => () => {},
    onSignIn: async () => {},
  })
}

/** The same, to a home that answers so. */
async function coreThat(answers: RequestListener): Promise<CoreRequests> {
  const answering = createServer(answers)
  await once(answering.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void answering.close().closeAllConnections())
  return coreAt(() => connect((answering.address() as AddressInfo).port, '127.0.0.1'))
}

test('regression: a call that an edge node does not hand on is refused as every call is, so that its program reads why', async () => {
  const busy = new HoldfastError('busy', 'The line has carried what it may in an hour.', { retryAfterMs: 5 })
  const core = coreAt(() => {
    throw busy
  })
  await using server = await startHttp({ remoteCore: core })
  const file = await server.call('/files/f_1', { headers })
  expect([file.status, file.headers['holdfast-error']]).toEqual([503, 'busy'])
  const { status, body } = await server.mutate('people.list', {}, headers)
  expect([status, JSON.parse(body).error]).toEqual([
    503,
    expect.objectContaining({ message: busy.message, data: expect.objectContaining({ holdfast: 'busy' }) }),
  ])
})

test('regression: a client of an edge node that leaves in the middle of an answer is no fault in its log', async () => {
  const core = await coreThat((_, response) => void response.write('the beginning'))
  const logger = createLogger({ level: 'silent' })
  const error = vi.spyOn(logger, 'error')
  const server = await startHttp({ remoteCore: core, logger })
  const client = await server.connectTls()
  client.write(`GET /files/f_1 HTTP/1.1\r\n${signedIn}\r\n\r\n`)
  await once(client, 'data')
  client.destroy()
  await server[Symbol.asyncDispose]()
  expect(error).not.toHaveBeenCalled()
})

test('regression: a request that announces a trailer and has none is handed on without it, and ends no process', async () => {
  const core = await coreThat((_, response) => void response.end())
  await using server = await startHttp({ remoteCore: core })
  const statusOf = async (line: string, rest: string) => {
    const client = await server.connectTls()
    client.write(`${line} HTTP/1.1\r\n${signedIn}\r\nTrailer: x\r\n${rest}`)
    const [answer] = await once(client, 'data')
    client.destroy()
    return String(answer).split(' ')[1]
  }
  expect(await statusOf('GET /files/f_1', '\r\n')).toBe('200')
  // The API has no socket, so an upgrade is not passed to the core.
  expect(await statusOf('GET /trpc', 'Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n')).toBe('404')
})

test('regression: who is over a budget at home loses the connection to the edge node, so that asking again costs a new one', async () => {
  const core = await coreThat((request, response) => {
    response.writeHead(request.url?.endsWith('over') ? 429 : 200).end()
  })
  await using server = await startHttp({ remoteCore: core })
  const client = await server.connectTls()
  const connectionAfter = async (path: string) => {
    client.write(`HEAD ${path} HTTP/1.1\r\n${signedIn}\r\n\r\n`)
    const [answer] = await once(client, 'data')
    return /^connection: (\S+)/im.exec(String(answer))?.[1]
  }
  expect(await connectionAfter('/files/within')).toBe('keep-alive')
  expect(await connectionAfter('/files/over')).toBe('close')
  client.destroy()
})
