import { resolve } from 'node:path'
import type { CourierImported } from '@holdfast/api/contract/local'
import { Command } from 'commander'
import { copyIn, copyOut } from '../../platform/daemons-folder.ts'
import { callAsRoot, portOption } from '../as-root.ts'
import { CommandError } from '../errors.ts'
import { count, print, printJson } from '../output.ts'

/** The first copy of a large facility takes some minutes. */
const patienceMs = 3_600_000

interface CourierFlags {
  data: string
  port: string
  json?: boolean
}

/** What a line to an edge node would carry, in a file. */
export function courierCommand(): Command {
  return new Command('courier')
    .addCommand(
      carrying('export')
        .description(
          'At an edge node that is cut off: put what waits for home into a file, to be carried there.',
        )
        .addHelpText(
          'after',
          '\nImport the file at home, on any node; it holds the answer then. Bring it back and import it here.\nThe file is sealed: only these two can read it.',
        )
        .action(exportFile),
    )
    .addCommand(
      carrying('import')
        .description(
          'Take in what was carried here. At home the file holds the answer afterwards, and goes back.',
        )
        .action(importFile),
    )
}

const carrying = (name: string) =>
  new Command(name)
    .argument('<file>', 'the file, such as one on a USB stick')
    .requiredOption('--data <dir>', "the node's data folder")
    .addOption(portOption('HTTPS port of the node, which has to run'))
    .option('--json', 'print one JSON value')

async function exportFile(file: string, flags: CourierFlags): Promise<void> {
  const { entries } = await ask<{ entries: number }>('local.courierExport', flags)
  await take(flags, file)
  if (flags.json) return printJson({ entries })
  print(
    `${file} holds ${count(entries, 'message or change that waits', 'messages and changes that wait')} for home.`,
  )
  print(`Import it on a node there:  holdfast courier import FILE --data DIR`)
}

async function importFile(file: string, flags: CourierFlags): Promise<void> {
  await give(flags, file)
  const done = await ask<CourierImported>('local.courierImport', flags)
  if (done.isHome) await take(flags, file)
  if (flags.json) return printJson(done)
  print(`Home has decided about ${count(done.entries, 'message or change', 'messages and changes')}.`)
  if (done.refused > 0)
    print(
      `It refused ${done.refused}. Their senders get back at home what they wrote, with the reason: holdfast set-aside`,
    )
  if (done.isHome) print(`${file} holds the answer now: import it at the edge node.`)
}

const ask = <Answer>(procedure: string, { data, port }: CourierFlags): Promise<Answer> =>
  callAsRoot<Answer>({ dataDir: resolve(data), port }, procedure, {}, patienceMs)

/** The node reads and writes the file in its own folder: it may not see the medium. */
async function give({ data }: CourierFlags, file: string): Promise<void> {
  const { stat } = await import('node:fs/promises')
  const { courierFile } = await import('../../log/follow/courier-file.ts')
  try {
    await copyIn(file, courierFile(data), process.getuid?.() === 0 ? await stat(data) : null)
  } catch (error) {
    throw new CommandError(`${file} cannot be brought to the node: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

async function take({ data }: CourierFlags, file: string): Promise<void> {
  const { rm } = await import('node:fs/promises')
  const { courierFile } = await import('../../log/follow/courier-file.ts')
  try {
    await copyOut(courierFile(data), file)
    await rm(courierFile(data))
  } catch (error) {
    throw new CommandError(`${file} cannot be written: ${(error as Error).message}`, { cause: error })
  }
}
