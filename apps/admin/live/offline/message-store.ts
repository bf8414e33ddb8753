/** The IndexedDB database of recent messages and open alarms. Keys are `[person, kind, id]`. */
import { createStore, type StoreApi, useStore } from 'zustand'
import { transact } from '../../lib/storage/databases.ts'
import { mayStore } from './stored-session.ts'

/** Only `outbox/upgrade.ts` reads the last 3. */
export type Kind = 'history' | 'alarms' | 'send' | 'draft' | 'answer'
/** `off`: policy forbids storage, or nobody is signed in. `failed`: the browser's storage is full or unavailable. */
export type StoreStatus = 'on' | 'off' | 'failed'

type Part = Kind | 'session' | 'outbox' | 'secret'

const failures = new Set<Part>()
let isEnabled = false

export const storeStatus: StoreApi<StoreStatus> = createStore<StoreStatus>(() => 'off')

export const useStoreStatus = (): StoreStatus => useStore(storeStatus)

function changeStatus(change: () => void): void {
  change()
  storeStatus.setState(failures.size > 0 ? 'failed' : isEnabled ? 'on' : 'off')
}

export function setStoreEnabled(enabled: boolean): void {
  changeStatus(() => {
    isEnabled = enabled
    if (!enabled) failures.clear()
  })
}

export function noteWrite(kind: Part, isStored: boolean): void {
  changeStatus(() => (isStored ? failures.delete(kind) : failures.add(kind)))
}

const rangeOf = (person: string, kind: Kind) => IDBKeyRange.bound([person, kind], [person, kind, []])

/** The rows of one kind in the order of their ids; null if the store cannot be read. */
export function readRows<Row>(person: string, kind: Kind): Promise<Row[] | null> {
  return transact<Row[]>('messages', 'readonly', (rows) => rows.getAll(rangeOf(person, kind))).catch(
    () => null,
  )
}

/**
 * Writes rows by id in one transaction; null deletes a row. The history is given up if that makes room for another kind.
 * @returns whether the rows are stored
 */
export async function writeRows(
  person: string,
  kind: Kind,
  changes: readonly (readonly [id: string, row: object | null])[],
): Promise<boolean> {
  if (!mayStore(person)) return false
  const write = () =>
    transact('messages', 'readwrite', (rows) => {
      // A sign-out in another tab may have come while the database was opening.
      for (const [id, row] of mayStore(person) ? changes : []) {
        if (row === null) rows.delete([person, kind, id])
        else rows.put(row, [person, kind, id])
      }
      return rows.count()
    }).then(
      () => true,
      () => false,
    )
  let isStored = await write()
  if (!isStored) {
    // An outdated history would also keep messages that were deleted since.
    await removeHistory(person)
    if (kind !== 'history') isStored = await write()
  }
  noteWrite(kind, isStored)
  return isStored
}

export async function removeHistory(person: string): Promise<void> {
  for (const kind of ['history', 'alarms'] as const)
    await transact('messages', 'readwrite', (rows) => rows.delete(rangeOf(person, kind))).catch(() => {})
}
