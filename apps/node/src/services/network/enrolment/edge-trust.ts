import { isIP } from 'node:net'
import { hostOf } from '@holdfast/api/contract/domain'
import { type EdgeCertify, edgeNames } from '@holdfast/api/contract/edges'
import type { Authority } from '../../../data/authority.ts'
import type { CoreAddress } from '../../../data/core-address.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import { knownNames } from '../../../state/ca-change.ts'
import { createKeyPair } from '../../../trust/ca.ts'
import { keyHash, publicKeyText, renewalDue } from '../../../trust/certificates.ts'
import { keepCourierKey } from '../../../trust/edge-key.ts'
import { adoptTrust, type NodeNames, serves, trustPaths, writePair } from '../../../trust/files.ts'

/** Creates a key pair and the certificate request for the core. The private key never leaves this node. */
export function certificateRequest({ nodeName, hostnames, ipAddresses }: NodeNames): {
  request: EdgeCertify
  webKey: string
} {
  const { publicKey, privateKey } = createKeyPair()
  const addresses = [...hostnames, ...ipAddresses].slice(0, edgeNames)
  return { request: { nodeName, webKey: publicKeyText(publicKey), addresses }, webKey: privateKey }
}

/** Manages the certificate that an edge node presents to its clients. The core issues it, and renews it before it expires. */
export class EdgeTrust {
  readonly #core: Pick<Authority, 'folder' | 'directory'>
  readonly #log: Pick<EdgeLog, 'requests'>
  readonly #coreAddress: CoreAddress
  /** The last request that the core answered in this process. It is not repeated, since the core omits names that are already taken. */
  #asked = ''
  #wasOverlap = false

  constructor(
    core: Pick<Authority, 'folder' | 'directory'>,
    log: Pick<EdgeLog, 'requests'>,
    remoteAddress: CoreAddress,
  ) {
    this.#core = core
    this.#log = log
    this.#coreAddress = remoteAddress
  }

  /** The CAs that may have issued the core's certificate, as PEM. There are 2 while the CA is being replaced. */
  authorities(): string {
    const { folder, directory } = this.#core
    return folder.trust.authority.certificate + (directory.settings.get('ca')?.certificate ?? '')
  }

  /** @returns whether the certificate was replaced */
  async renew(nowMs: number): Promise<boolean> {
    const { folder, directory } = this.#core
    const { authority, node } = folder.trust
    const { domain, ca: change, isOverlap } = knownNames(directory, nowMs)
    const ca = change?.certificate ?? authority.certificate
    const { hostnames, ipAddresses } = folder.names()
    const { nodeName } = folder.identity
    const more = [
      ...(this.#coreAddress.address === undefined ? [] : [this.#coreAddress.address]),
      ...(domain === null ? [] : [hostOf(nodeName, domain)]),
    ]
    const names = {
      nodeName,
      hostnames: [...hostnames, ...more.filter((name) => isIP(name) === 0)],
      ipAddresses: [...ipAddresses, ...more.filter((name) => isIP(name) !== 0)],
    }
    const isPresent = keyHash(ca) === keyHash(authority.certificate)
    // Extra certificates are needed while the old and new CA overlap, and must be dropped when the overlap ends.
    const isPlain = !isOverlap && !this.#wasOverlap && folder.trust.former === null
    if (isPresent && isPlain && serves(node.certificate, ca, { ...names, nowMs })) return false
    const asked = JSON.stringify([keyHash(ca), isOverlap, names])
    if (asked === this.#asked && !renewalDue(node.certificate, nowMs)) return false
    const { request, webKey } = certificateRequest(names)
    const issued = await this.#log.requests.certify(request)
    if (issued === null) return false
    // The core node that answered may not have the new CA yet.
    if (keyHash(issued.ca) !== keyHash(ca)) return false
    this.#asked = asked
    this.#wasOverlap = isOverlap
    await adoptTrust(
      folder.path,
      {
        authority: { certificate: issued.ca, key: null },
        issued: { certificate: issued.certificate, key: webKey },
      },
      { ...names, nowMs },
    )
    for (const kind of ['domain', 'former'] as const) {
      const certificate = issued[kind]
      if (certificate) await writePair(trustPaths(folder.path)[kind], { certificate, key: webKey })
    }
    await keepCourierKey(folder.path, issued.courierKey)
    await folder.renewTrust(nowMs, knownNames(directory, nowMs))
    return true
  }
}
