/** An edge node on a machine that was installed like any other: its service runs already, and it is updated. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { appliancePaths } from '../../src/machine/paths.ts'
import { eventually, startNode } from '../harness.ts'

test('a new node becomes an edge node in its set-up, and lets clients in when the trial of an update is over', async () => {
  const machineRoot = mkdtempSync(join(tmpdir(), 'holdfast-machine-'))
  onTestFinished(() => rmSync(machineRoot, { recursive: true }))
  await using core = await startNode()
  const channel = await core.newChannel([await core.newPerson({ name: 'anna' })])
  const { code } = await core.owner.api.edges.invite.mutate({ name: 'pier' })
  await using pier = await startNode({ setUp: false, env: { HOLDFAST_MACHINE_ROOT: machineRoot } })
  const joined = await pier
    .api()
    .cluster.join.mutate({ setupCode: pier.setupCode ?? '', code, nodeName: 'pier' })
  expect(joined).toEqual({ facility: expect.any(String) })
  await eventually('it follows', async () => pier.log.includes('replicating from the core'))

  const { trial } = appliancePaths(machineRoot)
  mkdirSync(dirname(trial), { recursive: true })
  writeFileSync(trial, '')
  await pier.restart()
  // It has the CA of the facility now.
  await pier.start({ signInOwner: false })
  const readiness = async () => JSON.parse((await pier.http().call('/readyz')).body)
  expect(await readiness()).toMatchObject({ ready: false, onTrial: true })
  rmSync(trial)
  expect(await readiness()).toMatchObject({ ready: true })
  const anna = await eventually('the line is back', () => pier.signIn('anna').catch(() => null))
  expect(await (await pier.connect(anna)).say(channel, 'updated')).toMatchObject({ seq: 1 })
})
