import { HoldfastError } from '@holdfast/api/contract/errors'
import { readEnvironment } from '../../config/env.ts'
import { loadConfig } from '../../config/load-config.ts'
import { type DataFolder, openDataFolder } from '../../data/data-folder.ts'
import { copyHold, Holds } from '../../data/holds.ts'
import { NodeValues } from '../../data/node-values.ts'
import { ownAddress } from '../../platform/addresses.ts'
import { Alerts } from '../../platform/alerts.ts'
import { systemClock } from '../../platform/clock.ts'
import { version } from '../../platform/version.ts'
import { assertMemberServices } from '../membership/member-services.ts'
import { enterCluster } from './admission.ts'
import { decodeJoinCode } from './join-code.ts'
import { leaveOriginal } from './leave-original.ts'

export interface JoinOptions {
  dataDir: string
  code: string
  nodeName: string
  /** Where the other nodes reach this one; its first LAN address when absent. */
  address?: string
  /** Told why the cluster does not admit the node yet; the request is repeated for a while. */
  onWait?: (reason: string) => void
  /** Ports that this node is going to use, where they differ from its settings. */
  ports?: { httpsPort?: number; peerPort?: number; raftPort?: number }
}

/**
 * Joins a stopped node to the cluster that issued the code. The node must be new or a former member. `serve` does the rest.
 * @throws HoldfastError `already-set-up`, `wrong-code`, …; UnreachableError; the data folder's errors
 */
export async function joinCluster(options: JoinOptions): Promise<{ facility: string; nodeId: string }> {
  const { dataDir, code, nodeName, ports } = options
  const config = await loadConfig({ flags: { dataDir }, variables: readEnvironment().holdfast })
  const folder = await openDataFolder({
    dataDir,
    facility: 'Holdfast',
    nodeName,
    publicNames: config.publicNames,
    clock: systemClock,
  })
  try {
    const { facility: known } = folder.identity
    if ((known !== '' || folder.membership.read() !== null) && !returns(folder, code))
      throw new HoldfastError(
        'already-set-up',
        `${folder.path} already contains a node of ${known || 'a cluster'}: choose an empty folder.`,
      )
    assertMemberServices(config.services)
    const address = ownAddress(options.address, config)
    leaveIfCopy(folder)
    const place = {
      nodeName,
      version,
      address,
      httpsPort: ports?.httpsPort ?? config.port,
      peerPort: ports?.peerPort ?? config.peerPort,
      raftPort: ports?.raftPort ?? config.raftPort,
    }
    const { onWait } = options
    const admission = await enterCluster(folder, code, place, {
      nowMs: systemClock.now(),
      ...(onWait && { onWait }),
    })
    return { facility: admission.facility, nodeId: folder.identity.nodeId }
  } finally {
    folder.close()
  }
}

/**
 * Whether the folder belongs to a former member of this facility. The node may not know of its removal, so that is not checked here:
 * the cluster rejects a node that is still a member. Messages that only this node has are returned to their senders as undelivered
 * when it installs the cluster's state.
 */
function returns(folder: DataFolder, code: string): boolean {
  return folder.membership.read() !== null && decodeJoinCode(code).caFingerprint === folder.caFingerprint.hex
}

/** A clone of a member joins as a separate node, with a new id. */
function leaveIfCopy(folder: DataFolder): void {
  const values = new NodeValues(folder.nodeDb, systemClock)
  const holds = new Holds(values, new Alerts(systemClock))
  if (!holds.has(copyHold)) return
  folder.nodeDb.transaction(() => {
    folder.identity.nodeId = leaveOriginal(folder)
    values.remove(copyHold)
    holds.release(copyHold)
  })()
}
