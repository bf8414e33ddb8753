import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { PeopleFile, PersonRow } from '@holdfast/api/client/people-file'
import type { RowReport } from '@holdfast/api/client/people-import/table'
import { limits } from '@holdfast/api/contract/limits'
import { sizeText } from '@holdfast/api/contract/size-text'
import { type Command, Option } from 'commander'
import { atomicWriteFile } from '../../platform/files.ts'
import { integer, oneOf } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { keepText } from '../files.ts'
import { count, note, print, printJson, printRows, redraw } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { columnChoice, noteFix, noteMapping, type ReadFlags, readPeople } from './import-file.ts'

interface ImportFlags extends RemoteFlags, ReadFlags {
  passwords?: string
  passwordsFile: boolean
  bom?: boolean
}

/** The output of --json. */
interface Result {
  /** A dry run adds `line`, `displayName` and `role`. */
  added: { name: string; password: string | null; line?: number; displayName?: string; role?: string }[]
  refused: RowReport[]
  skipped: RowReport[]
  /** The path of the password sheet. */
  passwords: string | null
  dryRun?: boolean
}

/** Where no line can be drawn again, so many tell how far a long import is. */
const progressLines = 10

export function importCommand(): Command {
  return provenCommand(remoteCommand('import'))
    .description(
      'Import people from a CSV file or an Excel workbook with the columns name, displayName, role, password, or their usual titles in English, German or Active Directory. Nothing is imported from a malformed or ambiguous file. To resume an interrupted import, import its password file.',
    )
    .argument(
      '<file>',
      `CSV or .xlsx file of up to ${sizeText(limits.importFileBytes)}; - reads standard input`,
    )
    .option('--dry-run', 'show who would be added, skipped and refused, and change nothing')
    .option(
      '--column <field=title>',
      'read a field (name, displayName, firstName, lastName, role, password, status) from the column with this title, from #N, or from none if empty; name=first.last builds login names; repeatable',
      columnChoice,
    )
    .option('--header-line <n>', 'line with the column titles; 0 if there is none', integer(0, 1_000_000))
    .option('--sheet <name>', 'worksheet to read, if the workbook has several')
    .option(
      '--passwords <file>',
      'write the generated passwords to this new file instead of printing them; by default they are written to FILE-passwords.csv, and printed if the output is a terminal',
    )
    .addOption(
      new Option(
        '--no-passwords-file',
        'print the generated passwords, even to a pipe or file, and write no password file',
      ).conflicts('passwords'),
    )
    .option('--bom', 'start the password file with a byte order mark, which Excel needs for non-ASCII names')
    .option(
      '--encoding <name>',
      'accept a non-Unicode file without confirmation: windows-1252',
      oneOf(['windows-1252']),
    )
    .action(importPeopleFile)
}

async function importPeopleFile(path: string, flags: ImportFlags): Promise<void> {
  const { importPeople } = await import('@holdfast/api/client/import-people')
  const file = await readPeople(path, flags)
  if (file.isRejected) return reportRejected(file, flags)
  noteMapping(file, flags)
  if (flags.dryRun) return dryRun(file, flags)
  await using remote = await openRemote(flags)
  // Before anybody is added: a password that only this process knows would be lost with it.
  const hasGenerated = file.people.some(({ isMade }) => isMade)
  const written = hasGenerated ? await writeSheet(path, file.people, flags) : null
  if (written !== null && file.people.length > limits.importPeople)
    note(
      `holdfast: the passwords are in ${written}. If this import is interrupted, import that file to resume.`,
    )
  const run = () => importPeople(remote.api, file.people, progressOf(file.people.length))
  const { printingPasswordsIfInterrupted } = await import('./import-interruption.ts')
  const { added, refused } = await (hasGenerated && written === null
    ? printingPasswordsIfInterrupted(file.people, Boolean(flags.json), run)
    : run())
  const made = added.filter(({ isMade }) => isMade).length
  const sheet = made > 0 ? written : null
  // Those who were refused may be in the facility already, with passwords of their own.
  if (written !== null && sheet === null) await rm(written)
  else if (sheet !== null && refused.length > 0) await rewriteSheet(sheet, added, flags)
  refused.push(...file.refused)
  refused.sort((a, b) => a.line - b.line)
  const rows = added.map(({ person, isMade }) => ({
    name: person.name,
    password: isMade ? person.password : null,
  }))
  const summary = [
    added.length === 0 ? 'No people were added.' : `${count(added.length, 'person', 'people')} added.`,
    ...(sheet === null
      ? []
      : [`${count(made, 'password')} in ${sheet}: hand them out, then delete the file.`]),
  ]
  if (flags.json) printResult({ added: rows, refused, skipped: file.skipped, passwords: sheet })
  else if (!printsPasswords(flags) || (file.isSheet && made === 0) || added.length === 0)
    for (const line of summary) print(line)
  else {
    // Scripts parse this table, so standard output has nothing else.
    printRows(rows, {
      empty: '',
      columns: [
        { title: 'name', value: (row) => row.name },
        { title: 'password', value: (row) => row.password },
      ],
    })
    for (const line of summary) note(line)
  }
  reportRows('was', file.skipped, refused)
}

