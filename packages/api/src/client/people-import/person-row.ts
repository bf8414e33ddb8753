/** One row as a person. */
import { type PersonImport, personImport } from '../../contract/people.ts'
import { generatePassword } from '../made-password.ts'
import { decodeHex, isDirectoryExport, type Kinds } from './accounts.ts'
import type { Mapping } from './columns.ts'
import { unguard } from './password-sheet.ts'
import { cellOf, type Row, type RowReport } from './table.ts'

export interface PersonRow {
  /** In the file, from 1. */
  line: number
  person: PersonImport & { password: string }
  /** False: the password stood in the file. */
  isMade: boolean
}

export interface RowFormat extends Mapping {
  kinds: Kinds
  isOwnFormat: boolean
  /** The login name is `anna` of `anna@example.org` or `SITE\anna`. */
  dropsDomain: boolean
}

/** The id that a password sheet has for the row. Any other id, such as a staff number, is ignored. */
export function sheetIdOf(row: Row, kinds: Kinds): string | undefined {
  const id = cellOf(row, kinds.indexOf('id'))
  return /^p_[0-9a-z]{20}$/.test(id) ? id : undefined
}

export function personOf(row: Row, format: RowFormat): PersonRow | RowReport {
  const { line } = row
  const { columns, kinds } = format
  const text = (column: number | undefined) => decodeHex(cellOf(row, column))
  const [first, last] = [text(columns.firstName), text(columns.lastName)]
  if (format.isNameBuilt && (first === '' || last === ''))
    return { line, why: 'name: needs both a first and a last name' }
  const typed = text(columns.name)
  const name = format.isNameBuilt
    ? `${first}.${last}`.replaceAll(/['’]/g, '')
    : format.dropsDomain
      ? typed.replace(/^[^\\]*\\/, '').split('@')[0]!
      : typed
  const id = sheetIdOf(row, kinds)
  const shown =
    text(columns.displayName) ||
    (first !== '' && last !== '' ? fullName(first, last) : '') ||
    text(format.fullName) ||
    (!format.isOwnFormat && /\s/.test(name) ? name : first || last)
  if (shown.includes('?') && isDirectoryExport(kinds))
    return {
      line,
      why: 'displayName: the export has replaced letters with "?"; repeat it with Export-Csv -Encoding UTF8',
    }
  const given = cellOf(row, columns.password)
  const password = given || generatePassword()
  const parsed = personImport.safeParse({
    id: id ?? newPersonId(),
    name,
    displayName: (id === undefined ? shown : unguard(shown)) || undefined,
    // Never decoded or translated: `mayNameStaff` in contract/policy.ts must see a staff role in the raw text.
    role: cellOf(row, columns.role).toLowerCase() || undefined,
    password,
    mustChange: true,
  })
  if (parsed.success) return { line, person: { ...parsed.data, password }, isMade: given === '' }
  // An empty name also fails the pattern; the first fault of each field is enough.
  const faults = parsed.error.issues.filter(
    (issue, index, all) => all.findIndex((other) => other.path[0] === issue.path[0]) === index,
  )
  return { line, why: faults.map((issue) => `${issue.path.join('.')}: ${issue.message}`).join('; ') }
}

/** A column "Name" beside "First name" may have the full name already. */
const fullName = (first: string, last: string): string =>
  last.startsWith(`${first} `) || last.endsWith(`, ${first}`) ? last : `${first} ${last}`

/** The values that depend on the file's encoding, for the user to check. Passwords are mentioned, not shown. */
export function encodedSamples(people: readonly PersonRow[]): string[] {
  const isEncoded = (text = '') => /\P{ASCII}/u.test(text)
  return people.flatMap(({ person: { name, displayName, password } }) => {
    const sample = [displayName, name].find(isEncoded)
    return sample ?? (isEncoded(password) ? `${name} (with special characters in the password)` : [])
  })
}

const idTail = 11

/** As the nodes make them: milliseconds and chance, in base 36. */
function newPersonId(): string {
  const tail = Array.from(crypto.getRandomValues(new Uint32Array(idTail)), (value) =>
    (value % 36).toString(36),
  )
  return `p_${Date.now().toString(36).padStart(9, '0')}${tail.join('')}`
}
