import { isIP } from 'node:net'
import { hostOf } from '@holdfast/api/contract/domain'
import { type EdgeCertify, edgeNames } from '@holdfast/api/contract/edges'
import type { Authority } from '../../../data/authority.ts'
import type { HomePlace } from '../../../data/home-place.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import { knownNames } from '../../../state/ca-change.ts'
import { createKeyPair } from '../../../trust/ca.ts'
import { keyHash, publicKeyText, renewalDue } from '../../../trust/certificates.ts'
import { keepCourierKey } from '../../../trust/edge-key.ts'
import { adoptTrust, type NodeNames, serves, trustPaths, writePair } from '../../../trust/files.ts'

/** What home is asked for, with a new key, which stays here. */
export function certificateRequest({ nodeName, hostnames, ipAddresses }: NodeNames): {
  request: EdgeCertify
  webKey: string
} {
  const { publicKey, privateKey } = createKeyPair()
  const addresses = [...hostnames, ...ipAddresses].slice(0, edgeNames)
  return { request: { nodeName, webKey: publicKeyText(publicKey), addresses }, webKey: privateKey }
}

/** The certificate with which an edge node serves its clients: home issues it, and the next one before it ends. */
export class EdgeTrust {
  readonly #core: Pick<Authority, 'folder' | 'directory'>
  readonly #log: Pick<EdgeLog, 'requests'>
  readonly #home: HomePlace
  /** What home has answered to since the start: it leaves out names that are taken. */
  #asked = ''
  #wasOverlap = false

  constructor(
    core: Pick<Authority, 'folder' | 'directory'>,
    log: Pick<EdgeLog, 'requests'>,
    home: HomePlace,
  ) {
    this.#core = core
    this.#log = log
    this.#home = home
  }

  /** PEM of the authorities that home's certificate may be of: two while the CA is replaced. */
  authorities(): string {
    const { folder, directory } = this.#core
    return folder.trust.authority.certificate + (directory.settings.get('ca')?.certificate ?? '')
  }

  /** @returns whether there is another certificate */
  async renew(nowMs: number): Promise<boolean> {
    const { folder, directory } = this.#core
    const { authority, node } = folder.trust
    const { domain, ca: change, isOverlap } = knownNames(directory, nowMs)
    const ca = change?.certificate ?? authority.certificate
    const { hostnames, ipAddresses } = folder.names()
    const { nodeName } = folder.identity
    const more = [
      ...(this.#home.address === undefined ? [] : [this.#home.address]),
      ...(domain === null ? [] : [hostOf(nodeName, domain)]),
    ]
    const names = {
      nodeName,
      hostnames: [...hostnames, ...more.filter((name) => isIP(name) === 0)],
      ipAddresses: [...ipAddresses, ...more.filter((name) => isIP(name) !== 0)],
    }
    const isPresent = keyHash(ca) === keyHash(authority.certificate)
    // An overlap has more certificates, and its end fewer.
    const isPlain = !isOverlap && !this.#wasOverlap && folder.trust.former === null
    if (isPresent && isPlain && serves(node.certificate, ca, { ...names, nowMs })) return false
    const asked = JSON.stringify([keyHash(ca), isOverlap, names])
    if (asked === this.#asked && !renewalDue(node.certificate, nowMs)) return false
    const { request, webKey } = certificateRequest(names)
    const issued = await this.#log.requests.certify(request)
    if (issued === null) return false
    // A node at home may not have the new CA yet.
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
