/** The column titles that the import knows, and the search for the header row. */
import { filledCells, type Row } from './table.ts'

/** `Display Name`, `display_name` and `DISPLAYNAME*` have one key; so have `Vollständig` and `Vollstaendig`. */
export const keyOf = (title: string): string =>
  title
    .slice(0, 200)
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[äöü]/g, (letter) => `${letter.normalize('NFD')[0]}e`)
    .replaceAll(/[^\p{L}\p{N}]/gu, '')

const titles = {
  /** A login name in Holdfast's own format; elsewhere a full name or a last name. */
  name: 'name',
  samAccountName:
    'sAMAccountName; Pre-Windows 2000 logon name; User logon name (pre-Windows 2000); Prä-Windows 2000-Anmeldename; Benutzeranmeldename (Prä-Windows 2000)',
  login:
    'Username; Login; Login name; Login ID; Logon; Logon name; Sign-in name; Account name; Benutzername; Nutzername; Anmeldename; Kontoname; Benutzerkennung; Benutzerkonto',
  /** Often a login name, but also a staff number or a full name. */
  user: 'User; User ID; UID; Benutzer; Benutzer-ID; Nutzer; Kennung',
  principalName: 'userPrincipalName; UPN; User logon name; Benutzerprinzipalname; Benutzeranmeldename',
  displayName: 'Display name; Anzeigename; Angezeigter Name',
  fullName:
    'Full name; Real name; Employee name; Staff name; First and last name; Last name, first name; Vollständiger Name; Voller Name; Vor- und Nachname; Name, Vorname; Nachname, Vorname; Vorname Name; Vorname Nachname; Mitarbeitername',
  commonName: 'cn',
  firstName:
    'First name; First names; Given name; Given names; Forename; Forenames; Vorname; Vornamen; Rufname',
  lastName: 'Last name; Surname; Family name; sn; Nachname; Familienname; Zuname',
  email: 'E-mail; E-mail address; Mail; E-Mail-Adresse; Mailadresse',
  role: 'Role',
  germanRole: 'Rolle',
  password: 'Password',
  otherPassword: 'Initial password; Passwort; Kennwort; Startpasswort; Initialpasswort',
  id: 'ID',
  enabled: 'Enabled; Account enabled; Active; Is active; Aktiv; Aktiviert',
  disabled:
    'Disabled; Account disabled; Inactive; Deactivated; Suspended; Blocked; Locked; nsAccountLock; Block credential; Deaktiviert; Inaktiv; Gesperrt',
  status: 'Status; Account status; User status; Employee status; Employment status; Kontostatus',
  distinguishedName: 'DN; distinguishedName',
  objectClass: 'objectClass',
  objectCategory: 'objectCategory',
  objectType: 'Type; Object type; Typ; Objekttyp',
  groupType: 'groupType; GroupCategory; GroupScope',
  accountControl: 'userAccountControl',
  builtIn: 'isCriticalSystemObject',
} as const

/** The meaning of a title. */
export type Kind = keyof typeof titles

const kinds = new Map(
  (Object.keys(titles) as Kind[]).flatMap((kind) =>
    titles[kind].split(';').map((title) => [keyOf(title), kind] as const),
  ),
)

export const kindOf = (title: string): Kind | undefined =>
  kinds.get(keyOf(title).replace(/(required|optional|readonly|pflichtfeld)$/, ''))

export const nameKinds: readonly Kind[] = [
  'name',
  'samAccountName',
  'login',
  'user',
  'principalName',
  'displayName',
  'fullName',
  'commonName',
  'firstName',
  'lastName',
]

/** The header is among this many first rows. */
export const headerSearchRows = 50

/**
 * The number of different known titles in a row; 0 unless one of them is about a name.
 * @param chosen titles that the user has named
 */
export function headerScore(row: Row, chosen: readonly string[] = []): number {
  const found = new Set(row.cells.flatMap((cell) => kindOf(cell) ?? []))
  const keys = chosen.map(keyOf).filter((key) => key !== '')
  const named = keys.length === 0 ? [] : row.cells.filter((cell) => keys.includes(keyOf(cell)))
  if (named.length === 0 && !nameKinds.some((kind) => found.has(kind))) return 0
  // In `anna,Anna Berg,User` the only known word is a role.
  const [, ...later] = row.cells.filter((cell) => cell.trim() !== '')
  const isRole = found.size === 1 && later.some((cell) => /^(user|benutzer|nutzer)$/.test(keyOf(cell)))
  if (named.length === 0 && isRole) return 0
  return found.size + named.filter((cell) => kindOf(cell) === undefined).length
}

/** The first row with titles. A later, better row does not win: the people above it would be lost. */
export function findHeader(rows: readonly Row[], chosen: readonly string[] = []): Row | undefined {
  const candidates = rows.slice(0, headerSearchRows).filter((row) => headerScore(row, chosen) > 0)
  return candidates.find((row, index) => {
    const next = candidates[index + 1]
    if (next === undefined || headerScore(row, chosen) > 1 || headerScore(next, chosen) < 2) return true
    // "User" as a heading directly above the header, or "Name:" as the label of a form field.
    const isHeading = filledCells(row) === 1 && rows[rows.indexOf(row) + 1] === next
    return !isHeading && !row.cells.some((cell) => cell.trim().endsWith(':'))
  })
}
