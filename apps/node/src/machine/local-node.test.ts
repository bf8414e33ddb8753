import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { recordHost } from '../platform/listening-host.ts'
import { TestFacility } from '../services/operations/backup/backup-fixture.ts'
import { trustPaths } from '../trust/files.ts'
import { LocalNode } from './local-node.ts'
import { appliancePaths } from './paths.ts'

test('regression: local commands reach a node at the address on which it listens', async () => {
  await using facility = await TestFacility.make()
  const { dataDir } = facility
  const pem = readFileSync(trustPaths(dataDir).node)
  await using server = createServer({ key: pem, cert: pem }, (_, response) => response.end('{}'))
  await once(server.listen(0, '127.0.0.3'), 'listening')
  const node = new LocalNode({ ...appliancePaths(), node: dataDir }, (server.address() as AddressInfo).port)
  await recordHost(dataDir, '127.0.0.3')
  expect(await node.readiness()).toMatchObject({ ready: true })
  await recordHost(dataDir, '::')
  expect(await node.readiness()).toMatchObject({ ready: false })
})
