/** The CA that people's systems trust has taken the place of another one. Replicated, for every node to follow. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import { issuedBy } from '../trust/certificates.ts'
import { certainTime } from './agreed-time.ts'
import type { Directory } from './directory.ts'
import type { Setting } from './settings/table.ts'
import { sharedAddressOf } from './shared-address.ts'

export type CaChange = Setting<'ca'>

export const beingReplaced = () =>
  new HoldfastError(
    'conflict',
    'The CA is already being replaced: wait until the overlap ends, or end it now.',
  )

/** What the state says of the facility's names and its CA. */
export interface KnownNames {
  domain: string | null
  ca: CaChange | null
  /** Systems that know only the CA before are served. */
  isOverlap: boolean
  /** Where clients reach relays: they hand on connections to any node, which has to have these names. */
  relays?: readonly { name: string; names: readonly string[] }[]
  /** Every member needs it in its certificate before it becomes the holder. */
  sharedAddress?: string | undefined
}

/** @param now only until the facility's time is certain: a clock that is ahead ends nothing */
export function knownNames(directory: Directory, now: number): KnownNames {
  const ca = directory.settings.get('ca')
  const isOverlap = ca !== null && (certainTime(directory) ?? now) < ca.endsAt
  const relays = [...directory.edges.values()].filter(({ isRelay, key }) => isRelay && key !== null)
  const sharedAddress = sharedAddressOf(directory)?.address
  return { domain: directory.settings.get('domain'), ca, isOverlap, relays, sharedAddress }
}

/** What a node shows behind its certificate, so that systems which know only the CA before take it; PEM, or empty. */
export const bridgeFor = (certificate: string, { ca, isOverlap }: KnownNames): string =>
  isOverlap && ca !== null && issuedBy(certificate, ca.certificate) ? ca.bridge : ''
