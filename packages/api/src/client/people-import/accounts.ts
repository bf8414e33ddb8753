/** Rows that are not active people, in staff lists and in exports of Active Directory (csvde, Get-ADUser, the console). */
import { cellOf, type Row } from './table.ts'
import { type Kind, keyOf, kindOf } from './titles.ts'

/** The meaning of each column. */
export type Kinds = readonly (Kind | undefined)[]

/** Bits of userAccountControl. */
const accountDisabled = 0x2
const trustOrComputer = 0x800 | 0x1000 | 0x2000

const yes = /^(true|t|yes|y|on|1|x|wahr|ja|j)$/
const no = /^(false|f|no|n|off|0|falsch|nein)$/
/** In a column "Status", these may be codes for something else. */
const statusCode = /^(f|n|off|0)$/
const unmarked = /^([-–]*|n\/?a|never|none|nie|unlocked|unblocked|entsperrt|(not|nicht)\s.*)$/i
const active = /^(enabled|active|aktiv|aktiviert)$/
const inactive =
  /^(account|user|konto|benutzer)?(disabled|inactive|notactive|notenabled|deactivated|suspended|blocked|locked|expired|terminated|left|leaver|former|retired|resigned|dismissed|archived|offboarded|deprovisioned|deleted|inaktiv|nichtaktiv|nichtaktiviert|deaktiviert|gesperrt|ausgeschieden|ausgetreten|ehemalig|geloescht)$/

const objectTypes: readonly (readonly [RegExp, string])[] = [
  [/^computer$/, 'a computer'],
  [/^(organi[sz]ationalunit|organisationseinheit)$/, 'an organisational unit'],
  [/^(group|gruppe)$|^(security|distribution)group|^(sicherheits|verteiler)gruppe/, 'a group'],
  [/^(contact|kontakt)$/, 'a contact'],
]

/** A spreadsheet may have added a thousands separator. */
const controlBits = (cell: string): number => Number(cell.replace(/[.,'\s](?=\d{3}\b)/g, ''))

export const isDirectoryExport = (kinds: Kinds): boolean =>
  (['distinguishedName', 'objectClass', 'samAccountName', 'accountControl'] as const).some((kind) =>
    kinds.includes(kind),
  )

/** The kind of object that a row describes, unless it is an enabled user: "a computer". */
export function otherObject(row: Row, kinds: Kinds): string | undefined {
  const value = (kind: Kind) => cellOf(row, kinds.indexOf(kind))
  // LDAP tools list all inherited classes, and a computer is a user too.
  const classes = value('objectClass').split(/[;,|]/).map(keyOf)
  const category = /^(?:CN=)?([^,]*)/i.exec(value('objectCategory'))?.[1] ?? ''
  const types = [...classes, keyOf(category), keyOf(value('objectType'))].filter((type) => type !== '')
  const known = objectTypes.find(([pattern]) => types.some((type) => pattern.test(type)))
  if (known !== undefined) return known[1]
  const control = controlBits(value('accountControl'))
  if (control & trustOrComputer || value('samAccountName').endsWith('$')) return 'a computer'
  if (/^OU=/i.test(value('distinguishedName'))) return 'an organisational unit'
  if (value('groupType') !== '') return 'a group'
  if (value('objectClass') !== '' && !classes.some((name) => /^(user|\w*person|posixaccount)$/.test(name)))
    return 'a directory object that is not a user'
  if (control & accountDisabled) return 'a disabled account'
  if (yes.test(keyOf(value('builtIn')))) return 'a built-in account'
  return undefined
}

/**
 * Reads a cell of the status column. Free text counts as active under "Status", and as a mark under "Disabled", such as a date or a
 * tick. Under "Enabled", a cell must say yes or no.
 * @returns undefined when the cell is unclear
 */
export function isActive(cell: string, kind: Kind | undefined): boolean | undefined {
  const key = keyOf(cell)
  // A remark may follow: "Inactive (since May)".
  const firstWord = keyOf(cell.split(/[^\p{L}]/u, 1)[0] ?? '')
  const says = (pattern: RegExp) => pattern.test(key) || (firstWord.length > 1 && pattern.test(firstWord))
  if (says(inactive)) return false
  if (active.test(key)) return true
  if (kind === 'disabled') return says(no) || unmarked.test(cell)
  if (kind === 'status') return !no.test(key) || statusCode.test(key)
  return yes.test(key) ? true : says(no) ? false : undefined
}

export const statusKinds = ['enabled', 'disabled', 'status'] as const

/** A column that can mark a person as disabled, also in Holdfast's own format. */
export interface StatusColumn {
  column: number
  kind: Kind
}

/** @param isChosen the user has chosen the status column or none, so only userAccountControl counts beside it */
export function statusColumns(header: Row, isChosen: boolean): StatusColumn[] {
  const wanted: readonly Kind[] = isChosen ? ['accountControl'] : [...statusKinds, 'accountControl']
  return header.cells.flatMap((title, column) => {
    const kind = kindOf(title)
    return kind !== undefined && wanted.includes(kind) ? [{ column, kind }] : []
  })
}

export const isMarkedDisabled = (row: Row, columns: readonly StatusColumn[]): boolean =>
  columns.some(({ column, kind }) =>
    kind === 'accountControl'
      ? (controlBits(cellOf(row, column)) & accountDisabled) !== 0
      : isActive(cellOf(row, column), kind) === false,
  )

/** csvde writes a value with non-ASCII letters as `X'hex'`, in UTF-8. Invalid bytes become U+FFFD, which no name may have. */
export function decodeHex(cell: string): string {
  const hex = /^X'([0-9a-f]{2,2000})'$/i.exec(cell)?.[1]
  if (hex === undefined) return cell
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
  return new TextDecoder().decode(bytes).trim()
}
