import { existsSync } from 'node:fs'
import { readFile, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import type { PeopleFile, PersonRow } from '@holdfast/api/client/people-file'
import { decodeText } from '@holdfast/api/client/text-file'
import { limits } from '@holdfast/api/contract/limits'
import { type Command, Option } from 'commander'
import { atomicWriteFile } from '../../platform/files.ts'
import { oneOf } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { keepText } from '../files.ts'
import { count, note, print, printJson, printRows, redraw } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'

interface ImportFlags extends RemoteFlags {
  passwords?: string
  passwordsFile: boolean
  encoding?: 'windows-1252'
}

/** Of a file in an old encoding so many names are shown. */
const shownNames = 5
/** Where no line can be drawn again, so many tell how far a long import is. */
const progressLines = 10

export function importCommand(): Command {
  return provenCommand(remoteCommand('import'))
    .description(
      'Add people from a CSV file: its first line names the columns name, displayName, role, password. An import that was cut off goes on with the file of passwords.',
    )
    .argument('<file>', 'CSV file; - reads standard input')
    .option(
      '--passwords <file>',
      'write the generated passwords to this new file and do not print them; without it they are printed and written to FILE-passwords.csv',
    )
    .addOption(new Option('--no-passwords-file', 'only print the generated passwords').conflicts('passwords'))
    .option(
      '--encoding <name>',
      'take a file that is not Unicode without asking: windows-1252',
      oneOf(['windows-1252']),
    )
    .action(importPeopleFile)
}

async function importPeopleFile(path: string, flags: ImportFlags): Promise<void> {
  const { importPeople } = await import('@holdfast/api/client/import-people')
  const file = await readPeople(path, flags)
  if (file.ignored.length > 0) note(`holdfast: these columns are not used: ${file.ignored.join(', ')}`)
  await using remote = await openRemote(flags)
  // Before anybody is added: a password that only this process knows would be lost with it.
  const written = file.people.some(({ isMade }) => isMade) ? await writeSheet(path, file.people, flags) : null
  if (written !== null && file.people.length > limits.importPeople)
    note(`holdfast: the passwords are in ${written}. If this import is cut off, import that file to go on.`)
  const { added, refused } = await importPeople(remote.api, file.people, progressOf(file.people.length))
  const made = added.filter(({ isMade }) => isMade).length
  const sheet = made > 0 ? written : null
  // Those who were refused may be in the facility already, with passwords of their own.
  if (written !== null && sheet === null) await rm(written)
  else if (sheet !== null && refused.length > 0) await rewriteSheet(sheet, added)
  refused.push(...file.refused)
  refused.sort((a, b) => a.line - b.line)
  const rows = added.map(({ person, isMade }) => ({
    name: person.name,
    password: isMade ? person.password : null,
  }))
  const summary = [
    added.length === 0 ? 'Nobody was added.' : `${count(added.length, 'person', 'people')} added.`,
    ...(sheet === null
      ? []
      : [`${count(made, 'password')} in ${sheet}: hand them out, then delete the file.`]),
  ]
  if (flags.json) printJson({ added: rows, refused, passwords: sheet })
  else if (flags.passwords !== undefined || file.isSheet || added.length === 0)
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
  for (const { line, why } of refused) note(`holdfast: line ${line} was refused: ${why}`)
  if (refused.length > 0) process.exitCode = 1
}

async function readPeople(path: string, { encoding: allowed }: ImportFlags): Promise<PeopleFile> {
  let bytes: Buffer
  try {
    bytes = path === '-' ? await buffer(process.stdin) : await readFile(path)
  } catch (cause) {
    throw new CommandError(`The file ${path} cannot be read: ${(cause as Error).message}.`, { cause })
  }
  const { readPeopleFile } = await import('@holdfast/api/client/people-file')
  const { text, encoding } = decodeText(bytes)
  const file = readPeopleFile(text)
  if (encoding === 'windows-1252' && allowed === undefined) await confirmNames(path, file)
  return file
}

/** Only a person can tell whether `Ren‚` is René. */
async function confirmNames(path: string, { people }: PeopleFile): Promise<void> {
  const names = people
    .map(({ person }) => person.displayName ?? person.name)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: all of ASCII is the same in every encoding
    .filter((name) => /[^\x00-\x7f]/.test(name))
    .slice(0, shownNames)
  const read = `${path} is not Unicode. Read as Windows-1252 its names are: ${names.join(', ')}.`
  if (path === '-' || !process.stdin.isTTY)
    throw new CommandError(
      `${read} If they are right, give --encoding windows-1252; or save the file as "CSV UTF-8".`,
    )
  note(read)
  if ((await ask('Are they right? Type yes: ')).trim().toLowerCase() !== 'yes')
    throw new CommandError('Nobody was added. Save the file as "CSV UTF-8" and import it again.')
}

/** @returns the path of the password sheet; null when there is none, and the passwords are only printed */
async function writeSheet(
  path: string,
  people: readonly PersonRow[],
  { passwords, passwordsFile }: ImportFlags,
): Promise<string | null> {
  if (!passwordsFile) return null
  if (passwords !== undefined && existsSync(passwords))
    throw new CommandError(
      `${passwords} is there already, with the passwords of an earlier import. Import it to continue that one, or name another file with --passwords.`,
    )
  const sheet = passwords ?? unusedSheetPath(path)
  const { passwordSheet } = await import('@holdfast/api/client/people-file')
  try {
    await keepText(sheet, passwordSheet(people))
    return sheet
  } catch (error) {
    if (passwords !== undefined) throw error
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
        `holdfast: ${sheet} of an earlier import is kept. If that import was interrupted, import that file.`,
      )
  }
}

async function rewriteSheet(sheet: string, people: readonly PersonRow[]): Promise<void> {
  const { passwordSheet } = await import('@holdfast/api/client/people-file')
  await atomicWriteFile(sheet, passwordSheet(people))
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
