/** Somebody between a new node and the facility must not get the code: it would make them a node. */
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import {
  createAuthority,
  createKeyPair,
  issueNodeCertificate,
  type KeyedCertificate,
} from '../../trust/ca.ts'
import { fingerprint } from '../../trust/certificates.ts'
import { edgeUnit } from '../../trust/edge-mark.ts'
import { askFacility } from './ask-facility.ts'

const nowMs = Date.now()
const newAuthority = (facility: string) => createAuthority({ facility, permitted: null, nowMs })
const [ours, foreign] = [await newAuthority('Pier'), await newAuthority('Thief')]

/** Whether a server with a certificate of `issuer`, which offers this as its CA, is told the code. */
async function getsCode(issuer: KeyedCertificate, { offered = ours.certificate, isEdge = false } = {}) {
  const { publicKey, privateKey: key } = createKeyPair()
  const names = { nodeName: 'one', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate } = await issueNodeCertificate(issuer, {
    ...names,
    publicKey,
    nowMs,
    ...(isEdge && { unit: edgeUnit }),
  })
  let isTold = false
  const server = createServer({ key, cert: certificate }, ({ url }, response) => {
    isTold ||= url !== '/ca.pem'
    response.end(isTold ? '{"result":{"data":null}}' : offered)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => server.close().closeAllConnections())
  const members = [{ address: '127.0.0.1', httpsPort: (server.address() as AddressInfo).port }]
  const code = { members, caFingerprint: fingerprint(ours.certificate).hex, secret: 's'.repeat(32) }
  await askFacility(code, ({ grants }) => grants.use.mutate(code)).catch(() => {})
  return isTold
}

test('a node of the facility gets the code, and one of another facility does not', async () => {
  expect(await getsCode(ours)).toBe(true)
  expect(await getsCode(foreign, { offered: foreign.certificate })).toBe(false)
})

test('regression: a CA behind the one with the right fingerprint is not trusted', async () => {
  expect(await getsCode(foreign, { offered: ours.certificate + foreign.certificate })).toBe(false)
})

test('regression: the certificate of an edge node does not pass for that of a node at home', async () => {
  expect(await getsCode(ours, { isEdge: true })).toBe(false)
})
