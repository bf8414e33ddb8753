import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { acquireLock } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { encodeEdgeCode, encodeGrantCode, type FacilityCode } from '../../../cluster/join/join-code.ts'
import { createLogger } from '../../../platform/logger.ts'
import { version } from '../../../platform/version.ts'
import { fingerprint } from '../../../trust/certificates.ts'
import { createTrust } from '../../../trust/files.ts'
import { joinAsGateway } from './join-gateway.ts'

/** A node whose grant makes invitations, and which refuses who comes with one, each time for the next reason. */
async function startCore(refusals: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-gateway-'))
  const { authority, node } = await createTrust(folder, {
    ...{ facility: 'Pier', nodeName: 'one', hostnames: ['localhost'], ipAddresses: ['127.0.0.1'] },
    ...{ publicNames: [], nowMs: Date.now() },
  })
  const asked: string[] = []
  const reasons = [...refusals]
  const server = createServer({ key: node.key, cert: node.certificate }, (request, response) => {
    const path = request.url?.split('?')[0] ?? ''
    if (path === '/ca.pem') return void response.end(authority.certificate)
    response.setHeader('content-type', 'application/json')
    if (path === '/trpc/setup.state')
      return void response.end(JSON.stringify({ result: { data: { nodeName: 'one', version } } }))
    asked.push(path)
    if (path === '/trpc/grants.use')
      return void response.end(JSON.stringify({ result: { data: { code: encodeEdgeCode(code) } } }))
    const data = { holdfast: reasons.shift() }
    response.writeHead(503).end(JSON.stringify({ error: { message: 'no', code: -32000, data } }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close().closeAllConnections()
    rmSync(folder, { recursive: true })
  })
  const members = [{ address: '127.0.0.1', httpsPort: (server.address() as AddressInfo).port }]
  const code: FacilityCode = {
    ...{ members, caFingerprint: fingerprint(authority.certificate).hex, secret: 's'.repeat(32) },
  }
  const codeFile = join(folder, 'gateway-code')
  writeFileSync(codeFile, encodeGrantCode(code))
  const dataDir = mkdtempSync(join(folder, 'gateway-'))
  return {
    asked,
    dataDir,
    enter: () => joinAsGateway({ dataDir, codeFile, logger: createLogger({ level: 'silent' }) }),
  }
}

test('regression: a gateway keeps its invitation while home is busy, and asks for another one when that was replaced', async () => {
  const { asked, enter } = await startCore(['busy', 'wrong-code', 'forbidden'])
  await expect(enter()).rejects.toMatchObject({ code: 'forbidden' })
  const [use, join] = ['/trpc/grants.use', '/trpc/edges.join']
  expect(asked).toEqual([use, join, join, use, join])
})

test('regression: a gateway whose data folder cannot be used does not use up the grant', async () => {
  const { asked, dataDir, enter } = await startCore([])
  using _ = { [Symbol.dispose]: () => lock.release() }
  const lock = acquireLock(dataDir)
  await expect(enter()).rejects.toThrow(dataDir)
  expect(asked).toEqual(['/trpc/grants.use'])
})
