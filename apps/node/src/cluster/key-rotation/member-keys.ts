import type { DataFolder } from '../../data/data-folder.ts'
import type { EtcdCredentials } from '../../log/etcd/etcd-client.ts'
import type { PeerMaterial } from '../../peer/peer-tls.ts'
import type { Directory } from '../../state/directory.ts'
import { accepted, authorityId, type Interconnect } from '../../trust/interconnect.ts'

/** This node's credentials for connections to other members. They are read on each use, because they are rotated at run time. */
export class MemberKeys {
  readonly #folder: DataFolder

  constructor(folder: DataFolder) {
    this.#folder = folder
  }

  get #own(): Interconnect {
    const { interconnect } = this.#folder
    if (interconnect === null) throw new Error('This cluster member has no peer keys.')
    return interconnect
  }

  readonly forPeers = (): PeerMaterial => {
    const { node, authority } = this.#own
    return { key: node.key, certificate: node.certificate, authority: accepted(authority) }
  }

  readonly forEtcd = (): EtcdCredentials => {
    const { key, certificate, authority } = this.forPeers()
    return { ca: authority, certificate, key }
  }

  /** The latest rotation of the cluster CA, or null unless this node has adopted that CA. */
  rotation(directory: Directory | null): { id: string; no: number } | null {
    const rotation = directory === null ? null : directory.settings.get('interconnect')
    if (rotation === null || authorityId(this.#own.authority) !== rotation.id) return null
    return { id: rotation.id, no: rotation.no }
  }
}
