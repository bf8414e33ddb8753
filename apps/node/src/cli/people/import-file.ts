/** The file of `person import`: reading it, and telling the user how it was understood. */
import { createReadStream } from 'node:fs'
import type { PeopleFile } from '@holdfast/api/client/people-file'
import {
  type ColumnChoice,
  fields,
  fieldTitles,
  firstDotLast,
} from '@holdfast/api/client/people-import/columns'
import { checkFileSize, openPeopleSource } from '@holdfast/api/client/people-import/source'
import { excerpt, UnreadableFileError } from '@holdfast/api/client/people-import/table'
import { type Kind, keyOf, kindOf } from '@holdfast/api/client/people-import/titles'
import { InvalidArgumentError } from 'commander'
import { CommandError } from '../errors.ts'
import { note } from '../output.ts'
import { ask } from '../secrets.ts'

export interface ReadFlags {
  encoding?: 'windows-1252'
  column?: ColumnChoice
  headerLine?: number
  sheet?: string
  dryRun?: boolean
}

/** Of a file in an old encoding so many names are shown. */
const shownNames = 5
const shownTitles = 30
const loginKinds: readonly (Kind | undefined)[] = ['name', 'login', 'samAccountName', 'user']

/** `--column FIELD=TITLE`, added to those given before. */
export function columnChoice(text: string, before: ColumnChoice = {}): ColumnChoice {
  const [, name = '', title = ''] = /^([^=]*)=(.*)$/.exec(text) ?? []
  const field = fields.find((each) => keyOf(each) === keyOf(name))
  if (field === undefined)
    throw new InvalidArgumentError(`Use FIELD=TITLE, where FIELD is one of ${fields.join(', ')}.`)
  return { ...before, [field]: title.trim() }
}

export async function readPeople(path: string, flags: ReadFlags): Promise<PeopleFile> {
  const source = await readBytes(path)
    .then(openPeopleSource)
    .catch((cause: Error) => {
      throw new CommandError(
        cause instanceof UnreadableFileError
          ? `${path}: ${cause.message}`
          : `The file ${path} cannot be read: ${cause.message}.`,
        { cause },
      )
    })
  const { readPeopleFile } = await import('@holdfast/api/client/people-file')
  const file = readPeopleFile(source, { ...flags, columns: flags.column })
  if ('sheets' in source) {
    const others = source.sheets.filter(({ name, rows }) => name !== file.sheet && rows.length > 0)
    if (file.sheet !== undefined && others.length > 0)
      note(
        `holdfast: reading the sheet ${excerpt(file.sheet)}; ignoring ${others.map(({ name }) => excerpt(name)).join(', ')}`,
      )
  } else if (source.encoding === 'windows-1252' && flags.encoding === undefined)
    await confirmNames(path, file, flags)
  return file
}

/** Stops at the size limit, also on a pipe. */
async function readBytes(path: string): Promise<Buffer> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of (path === '-'
    ? process.stdin
    : createReadStream(path)) as AsyncIterable<Buffer>) {
    size += chunk.length
    checkFileSize(size)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** Only a person can tell whether `Ren‚` is René. */
async function confirmNames(path: string, { people }: PeopleFile, { dryRun }: ReadFlags): Promise<void> {
  const { encodedSamples } = await import('@holdfast/api/client/people-import/person-row')
  const names = encodedSamples(people).slice(0, shownNames)
  if (names.length === 0) return
  const read = `${path} is not Unicode. Read as Windows-1252, it contains these names: ${names.join(', ')}.`
  const advice = `${read} If they are correct, use --encoding windows-1252. Otherwise, save the file as "CSV UTF-8".`
  if (dryRun) return note(`holdfast: ${advice}`)
  if (path === '-' || !process.stdin.isTTY) throw new CommandError(advice)
  note(read)
  if ((await ask('Are the names correct? Type yes: ')).trim().toLowerCase() !== 'yes')
    throw new CommandError('No people were added. Save the file as "CSV UTF-8" and import it again.')
}

/** Names the source of each field, unless the titles are Holdfast's own, and the unused columns. */
export function noteMapping({ columns, header, ignored }: PeopleFile, flags: ReadFlags): void {
  const used = fields.flatMap((field) => {
    const column = columns[field]
    return column === undefined ? [] : [{ field, title: header.cells[column]?.trim() || `#${column + 1}` }]
  })
  const sources = used.map(({ field, title }) => `${fieldTitles[field].toLowerCase()} from ${excerpt(title)}`)
  if (flags.column?.name === firstDotLast) sources.unshift(`login name as ${firstDotLast}`)
  if (flags.dryRun || used.some(({ field, title }) => keyOf(field) !== keyOf(title)))
    note(`holdfast: ${sources.join(', ')}`)
  if (ignored.length > 0) note(`holdfast: these columns are not used: ${ignored.join(', ')}`)
  const passwords = header.cells.findIndex((title) => kindOf(title) === 'otherPassword')
  if (passwords >= 0 && columns.password === undefined && flags.column?.password === undefined)
    note(
      `holdfast: passwords are generated; --column password=#${passwords + 1} sets those in ${excerpt(header.cells[passwords] ?? '')} instead`,
    )
}

/** Names the options that resolve the problems of a rejected file. */
export function noteFix({ refused, header, columns }: PeopleFile): void {
  const options = new Set(refused.map(({ option }) => option))
  if (options.has('sheet')) note('Choose the worksheet with --sheet NAME.')
  if (!options.has('columns') && !options.has('headerLine')) return
  const titles = header.cells.flatMap((title, at) => (title.trim() ? [`#${at + 1} ${excerpt(title)}`] : []))
  if (titles.length > 0)
    note(
      `Line ${header.line} has: ${titles.slice(0, shownTitles).join(', ')}${titles.length > shownTitles ? ', …' : ''}`,
    )
  if (options.has('headerLine'))
    note('Specify the header line with --header-line N, or 0 if the file has none.')
  note('Choose columns with --column FIELD=TITLE or FIELD=#N (FIELD= for none), and check with --dry-run.')
  if (columns.role !== undefined && refused.some(({ field }) => field === 'role'))
    note(
      `Grant the roles with --column role=#${columns.role + 1}, or add everyone as a member with --column role=`,
    )
  if (columns.name !== undefined) return
  const example = (choice: string, result: string) => note(`  --column name=${choice.padEnd(12)}${result}`)
  const candidates = header.cells.flatMap((title, at) =>
    loginKinds.includes(kindOf(title)) ? [{ title, at }] : [],
  )
  if (candidates.length > 1) {
    for (const { title, at } of candidates) example(`#${at + 1}`, `login names from ${excerpt(title)}`)
    return
  }
  const email = header.cells.findIndex((title) => kindOf(title) === 'email')
  if (email >= 0) example(`#${email + 1}`, 'login names from the e-mail addresses, up to the @')
  if (columns.firstName !== undefined && columns.lastName !== undefined)
    example(firstDotLast, 'login names such as anna.berg')
  else if (columns.displayName !== undefined)
    example(`#${columns.displayName + 1}`, 'login names such as anna-berg for Anna Berg')
  else example('#1', 'login names from the first column')
}
