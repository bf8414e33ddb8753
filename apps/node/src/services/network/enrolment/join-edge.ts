import { HoldfastError } from '@holdfast/api/contract/errors'
import { askToJoin } from '../../../cluster/join/ask-facility.ts'
import { decodeEdgeCode } from '../../../cluster/join/join-code.ts'
import { readEnvironment } from '../../../config/env.ts'
import { loadConfig } from '../../../config/load-config.ts'
import { type DataFolder, openDataFolder } from '../../../data/data-folder.ts'
import { keepHomePlace } from '../../../data/home-place.ts'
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
  /** Where clients reach this node, beside the addresses that the machine has. */
  address?: string
}

interface JoinedEdge {
  facility: string
  edgeId: string
  isRelay: boolean
}

/**
 * Makes a node that does not run, and is not set up, an edge node of the facility of the code; `serve` does the rest.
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

/** Has the node of this folder, which is not set up, let in by home; it follows when it starts the next time. @throws as `joinEdge` */
export async function enterAsEdge(
  folder: DataFolder,
  {
    code,
    nodeName,
    address,
    publicNames,
  }: Omit<EdgeJoinOptions, 'dataDir'> & { publicNames: readonly string[] },
): Promise<JoinedEdge> {
  const home = decodeEdgeCode(code)
  // If this process ends before it is let in, the next one comes with the same key.
  const key = await makeEdgeKey(folder.path)
  const names = ownNames(address === undefined ? publicNames : [...publicNames, address])
  const { request, webKey } = certificateRequest({ nodeName, ...names })
  const { edgeId, facility, ca, own } = await askToJoin(
    home,
    ({ edges }) => edges.join.mutate({ ...request, version, secret: home.secret, key: key.thumbprint }),
    lineBounds,
  )
  if (fingerprint(ca).hex !== home.caFingerprint)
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
  const urls = home.members.map((member) => httpsUrl(member.address, member.httpsPort))
  // The last step, and atomic: from here on this is an edge node.
  folder.nodeDb.transaction(() => {
    folder.saveIdentity({ ...folder.identity, nodeName, facility })
    keepHomePlace(new NodeValues(folder.nodeDb, systemClock), {
      edgeId,
      urls,
      ...(address !== undefined && { address }),
      ...(own === null && { relay: { nodes: [], authorities: ca } }),
    })
  })()
  return { facility, edgeId, isRelay: own === null }
}
