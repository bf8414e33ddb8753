import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openDataFolder } from '../../../../data/data-folder.ts'
import { systemClock } from '../../../../platform/clock.ts'
import type { Directory } from '../../../../state/directory.ts'
import { TestMachine } from '../../../../state/machine-fixture.ts'
import { hostnamesOf } from '../../../../trust/certificates.ts'
import { certificateRequest } from '../../enrolment/edge-trust.ts'
import { edgeCertificates } from './edge-certificate.ts'

test('only a gateway gets the public names of a node, and not even that one the name by which nodes reach it', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-edge-names-'))
  const publicNames = ['chat.example.lan', 'log.example.lan']
  const folder = await openDataFolder({
    dataDir,
    facility: 'Test',
    nodeName: 'home',
    publicNames,
    clock: systemClock,
  })
  onTestFinished(() => {
    folder.close()
    rmSync(dataDir, { recursive: true })
  })
  const namesOf = async (isGateway: boolean) => {
    const edges = new Map([['e', { id: 'e', name: 'pier', isGateway }]])
    using empty = new TestMachine()
    const { settings } = empty.machine.directory
    const { certificate } = await edgeCertificates({
      ...{ folder, edge: 'e', nowMs: systemClock.now() },
      directory: { edges, nodes: new Map(), settings } as unknown as Directory,
      config: { publicNames, clusterAddress: 'log.example.lan' },
      value: certificateRequest({ nodeName: 'pier', hostnames: publicNames, ipAddresses: [] }).request,
    })
    return hostnamesOf(certificate).filter((name) => publicNames.includes(name))
  }
  expect(await namesOf(true)).toEqual(['chat.example.lan'])
  expect(await namesOf(false)).toEqual([])
})
