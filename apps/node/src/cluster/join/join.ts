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
 * Makes a node that does not run, and is not set up or was a member before, a member of the cluster of the code; `serve` does the rest.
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
    leaveIfCopy(folder)
    const address = ownAddress(options.address, config.clusterAddress)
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
 * Whether the folder is of a node that was a member of this facility before; it may not know yet that it is none, and one that
 * still is one is refused by the others. What only its state has is set aside for the senders when it takes theirs.
 */
function returns(folder: DataFolder, code: string): boolean {
  return folder.membership.read() !== null && decodeJoinCode(code).caFingerprint === folder.caFingerprint.hex
}

/** A copy of a member joins beside it, as another node. */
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
