import { HoldfastError } from '@holdfast/api/contract/errors'
import { askToJoin } from '../../../cluster/join/ask-facility.ts'
import { decodeEdgeCode } from '../../../cluster/join/join-code.ts'
import { readEnvironment } from '../../../config/env.ts'
import { loadConfig } from '../../../config/load-config.ts'
import { keepCoreAddress } from '../../../data/core-address.ts'
import { type DataFolder, openDataFolder } from '../../../data/data-folder.ts'
import { NodeValues } from '../../../data/node-values.ts'
import { ownNames } from '../../../data/own-names.ts'
import { lineBounds } from '../../../edge/link/core-link.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { systemClock } from '../../../platform/clock.ts'
import { version } from '../../../platform/version.ts'
import { fingerprint } from '../../../trust/certificates.ts'
import { keepCourierKey, makeEdgeKey } from '../../../trust/edge-key.ts'
import { adoptTrust } from '../../../trust/files.ts'
import { certificateRequest } from './edge-trust.ts'

export interface EdgeJoinOptions {
  dataDir: string
  code: string
  nodeName: string
  /** The address at which clients reach this node, in addition to the machine's own addresses. */
  address?: string
}

interface JoinedEdge {
  facility: string
  edgeId: string
  isRelay: boolean
}

/**
 * Enrols a stopped node that is not set up as an edge node of the facility that issued the code. `serve` does the rest.
 * @throws HoldfastError `already-set-up`, `wrong-code`, …; UnreachableError; the data folder's errors
 */
export async function joinEdge(options: EdgeJoinOptions): Promise<JoinedEdge> {
  const { dataDir, nodeName } = options
  const { publicNames } = await loadConfig({ flags: { dataDir }, variables: readEnvironment().holdfast })
  const folder = await openDataFolder({
    dataDir,
    facility: 'Holdfast',
    nodeName,
    publicNames,
    clock: systemClock,
  })
  try {
    const { facility: known } = folder.identity
    if (known !== '' || folder.membership.read() !== null)
      throw new HoldfastError(
        'already-set-up',
        `${folder.path} already contains a node of ${known || 'a cluster'}: choose an empty folder.`,
      )
    return await enterAsEdge(folder, { ...options, publicNames })
  } finally {
    folder.close()
  }
}

/** Asks the core to admit this folder's node, which is not set up. It follows the core from its next start. @throws like `joinEdge` */
export async function enterAsEdge(
  folder: DataFolder,
  {
    code,
    nodeName,
    address,
    publicNames,
  }: Omit<EdgeJoinOptions, 'dataDir'> & { publicNames: readonly string[] },
): Promise<JoinedEdge> {
  const remoteAddress = decodeEdgeCode(code)
  // The key is stored first, so that a retry after a crash presents the same key.
  const key = await makeEdgeKey(folder.path)
  const names = ownNames(address === undefined ? publicNames : [...publicNames, address])
  const { request, webKey } = certificateRequest({ nodeName, ...names })
  const { edgeId, facility, ca, own } = await askToJoin(
    remoteAddress,
    ({ edges }) =>
      edges.join.mutate({ ...request, version, secret: remoteAddress.secret, key: key.thumbprint }),
    lineBounds,
  )
  if (fingerprint(ca).hex !== remoteAddress.caFingerprint)
    throw new HoldfastError(
      'wrong-code',
      'The CA of this facility was replaced; invite this edge node again.',
    )
  if (own !== null) {
    await adoptTrust(
      folder.path,
      {
        authority: { certificate: ca, key: null },
        issued: { certificate: own.certificate, key: webKey },
      },
      { nodeName, ...names, nowMs: systemClock.now() },
    )
    await keepCourierKey(folder.path, own.courierKey)
  }
  const urls = remoteAddress.members.map((member) => httpsUrl(member.address, member.httpsPort))
  // This last step is atomic: once it commits, the node is an edge node.
  folder.nodeDb.transaction(() => {
    folder.saveIdentity({ ...folder.identity, nodeName, facility })
    keepCoreAddress(new NodeValues(folder.nodeDb, systemClock), {
      edgeId,
      urls,
      ...(address !== undefined && { address }),
      ...(own === null && { relay: { nodes: [], authorities: ca } }),
    })
  })()
  return { facility, edgeId, isRelay: own === null }
}
