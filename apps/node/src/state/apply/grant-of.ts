import { type Applying, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'

/** The grant with which an invitation is made, and ends; null: a person makes it. It may have been revoked since its use was counted. */
export function grantOf(applying: Applying, { grant }: Actor): string | null {
  if (grant === undefined) return null
  if (applying.get('SELECT 1 FROM "grant" WHERE id = ?', grant) === undefined)
    refuse('wrong-code', 'This grant was revoked.')
  return grant
}
