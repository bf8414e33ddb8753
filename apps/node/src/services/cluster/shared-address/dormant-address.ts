import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { formatSharedAddress, type SharedAddressApi } from '@holdfast/api/contract/shared-address'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'

interface Options {
  directory: Pick<Directory, 'settings'>
  proposer: Pick<Proposer, 'propose'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
}

/** A single node that was restored from a cluster's backup has the shared address as a setting, but cannot hold it. */
export function dormantAddressPart({ directory, proposer, alerts }: Options): Part {
  const stored = () => directory.settings.get('cluster.shared-address')
  const findings = (): Finding[] => {
    const address = stored()?.address
    if (address === undefined || isRestoreDrill(directory)) return []
    const message = msg`No node holds the shared address ${address}, so its clients and equipment cannot connect. Create the cluster again (1 node suffices), or remove the shared address.`
    return [{ level: 'alert', code: 'shared-address', message }]
  }
  const raised = new AlertSet(alerts)
  const update = () => raised.replace(findings())
  const refuse = async () => {
    throw new HoldfastError('conflict', msg`A shared address needs a cluster. Create the cluster first.`)
  }
  const sharedAddress: SharedAddressApi = {
    get: () => {
      const shared = stored()
      return {
        address: shared && formatSharedAddress(shared),
        url: null,
        holders: [],
        nodes: [],
        ...withTexts({ problems: findings().map(({ message }) => message) }),
        tests: [],
      }
    },
    set: refuse,
    test: refuse,
    clear: async (caller) => {
      if (stored() !== null)
        await proposer.propose('sharedAddress.set', callerActor(caller), { shared: null })
    },
  }
  return {
    name: 'shared-address',
    api: { sharedAddress },
    start: update,
    committed: { setting: update },
    stop: () => raised.replace([]),
  }
}
