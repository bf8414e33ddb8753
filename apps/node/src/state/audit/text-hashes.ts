/**
 * No audit event has a hash of a text, because a short text is found by hashing guesses. A member of the previous release still
 * records these hashes, and all members must store the same event.
 */
import { hash } from 'node:crypto'
import type { Directory } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'

/** The fields of an edit's or a deletion's event that the previous release expects. */
export function textHashes(directory: Directory, before: string, after?: string): Record<string, string> {
  if (coreSupports(directory, 'auditWithoutHashes')) return {}
  return { before: hash('sha256', before), ...(after !== undefined && { after: hash('sha256', after) }) }
}

/** A fault without an alarm key is identified by the hash of its text (`faultKeyOf`), which the event leaves out. */
export const auditedFaultKey = <Key extends string | null | undefined>(
  directory: Directory,
  key: Key,
): Key | 'text:' =>
  key?.startsWith('text:') && coreSupports(directory, 'auditWithoutHashes') ? 'text:' : key
