import type { Directory } from '../../../state/directory.ts'
import { sourceOf } from '../../../state/sources.ts'
import { canRing } from '../rules/decide.ts'

/** What a protocol must know of a source before it has a report. */
export interface SourceTraits {
  /** Of input that declares none. */
  encoding?: string | undefined
  /** The source is set up to ring, so it also rings what cannot be read. */
  rings: boolean
}

export function traitsOf(directory: Pick<Directory, 'sources'>, programId: string): SourceTraits {
  const source = sourceOf(directory, programId)
  return { encoding: source.encoding, rings: canRing(source) }
}
