/** The IndexedDB database of recent messages, drafts and unsent messages. Keys are `[person, kind, id]`. */
import { transact } from '../../lib/storage/databases.ts'
import { mayStore } from './stored-session.ts'

export type Kind = 'history' | 'send' | 'draft' | 'alarms' | 'answer'
/** `off`: policy forbids storage, or nobody is signed in. `failed`: the browser's storage is full or unavailable. */
export type StoreStatus = 'on' | 'off' | 'failed'

/** The store of a device that has just started may open late, with unsent messages in it. */
export const readAgainMs = 2_000

const failures = new Set<Kind | 'session'>()
let isEnabled = false
const listeners = new Set<() => void>()

export const storeStatus = (): StoreStatus => (failures.size > 0 ? 'failed' : isEnabled ? 'on' : 'off')

export function subscribeStoreStatus(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

function changeStatus(change: () => void): void {
  const before = storeStatus()
  change()
  if (storeStatus() !== before) for (const listener of listeners) listener()
}

export function setStoreEnabled(enabled: boolean): void {
  changeStatus(() => {
    isEnabled = enabled
    if (!enabled) failures.clear()
  })
}

export function noteWrite(kind: Kind | 'session', isStored: boolean): void {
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
 * Writes rows by id in one transaction; null deletes a row. The history is given up if that makes room for unsent text.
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
