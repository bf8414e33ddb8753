/** Decides which column supplies which field. A login name is permanent, so any doubt about its column rejects the file. */
import { roles } from '../../contract/policy.ts'
import { decodeHex, isDirectoryExport, type Kinds, statusKinds } from './accounts.ts'
import { isOwnFormat, isOwnTitle } from './own-format.ts'
import { cellOf, excerpt, type Problem, type Row } from './table.ts'
import { type Kind, keyOf, kindOf } from './titles.ts'

export const fields = ['name', 'displayName', 'firstName', 'lastName', 'role', 'password', 'status'] as const
export type Field = (typeof fields)[number]

export const fieldTitles: Record<Field, string> = {
  name: 'Login name',
  displayName: 'Display name',
  firstName: 'First name',
  lastName: 'Last name',
  role: 'Role',
  password: 'Password',
  status: 'Status',
}

/** As the choice for `name`: builds `anna.berg` from the first and the last name. */
export const firstDotLast = 'first.last'

/** By field: a title, `#3` for the third column, or the empty text for none. */
export type ColumnChoice = Partial<Record<Field, string>>

export interface Header extends Row {
  isOwnFormat: boolean
  /** The meaning of each column that is read without being chosen. */
  kinds: Kinds
}

export function readHeader(row: Row, choice: ColumnChoice): Header {
  const isOwn = choice.name === undefined && isOwnFormat(row)
  const kinds = row.cells.map((title) => (isOwn && !isOwnTitle(title) ? undefined : kindOf(title)))
  return { ...row, isOwnFormat: isOwn, kinds }
}

export interface Mapping {
  /** From 0. */
  columns: Partial<Record<Field, number>>
  isNameBuilt: boolean
  /** Supplies the display name of rows that have no other. */
  fullName: number | undefined
  problems: Problem[]
}

/** Per field, the kinds of title in the order of preference. `name` depends on the values as well. */
const preferred: Record<Exclude<Field, 'name'>, readonly Kind[]> = {
  displayName: ['displayName', 'fullName'],
  firstName: ['firstName'],
  lastName: ['lastName'],
  role: ['role', 'germanRole'],
  password: ['password', 'otherPassword'],
  status: statusKinds,
}

const hasSpace = (value: string): boolean => /\s/.test(value)
/** `aberg` and `1041`, but not `Berg` or a name in a script without capitals. */
export const looksLikeLogin = (value: string): boolean => !/[\s\p{Lu}\p{Lo}]/u.test(value)

/** @param rows those of people, without skipped ones */
export function mapColumns(header: Header, rows: readonly Row[], choice: ColumnChoice): Mapping {
  return new Mapper(header, rows, choice).map()
}

class Mapper {
  private readonly header: Header
  private readonly rows: readonly Row[]
  private readonly choice: ColumnChoice
  private readonly kinds: Kinds
  private readonly columns: Mapping['columns'] = {}
  private readonly problems: Problem[] = []

  constructor(header: Header, rows: readonly Row[], choice: ColumnChoice) {
    this.header = header
    this.rows = rows
    this.choice = choice
    this.kinds = header.kinds
  }

  map(): Mapping {
    const { choice, columns } = this
    const isNameBuilt = choice.name === firstDotLast
    for (const field of fields) {
      const chosen = choice[field]
      if (chosen !== undefined && chosen !== '' && !(field === 'name' && isNameBuilt))
        this.set(field, this.chosenColumn(chosen))
    }
    for (const field of fields)
      if (field !== 'name' && choice[field] === undefined) this.set(field, this.unused(...preferred[field]))
    if (choice.name === undefined) this.set('name', this.loginColumn())
    const fullName = this.placeOtherName()
    this.checkRoles()
    if (isNameBuilt && (columns.firstName === undefined || columns.lastName === undefined))
      this.doubt(`${firstDotLast} needs a column with first names and one with last names`)
    else if (!isNameBuilt && columns.name === undefined && this.problems.length === 0)
      this.doubt('no column has login names; title one "username", or choose their source')
    return { columns, isNameBuilt, fullName, problems: this.problems }
  }

