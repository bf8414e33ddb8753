import { type CoreAddress, keepCoreAddress } from '../../../data/core-address.ts'
import type { Host } from '../../../data/host.ts'
import type { CoreNodes } from '../../../edge/link/relay-link.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { trustPaths } from '../../../trust/files.ts'
import { writePrivately } from '../../../trust/private-files.ts'

export type RelayAddress = CoreAddress & { relay: CoreNodes }

/** Holds a relay's knowledge of the core, and persists it for the next start: the core nodes' addresses, and their CAs. */
export class RelayCore {
  readonly name = 'home'
  readonly #host: Pick<Host, 'folder' | 'values' | 'logger'>
  #place: RelayAddress

  constructor(host: Pick<Host, 'folder' | 'values' | 'logger'>, place: RelayAddress) {
    this.#host = host
    this.#place = place
  }

  start(): Promise<void> {
    return this.#keepAuthorities()
  }

  readonly members = (): CoreNodes['nodes'] => this.#place.relay.nodes

  readonly authorities = (): string => this.#place.relay.authorities

  /** The URLs that the core has reported, followed by those from the invitation. */
  readonly urls = (): string[] => {
    const told = this.members().flatMap(({ address, httpsPort }) =>
      address === null || httpsPort === null ? [] : [httpsUrl(address, httpsPort)],
    )
    return [...new Set([...told, ...this.#place.urls])]
  }

  heard(relay: CoreNodes): void {
    const hasNewAuthority = relay.authorities !== this.authorities()
    this.#place = { ...this.#place, relay }
    if (hasNewAuthority) void this.#keepAuthorities()
    keepCoreAddress(this.#host.values, this.#place)
  }

  /** Writes the core's CAs to a file, with which local programs verify the certificate presented on the relay's port. */
  #keepAuthorities(): Promise<void> {
    const { folder, logger } = this.#host
    return writePrivately(trustPaths(folder.path).home, this.authorities()).catch((error: Error) =>
      logger.warn(error.message),
    )
  }
}
