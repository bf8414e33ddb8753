import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { edgePath } from '../../../../edge/link/protocol.ts'
import { Alerts } from '../../../../platform/alerts.ts'
import { systemClock as clock } from '../../../../platform/clock.ts'
import { createLogger } from '../../../../platform/logger.ts'
import { VersionGuard } from '../../../../platform/version-window.ts'
import type { Directory } from '../../../../state/directory.ts'
import { DpopVerifier } from '../../../../trust/dpop.ts'
import { LinkHandshake } from './link-handshake.ts'

test('a site that is too old is refused as in an outage, with an alert, and is accepted after its update', async () => {
  const key = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const [alerts, logger] = [new Alerts(clock), createLogger({ level: 'silent' })]
  const handshake = new LinkHandshake({
    ...{ clock, logger, version: '0.6.0', versionGuard: new VersionGuard('0.6.0', alerts, logger) },
    budgets: { hold: () => () => {} },
    directory: { edges: new Map([['e_1', { id: 'e_1', name: 'pier', key: key.thumbprint }]]) } as Directory,
    dpop: new DpopVerifier(clock, () => null),
    sessions: { newest: async () => true },
    onKnown: async () => {},
  })
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => server.close())
  server.on('connection', (socket, request) =>
    handshake.accept(socket, { remote: '127.0.0.1' }, request.socket),
  )
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}${edgePath}`

  /** @returns the close code, or the frame after `follow` */
  async function follow(version: string, signer = key) {
    const socket = new WebSocket(`ws://${address}`)
    const hello = JSON.parse(String(await once(socket, 'message').then(([data]) => data)))
    expect(hello.version).toBe('0.6.0')
    const proof = await signer.proof({ htm: 'GET', htu: `https://${address}`, nonce: hello.nonce })
    socket.send(JSON.stringify({ t: 'follow', edge: 'e_1', version, proof }))
    const [answer] = await Promise.race([once(socket, 'close'), once(socket, 'message')])
    socket.terminate()
    return typeof answer === 'number' ? answer : JSON.parse(String(answer))
  }

  const otherKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  expect([await follow('0.4.0', otherKey), alerts.list()]).toEqual([closeCodes.revoked, []])
  expect(await follow('0.4.0')).toBe(closeCodes.shuttingDown)
  expect(alerts.list()).toMatchObject([
    { code: 'version-gap', message: expect.stringContaining('pier runs version 0.4.0, which is too old') },
  ])
  expect([await follow('0.5.0'), alerts.list()]).toEqual([{ t: 'known' }, []])
})