  private set(field: Field, column: number | undefined): void {
    if (column !== undefined) this.columns[field] = column
  }

  private doubt(why: string, line = this.header.line): undefined {
    if (!this.problems.some((problem) => problem.why === why))
      this.problems.push({ line, why, option: 'columns' })
    return undefined
  }

  private title(column: number): string {
    return `${excerpt(cellOf(this.header, column))} (column ${column + 1})`
  }

  private values(column: number): string[] {
    return this.rows.map((row) => decodeHex(cellOf(row, column))).filter((value) => value !== '')
  }

  private differ(a: number, b: number): boolean {
    return this.rows.some((row) => cellOf(row, a).toLowerCase() !== cellOf(row, b).toLowerCase())
  }

  private chosenColumn(chosen: string): number | undefined {
    const { cells } = this.header
    const number = Number(/^#(\d+)$/.exec(chosen)?.[1])
    if (number >= 1 && number <= cells.length) return number - 1
    const found = cells.flatMap((title, column) => (keyOf(title) === keyOf(chosen) ? [column] : []))
    return found.length === 0 ? this.doubt(`there is no column ${excerpt(chosen)}`) : this.single(found)
  }

  /** The column of the first of these kinds that supplies no field yet. */
  private unused(...wanted: Kind[]): number | undefined {
    const used = Object.values(this.columns)
    for (const kind of wanted) {
      const found = this.kinds.flatMap((each, column) => (each === kind ? [column] : []))
      if (found.length === 0 || found.some((column) => used.includes(column))) continue
      // "Disabled" and "Locked" may differ, because a mark in either one skips the person.
      return kind === 'disabled' ? found[0] : this.single(found)
    }
    return undefined
  }

  /** Several columns of one meaning are harmless only when they agree, or all but one are empty. */
  private single(found: readonly number[]): number | undefined {
    const [first = found[0], ...others] = found.filter((column) => this.values(column).length > 0)
    const other = others.find((column) => this.differ(first!, column))
    if (other === undefined) return first
    return this.doubt(
      `${this.title(first!)} and ${this.title(other)} have the same meaning but different values; rename or choose one`,
    )
  }

  private loginColumn(): number | undefined {
    const account = this.unused('samAccountName')
    const hasObjects = this.kinds.includes('distinguishedName') || this.kinds.includes('objectClass')
    if (account !== undefined && hasObjects) return account
    const name = this.unused('name')
    if (this.header.isOwnFormat) return name
    const isLogin = name !== undefined && this.hasLoginNames(name)
    const either = (other: number) =>
      this.doubt(`both ${this.title(name!)} and ${this.title(other)} could be the login name; choose one`)

    const login = account ?? this.unused('login')
    if (login !== undefined && (login === account || this.values(login).length > 0)) {
      const isRival = name !== undefined && (isLogin || this.resemblesOwnFormat(name))
      return isRival && this.differ(name, login) ? either(login) : login
    }
    if (isLogin) return name
    const principal = this.unused('principalName')
    if (principal !== undefined) return principal
    const user = this.unused('user')
    const users = user === undefined ? [] : this.values(user)
    // Digits alone are rather staff numbers.
    if (user !== undefined && !users.some(hasSpace) && users.some((value) => /\D/.test(value)))
      return name === undefined || this.isPersonalName(name) || !this.differ(name, user) ? user : either(user)
    if (name === undefined) return login
    if (!this.isPersonalName(name)) return name
    const row = this.rows.find((each) => hasSpace(decodeHex(cellOf(each, name)))) ?? this.rows[0]
    return this.doubt(
      `${this.title(name)} has personal names such as ${excerpt(decodeHex(cellOf(row ?? this.header, name)))}, and no column has login names; add a column "username", or choose their source`,
      row?.line,
    )
  }

  /** Single words under the exact title `name`, or beside the title "Display name". */
  private resemblesOwnFormat(name: number): boolean {
    const values = this.values(name)
    const hasOwnTitle =
      cellOf(this.header, name) === 'name' || isOwnTitle(cellOf(this.header, this.columns.displayName))
    return hasOwnTitle && values.length > 0 && !values.some(hasSpace) && !this.isPersonalName(name)
  }

  /** Beside display names, as in Holdfast's own format, `ABerg` is a login name too. */
  private hasLoginNames(name: number): boolean {
    const values = this.values(name)
    if (values.every(looksLikeLogin)) return values.length > 0
    if (values.some(hasSpace) || isDirectoryExport(this.kinds)) return false
    const pairs = this.rows
      .map((row) => ({ login: cellOf(row, name), shown: cellOf(row, this.columns.displayName) }))
      .filter(({ login, shown }) => login !== '' && shown !== '')
    return pairs.length > 0 && !pairs.some(({ login, shown }) => shown.includes(login))
  }

  /** Whether the column "Name" has last names or full names, rather than login names. */
  private isPersonalName(name: number): boolean {
    const { firstName, lastName, displayName } = this.columns
    const values = this.values(name)
    if (values.length === 0) return false
    // Beside "First name" alone it is the last name, unless the display names show otherwise.
    const isShown = (row: Row) =>
      cellOf(row, name) !== '' && cellOf(row, displayName).includes(cellOf(row, name))
    if ((firstName === undefined) !== (lastName === undefined))
      return displayName === undefined || this.values(displayName).length === 0 || this.rows.some(isShown)
    if (!values.some(hasSpace)) return false
    if (firstName !== undefined || isDirectoryExport(this.kinds)) return true
    return displayName === undefined
  }

  /** A column "Name" that is not the login name completes the first or last name, or is the full name. */
  private placeOtherName(): number | undefined {
    const { choice, columns } = this
    if (choice.displayName !== undefined && columns.name !== undefined) return undefined
    const name = this.unused('name')
    if (name === undefined || this.values(name).every(looksLikeLogin)) return this.unused('commonName')
    const missing = (['firstName', 'lastName'] as const).filter((field) => columns[field] === undefined)
    const [half] = missing
    if (missing.length === 1 && half && choice[half] === undefined && !isDirectoryExport(this.kinds))
      columns[half] = name
    else if (missing.length > 0 && columns.displayName === undefined && choice.displayName === undefined)
      columns.displayName = name
    else return name
    return undefined
  }

  /** An office's "Role" often has job titles, and a crane's "Operator" must not become an operator of the facility. */
  private checkRoles(): void {
    const { role, name } = this.columns
    if (role === undefined || this.choice.role !== undefined) return
    const isEnglish = this.kinds[role] === 'role'
    const isBesideOwnName = this.choice.name === undefined && isOwnTitle(cellOf(this.header, name))
    if (cellOf(this.header, role) === 'role' || (isEnglish && isBesideOwnName)) return
    const roleOf = (row: Row): string => cellOf(row, role).toLowerCase()
    const isRole = (row: Row): boolean => roles.some((each) => each === roleOf(row))
    const reject = ({ line }: Row, why: string): void => {
      this.problems.push({ line, why, option: 'columns', field: 'role' })
    }
    // Under the English title, an unknown role refuses only its row.
    const unknown = isEnglish ? undefined : this.rows.find((row) => roleOf(row) !== '' && !isRole(row))
    if (unknown !== undefined) {
      reject(
        unknown,
        `${excerpt(cellOf(unknown, role))} in ${this.title(role)} is not one of the roles ${roles.join(', ')}; correct it, or choose no column for the role`,
      )
      return
    }
    const reported = new Set(['member'])
    for (const row of this.rows) {
      if (!isRole(row) || reported.has(roleOf(row))) continue
      reported.add(roleOf(row))
      reject(
        row,
        `${excerpt(cellOf(row, role))} in ${this.title(role)} would grant a staff role; choose this column as the role to grant it, or no column to add everyone as a member`,
      )
    }
  }
}
