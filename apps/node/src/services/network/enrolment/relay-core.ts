import { type HomePlace, keepHomePlace } from '../../../data/home-place.ts'
import type { Host } from '../../../data/host.ts'
import type { HomeNodes } from '../../../edge/link/relay-link.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { trustPaths } from '../../../trust/files.ts'
import { writePrivately } from '../../../trust/private-files.ts'

export type RelayPlace = HomePlace & { relay: HomeNodes }

/** What a relay knows of home, and keeps for its next start: where the nodes are, and by which CA it knows them. */
export class RelayCore {
  readonly name = 'home'
  readonly #host: Pick<Host, 'folder' | 'values' | 'logger'>
  #place: RelayPlace

  constructor(host: Pick<Host, 'folder' | 'values' | 'logger'>, place: RelayPlace) {
    this.#host = host
    this.#place = place
  }

  start(): Promise<void> {
    return this.#keepAuthorities()
  }

  readonly members = (): HomeNodes['nodes'] => this.#place.relay.nodes

  readonly authorities = (): string => this.#place.relay.authorities

  /** Those that home has told of, then those of the invitation. */
  readonly urls = (): string[] => {
    const told = this.members().flatMap(({ address, httpsPort }) =>
      address === null || httpsPort === null ? [] : [httpsUrl(address, httpsPort)],
    )
    return [...new Set([...told, ...this.#place.urls])]
  }

  heard(relay: HomeNodes): void {
    const hasNewAuthority = relay.authorities !== this.authorities()
    this.#place = { ...this.#place, relay }
    if (hasNewAuthority) void this.#keepAuthorities()
    keepHomePlace(this.#host.values, this.#place)
  }

  /** Programs on this machine check by them who answers at its port. */
  #keepAuthorities(): Promise<void> {
    const { folder, logger } = this.#host
    return writePrivately(trustPaths(folder.path).home, this.authorities()).catch((error: Error) =>
      logger.warn(error.message),
    )
  }
}
