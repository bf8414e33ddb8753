import { msg } from '@holdfast/api/contract/node-text'
import { securityLimits } from '@holdfast/api/contract/security'
import { readEnvironment } from '../../../config/env.ts'
import type { Authority } from '../../../data/authority.ts'
import type { CallHandlers } from '../../../data/calls/relay-calls.ts'
import type { Host } from '../../../data/host.ts'
import type { Part } from '../../../data/part.ts'
import { diskRecoveryKey } from '../../../machine/boot/boot-status.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { version } from '../../../platform/version.ts'
import { diskKeyCall, factsCall, markSavedCall } from './calls.ts'
import { reportKeyUses } from './key-use-report.ts'
import { diskKeyState, machineSecurity, markDiskKeySaved, validBootStatus } from './machine-security.ts'
import { machineDestinations, type NodeNetwork } from './node-network.ts'

const checkMs = 60_000

/** On every node, including relays: answers the security calls, and raises the alerts about the disk's encryption. */
export function nodeSecurityPart(
  host: Pick<Host, 'folder' | 'alerts' | 'incidents'> & { nodeCalls: CallHandlers },
  network: () => NodeNetwork,
  proposer?: Authority['proposer'],
): Part {
  const { folder, alerts, nodeCalls } = host
  const { machineRoot } = readEnvironment()
  const paths = appliancePaths(machineRoot)

  async function updateAlerts(): Promise<void> {
    if ((await diskKeyState(paths)) === 'unsaved')
      alerts.raise(
        'warning',
        'disk-key-unsaved',
        msg`No owner has saved the disk recovery key. Without it, a cleared or replaced TPM locks the disk permanently. An owner can save it on the Security page.`,
      )
    else alerts.clear('disk-key-unsaved')
    if (validBootStatus(paths)?.encryption === 'recovery-key')
      alerts.raise(
        'alert',
        'disk-unlock',
        msg`The TPM is missing or faulty, so the next boot will wait for the disk recovery key. Repair or replace the TPM, then reboot and type the key at the console.`,
      )
    else alerts.clear('disk-unlock')
  }

  async function check(): Promise<void> {
    await updateAlerts()
    await reportKeyUses(paths, host, proposer)
  }

  nodeCalls.handle(factsCall, async () => {
    const machine = await machineSecurity(machineRoot, folder.path)
    const own = network()
    const destinations = [...own.destinations, ...machineDestinations(paths, machine.isAppliance)]
    return {
      version,
      ...machine,
      ...own,
      destinations: destinations.slice(0, securityLimits.destinationsPerNode),
    }
  })
  nodeCalls.handle(diskKeyCall, () => diskRecoveryKey(paths))
  nodeCalls.handle(markSavedCall, async ({ keyId }) => {
    await markDiskKeySaved(paths, keyId)
    await updateAlerts()
  })
  return {
    name: 'node-security',
    // The core fetches a relay's alerts as soon as its link is up, and then rarely.
    start: updateAlerts,
    jobs: [new Job({ name: 'disk-encryption', everyMs: checkMs, runsAtStart: true, run: check })],
  }
}
