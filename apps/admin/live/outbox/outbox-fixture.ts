import { SharedTable } from '../../lib/storage/shared-table.ts'
import { Outbox } from './outbox.ts'

/** A loaded outbox without a database. */
export function memoryOutbox(person = 'me'): Outbox {
  const table = new SharedTable(person)
  const outbox = new Outbox(person, table)
  table.store.setState({ isLoaded: true })
  return outbox
}
