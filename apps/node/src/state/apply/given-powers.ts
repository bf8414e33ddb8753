/**
 * What an owner has prepared for others to carry out later: grants, and invitations of nodes, which get everything. It ends when
 * the person is no owner any more, or when somebody else may have had the account. So nobody keeps a way back by it.
 */
import type { Applying } from '../applying.ts'
import type { PersonRecord } from '../directory.ts'
import { dropEdgeInvitations } from './edges.ts'

export function dropGivenPowers(applying: Applying, { id, name }: Pick<PersonRecord, 'id' | 'name'>): void {
  applying.run('DELETE FROM "grant" WHERE createdBy = ?', id)
  applying.run('DELETE FROM invitation WHERE createdBy = ? AND usedAt IS NULL', name)
  dropEdgeInvitations(applying, name)
}