/** The output of a job usually ends in a log, so it gets passwords only on request. */
function printsPasswords({ passwords, passwordsFile, json }: ImportFlags): boolean {
  return passwords === undefined && Boolean(process.stdout.isTTY || json || !passwordsFile)
}

function printResult(result: Result): void {
  printJson(result)
}

function reportRows(verb: string, skipped: readonly RowReport[], refused: readonly RowReport[]): void {
  for (const { line, why } of skipped) note(`holdfast: line ${line} ${verb} skipped: ${why}`)
  for (const { line, why } of refused) note(`holdfast: line ${line} ${verb} refused: ${why}`)
  if (refused.length > 0) process.exitCode = 1
}

function reportRejected(file: PeopleFile, flags: ImportFlags): void {
  const refused = file.refused.map(({ line, why }) => ({ line, why }))
  if (flags.json) printResult({ added: [], refused, skipped: file.skipped, passwords: null })
  else print('No people were added.')
  for (const { line, why } of refused) note(`holdfast: line ${line}: ${why}`)
  noteFix(file)
  process.exitCode = 1
}

async function dryRun(file: PeopleFile, flags: ImportFlags): Promise<void> {
  const { checkPeople } = await import('@holdfast/api/client/import-people')
  await using remote = await openRemote(flags)
  const checked = await checkPeople(remote.api, file.people)
  const refused = [...checked.refused, ...file.refused].sort((a, b) => a.line - b.line)
  const added = checked.added.map(({ line, person: { name, displayName = name, role } }) => ({
    line,
    name,
    displayName,
    role,
    password: null,
  }))
  if (flags.json) printResult({ added, refused, skipped: file.skipped, passwords: null, dryRun: true })
  else
    printRows(added, {
      empty: 'No people would be added.',
      columns: [
        { title: 'line', value: (row) => row.line, right: true },
        { title: 'name', value: (row) => row.name },
        { title: 'display name', value: (row) => row.displayName },
        { title: 'role', value: (row) => row.role },
      ],
    })
  reportRows('would be', file.skipped, refused)
  note(
    `Dry run: ${count(added.length, 'person', 'people')} would be added, ${file.skipped.length} skipped, ${refused.length} refused. Nothing was changed.`,
  )
}

/** @returns the path of the password sheet; null when there is none, and the passwords are only printed */
async function writeSheet(
  path: string,
  people: readonly PersonRow[],
  flags: ImportFlags,
): Promise<string | null> {
  const { passwords, passwordsFile, bom = false } = flags
  if (!passwordsFile) return null
  if (passwords !== undefined && existsSync(passwords))
    throw new CommandError(
      `${passwords} already exists and may contain the passwords of a previous import. Import it to resume that import, or specify another file with --passwords.`,
    )
  const sheet = passwords ?? unusedSheetPath(path)
  const { passwordSheet } = await import('@holdfast/api/client/people-file')
  try {
    await keepText(sheet, passwordSheet(people, bom))
    return sheet
  } catch (error) {
    if (passwords !== undefined) throw error
    if (!printsPasswords(flags))
      throw new CommandError(
        `${(error as Error).message} No people were added. Choose a file for the passwords with --passwords.`,
        { cause: error },
      )
    // The list may be in a read-only folder, or be a pipe.
    note(`holdfast: the passwords are only printed. ${(error as Error).message}`)
    return null
  }
}

/** FILE-passwords.csv, then FILE-passwords-2.csv and so on: an earlier sheet may be the only copy of its passwords. */
function unusedSheetPath(path: string): string {
  const stem = path === '-' ? 'people' : join(dirname(path), basename(path).replace(/\.[^.]*$/, ''))
  for (let n = 1; ; n++) {
    const sheet = `${stem}-passwords${n === 1 ? '' : `-${n}`}.csv`
    if (!existsSync(sheet)) return sheet
    if (n === 1)
      note(
        `holdfast: keeping ${sheet} from a previous import. If that import was interrupted, import that file.`,
      )
  }
}

async function rewriteSheet(
  sheet: string,
  people: readonly PersonRow[],
  { bom = false }: ImportFlags,
): Promise<void> {
  const { passwordSheet } = await import('@holdfast/api/client/people-file')
  await atomicWriteFile(sheet, passwordSheet(people, bom))
}

/** Draws how many of `all` are done; for a log or a script in a few lines. */
function progressOf(all: number): (done: number) => void {
  let told = 0
  return (done) => {
    if (process.stderr.isTTY) {
      redraw(`${done} of ${all}`)
      if (done === all) redraw(null)
      return
    }
    const part = Math.floor((done / all) * progressLines)
    if (all > limits.importPeople && part > told) note(`holdfast: ${done} of ${all}`)
    told = part
  }
}
