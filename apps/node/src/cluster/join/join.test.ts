import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../../../test/free-ports.ts'
import { openDataFolder } from '../../data/data-folder.ts'
import { copyHold, Holds, keptHolds } from '../../data/holds.ts'
import { NodeValues } from '../../data/node-values.ts'
import { Alerts } from '../../platform/alerts.ts'
import { systemClock } from '../../platform/clock.ts'
import { createInterconnect } from '../../trust/interconnect.ts'
import { joinCluster } from './join.ts'
import { encodeJoinCode } from './join-code.ts'

test('regression: a copy of a member that could not join does not take part in its place', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-join-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const open = () =>
    openDataFolder({ dataDir, facility: 'Pier', nodeName: 'one', publicNames: [], clock: systemClock })
  const copy = await open()
  const { nodeId } = copy.identity
  const names = { nodeName: nodeId, ...copy.names(), nowMs: Date.now() }
  await createInterconnect(dataDir, { ...names, facility: 'Pier' })
  const caFingerprint = copy.caFingerprint.hex
  copy.membership.write({
    ...{ generation: '1-a', address: '10.0.0.1', initialCluster: '', initialState: 'existing' },
    ...{ forceNew: false, peers: [], fencedBecause: null, joinedAt: 1 },
  })
  new Holds(new NodeValues(copy.nodeDb, systemClock), new Alerts(systemClock)).set(
    copyHold,
    'There is another.',
  )
  copy.close()

  const [httpsPort = 0] = await freePorts(1)
  const members = [{ address: '127.0.0.1', httpsPort }]
  const code = encodeJoinCode({ members, caFingerprint, secret: 's'.repeat(32) })
  await expect(joinCluster({ dataDir, code, nodeName: 'two' })).rejects.toThrow()

  const after = await open()
  const isHeld = copyHold in keptHolds(new NodeValues(after.nodeDb, systemClock))
  expect(isHeld || after.membership.read()?.fencedBecause !== null).toBe(true)
  expect(after.identity.nodeId === nodeId).toBe(isHeld)
  after.close()
})
