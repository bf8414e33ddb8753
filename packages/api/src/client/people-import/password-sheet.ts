/** The CSV file with the passwords of an import. */
import Papa from 'papaparse'
import type { PersonImport } from '../../contract/people.ts'
import { formulaSigns } from '../formula.ts'

const titles = ['name', 'displayName', 'role', 'password', 'id']
const formula = new RegExp(`^'*${formulaSigns}`)
const guard = new RegExp(`^'(?='*${formulaSigns})`)

/**
 * Everybody with their password, to be handed out. Importing the sheet resumes an interrupted import.
 * @param hasBom without a byte order mark, Excel reads the file in the local code page
 */
export function passwordSheet(people: readonly { person: PersonImport }[], hasBom = true): string {
  const rows = people.map(({ person }) => [
    person.name,
    // A spreadsheet would run what begins like a formula; what looks guarded is guarded as well, or it would lose that in an import.
    (person.displayName ?? person.name).replace(formula, "'$&"),
    person.role,
    person.password,
    person.id,
  ])
  return `${hasBom ? '\uFEFF' : ''}${Papa.unparse([titles, ...rows])}\r\n`
}

/** A display name of the sheet, without its protection against formulas. */
export const unguard = (displayName: string): string => displayName.replace(guard, '')
