/** What a new node is given: enough to take part, and no key of an authority before it votes. */
import { generateKeyPairSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { decodeJoinCode } from '../../src/cluster/join/join-code.ts'
import { version } from '../../src/platform/version.ts'
import { startCluster } from '../cluster-harness.ts'
import { eventually } from '../harness.ts'

const guardMs = 300_000
const publicKey = () =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .publicKey.export({ type: 'spki', format: 'der' })
    .toString('base64')

test('regression: an admission holds no private key; a node that votes gets them from the others', {
  timeout: guardMs,
}, async () => {
  await using cluster = await startCluster(2)
  const [first, second] = cluster.nodes
  const authority = (dataDir = '') => readFileSync(join(dataDir, 'secrets/ca.pem'), 'utf8')
  await eventually('the second node has the key', async () =>
    authority(second?.dataDir).includes('PRIVATE KEY'),
  )
  expect(authority(second?.dataDir)).toBe(authority(first?.dataDir))
  // It issues certificates of its own from then on, with all its names.
  await eventually('its certificate has its own name', async () => {
    const { status } = await second!.http().call('/healthz')
    return status === 200 && second!.log.includes('the node has a new certificate')
  })

  const { code } = await cluster.api(first!).cluster.invite.mutate({})
  const candidate = {
    secret: decodeJoinCode(code).secret,
    nodeId: 'n_00000000000000000009',
    nodeName: 'stranger',
    version,
    ...{ address: '127.0.0.1', httpsPort: 1, peerPort: 2, raftPort: 3 },
  }
  const { admit } = first!.api().cluster
  await expect(admit.mutate(candidate)).rejects.toMatchObject({ code: 'bad-request' })
  await expect(admit.mutate({ ...candidate, publicKey: publicKey() })).rejects.toMatchObject({
    code: 'bad-request',
  })
  const admission = await admit.mutate({ ...candidate, publicKey: publicKey(), webKey: publicKey() })
  expect(admission.authority).toMatchObject({
    key: null,
    issued: expect.stringContaining('BEGIN CERTIFICATE'),
  })
  expect(JSON.stringify(admission)).not.toContain('PRIVATE KEY')
})
