/**
 * Finds the withdrawals of access that a restored or rolled-back core is about to undo in this replica. The edge node only reports them:
 * if the core applied them on its word, an attacker who steals an edge node could suspend everybody.
 */
import { joinTexts, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import type { StateFrame, WireRecord } from '../link/protocol.ts'
import { columnsOf } from '../link/replicated-tables.ts'
import type { Replica } from './replica.ts'

/** People named in the alert, per kind. */
const namedPeople = 20

export interface UndoneWithdrawal {
  kind: 'status' | 'role' | 'account' | 'device'
  person: { id: string; displayName: string }
}

const rowOf = (kind: 'person' | 'device', values: unknown[]): Record<string, unknown> =>
  Object.fromEntries(columnsOf(kind).map((column, at) => [column, values[at]]))

function undoneBy(state: Pick<Replica, 'all'>, record: WireRecord): UndoneWithdrawal[] {
  if (record[0] === 'device') {
    const { id, status } = rowOf('device', record[1])
    if (status === 'revoked') return []
    const sql = `SELECT p.id, p.displayName FROM device d JOIN person p ON p.id = d.personId
      WHERE d.id = ? AND d.status = 'revoked'`
    return state.all<UndoneWithdrawal['person']>(sql, id).map((person) => ({ kind: 'device', person }))
  }
  if (record[0] !== 'person') return []
  const { id, displayName, status, role, updatedAt } = rowOf('person', record[1])
  const sql = 'SELECT status, role FROM person WHERE id = ? AND updatedAt > ?'
  return state.all<{ status: string; role: string }>(sql, id, updatedAt).map((newer) => {
    const person = { id: String(id), displayName: String(displayName) }
    if (newer.status !== status && newer.status !== 'active') return { kind: 'status', person }
    return { kind: newer.role === role ? 'account' : 'role', person }
  })
}

/** Call it before the frames are stored. Only a new timeline can undo anything; a corrected clock also lowers `updatedAt`. */
export const undoneWithdrawals = (
  state: Pick<Replica, 'all'>,
  frames: readonly StateFrame[],
): UndoneWithdrawal[] =>
  frames.some(({ all, branches }) => all !== undefined || branches !== undefined)
    ? frames.flatMap(({ records = [] }) => records.flatMap((record) => undoneBy(state, record)))
    : []

const sentences: Record<UndoneWithdrawal['kind'], (names: NodeText) => NodeText> = {
  status: (names) => msg`Suspended or erased: ${names}.`,
  role: (names) => msg`Role changed: ${names}.`,
  device: (names) => msg`Device revoked: ${names}.`,
  account: (names) => msg`Password or account changed: ${names}.`,
}

export function undoneWithdrawalsText(undone: readonly UndoneWithdrawal[]): NodeText {
  const lists = Object.entries(sentences).flatMap(([kind, sentence]) => {
    const people = new Map(
      undone.filter((each) => each.kind === kind).map(({ person }) => [person.id, person]),
    )
    const names = [...people.values()].slice(0, namedPeople).map(personValue)
    return people.size === 0
      ? []
      : sentence(joinTexts([...names, ...(people.size > namedPeople ? ['…'] : [])], ', '))
  })
  return joinTexts([
    msg`The core has lost changes that this edge node knew of. Check them, and repeat those that you need.`,
    ...lists,
  ])
}
