import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../../trust/ca.ts'
import { RaftProbe } from './raft-probe.ts'

async function credentialsOfANode() {
  const nowMs = Date.now()
  const authority = await createAuthority({ facility: 'Test', permitted: null, nowMs })
  const { publicKey, privateKey } = createKeyPair()
  const names = { nodeName: 'node1', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate } = await issueNodeCertificate(authority, { ...names, publicKey, nowMs })
  return { ca: authority.certificate, certificate, key: privateKey }
}

test('regression: a member is asked every second over one connection, and one that refuses has no time', async () => {
  const credentials = await credentialsOfANode()
  let connections = 0
  let questions = 0
  const server = createServer({ key: credentials.key, cert: credentials.certificate }, (_, response) => {
    questions += 1
    response.end('{}')
  }).on('secureConnection', () => {
    connections += 1
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const probe = new RaftProbe({
    members: () => [{ id: '1', name: 'other', peerUrls: [`https://127.0.0.1:${port}`], learner: false }],
    nodeId: 'own',
    credentials: () => ({ ...credentials }),
    now: () => performance.now(),
  })
  try {
    for (let n = 1; n <= 5; n += 1)
      await expect
        .poll(() => {
          probe.look()
          return questions >= n
        })
        .toBe(true)
    expect(connections).toBe(1)
    expect(probe.answerMs('other')).not.toBeNull()
    server.close().closeAllConnections()
    await expect
      .poll(() => {
        probe.look()
        return probe.answerMs('other') === null
      })
      .toBe(true)
  } finally {
    probe.stop()
    server.close()
  }
})
