/** Lists of people as spreadsheets save them (CSV, RFC 4180), and the sheet with their passwords. */
import Papa from 'papaparse'
import { type PersonImport, personImport } from '../contract/people.ts'
import { formulaSigns } from './formula.ts'
import { generatePassword } from './made-password.ts'

const columns = ['name', 'displayName', 'role', 'password', 'id'] as const
type Column = (typeof columns)[number]

export interface PersonRow {
  /** In the file, from 1. */
  line: number
  person: PersonImport & { password: string }
  /** False: the password stood in the file. */
  isMade: boolean
}

export interface PeopleFile {
  people: PersonRow[]
  refused: { line: number; why: string }[]
  /** Titles of columns that mean nothing here. */
  ignored: string[]
  /** The file is a password sheet of an earlier import. */
  isSheet?: true
}

/**
 * Reads a list whose first line names the columns: `name` and, if there are any, `displayName`, `role`, `password`. Separators are
 * commas, semicolons or tabs. Who has no password gets one.
 */
export function readPeopleFile(text: string): PeopleFile {
  const { body, separator, skipped } = separatorOf(text)
  const rows = parse(body, separator)
  const titles = rows.shift()?.fields ?? []
  const places = new Map(titles.map((title, index) => [keyOf(title), index]))
  if (!places.has('name')) {
    const why = `the first line must name the columns: ${columns.slice(0, 4).join(',')}`
    return { people: [], refused: [{ line: 1, why }], ignored: [] }
  }
  const file: PeopleFile = { people: [], refused: [], ignored: [] }
  const known = new Set(columns.map(keyOf))
  file.ignored = titles.filter((title) => title.trim() !== '' && !known.has(keyOf(title)))
  for (const row of rows) {
    if (row.fields.every((field) => field.trim() === '')) continue
    const line = row.line + skipped
    const value = (column: Column) => row.fields[places.get(keyOf(column)) ?? -1]?.trim() || undefined
    const given = value('password')
    // Any other id, such as a staff number, is ignored.
    const id = value('id')?.startsWith('p_') ? value('id') : undefined
    if (id !== undefined) file.isSheet = true
    // Only the sheet with the passwords has ids, and guards its names.
    const displayName = id === undefined ? value('displayName') : value('displayName')?.replace(guard, '')
    const parsed = personImport.safeParse({
      id: id ?? newPersonId(),
      name: value('name') ?? '',
      displayName,
      role: value('role')?.toLowerCase(),
      password: given ?? generatePassword(),
      mustChange: true,
    })
    if (parsed.success)
      file.people.push({
        line,
        person: { ...parsed.data, password: parsed.data.password ?? '' },
        isMade: given === undefined,
      })
    else
      file.refused.push({
        line,
        why: parsed.error.issues.map((issue) => `${issue.path.join('.')}: ${issue.message}`).join('; '),
      })
  }
  return file
}

/**
 * Everybody with their password, to be handed out. It is a list of people itself: an import that was cut off goes on when the sheet is
 * imported.
 */
export function passwordSheet(people: readonly PersonRow[]): string {
  const rows = people.map(({ person }) => [
    person.name,
    // A spreadsheet would run what begins like a formula; what looks guarded is guarded as well, or it would lose that in an import.
    (person.displayName ?? person.name).replace(formula, "'$&"),
    person.role,
    person.password,
    person.id,
  ])
  return `${Papa.unparse([[...columns], ...rows])}\r\n`
}

const formula = new RegExp(`^'*${formulaSigns}`)
const guard = new RegExp(`^'(?='*${formulaSigns})`)

/** `Display Name` is displayName. */
const keyOf = (title: string): string => title.toLowerCase().replaceAll(/[\s_-]/g, '')

/** Spreadsheets separate by what the country uses, and some say so in a first line `sep=;`. */
function separatorOf(text: string): { body: string; separator: string; skipped: number } {
  const said = /^sep=(.)\r?\n?/i.exec(text)
  if (said) return { body: text.slice(said[0].length), separator: said[1]!, skipped: 1 }
  const header = text.split(/[\r\n]/, 1)[0]!
  const names = (separator: string) =>
    header.split(separator).some((title) => keyOf(title.replaceAll('"', '')) === 'name')
  return { body: text, separator: [',', ';', '\t'].find(names) ?? ',', skipped: 0 }
}

function parse(text: string, delimiter: string): { line: number; fields: string[] }[] {
  const rows: { line: number; fields: string[] }[] = []
  let line = 1
  let from = 0
  Papa.parse<string[]>(text, {
    delimiter,
    step: ({ data, meta }) => {
      rows.push({ line, fields: data })
      line += text.slice(from, meta.cursor).match(/\r\n|\r|\n/g)?.length ?? 0
      from = meta.cursor
    },
  })
  return rows
}

const idTail = 11

/** As the nodes make them: milliseconds and chance, in base 36. */
function newPersonId(): string {
  const tail = Array.from(crypto.getRandomValues(new Uint32Array(idTail)), (value) =>
    (value % 36).toString(36),
  )
  return `p_${Date.now().toString(36).padStart(9, '0')}${tail.join('')}`
}
