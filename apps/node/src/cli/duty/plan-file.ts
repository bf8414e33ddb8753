/** Reads a plan's table from a file. */
import { createReadStream } from 'node:fs'
import {
  maxTableLength,
  type PlanTable,
  readPlanTable,
  type TableProblem,
} from '@holdfast/api/client/duty-plan/table'
import { decodeText } from '@holdfast/api/client/text-file'
import { CommandError } from '../errors.ts'
import { count, note } from '../output.ts'

/** Prints all problems. @throws CommandError */
export function refuseTable(problems: readonly TableProblem[]): never {
  for (const { cell, message } of problems) note(`holdfast: ${cell === null ? '' : `${cell}: `}${message}`)
  throw new CommandError(`The plan has ${count(problems.length, 'error')}. Nothing was saved.`)
}

/** @param path `-` for standard input */
export async function readPlanFile(
  path: string,
  options: { today: string; startsOn: string | undefined },
): Promise<PlanTable> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of path === '-' ? process.stdin : createReadStream(path)) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length > maxTableLength) throw new CommandError('The table is larger than 512 KB.')
  }
  const { text } = decodeText(bytes)
  if (text.includes('\0') || text.startsWith('PK\x03\x04'))
    throw new CommandError('The file is not text. In your spreadsheet, save it as "CSV UTF-8".')
  const table = readPlanTable(text, options)
  if ('problems' in table) refuseTable(table.problems)
  if (table.lacksStart)
    throw new CommandError(
      'The table does not say on which date its cycle begins. Add --starts-on, or title the days with dates such as 2027-03-01.',
    )
  return table
}
