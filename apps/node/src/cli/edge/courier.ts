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
        .description('On an edge node whose link is down: export the queued messages to a file for the core.')
        .addHelpText(
          'after',
          '\nImport the file on any core node, which writes its reply into the file. Then import the file on this edge node.\nThe file is encrypted: only this edge node and the core can read it.',
        )
        .action(exportFile),
    )
    .addCommand(
      carrying('import')
        .description(
          'Import a courier file. A core node writes its reply into the file, to be taken back to the edge node.',
        )
        .action(importFile),
    )
}

const carrying = (name: string) =>
  new Command(name)
    .argument('<file>', 'courier file, for example on a USB stick')
    .requiredOption('--data <dir>', "the node's data folder")
    .addOption(portOption('HTTPS port of the node, which must be running'))
    .option('--json', 'print one JSON value')

async function exportFile(file: string, flags: CourierFlags): Promise<void> {
  const { entries, withFiles, tooOld } = await ask<{ entries: number; withFiles?: number; tooOld?: string }>(
    'local.courierExport',
    flags,
  )
  await take(flags, file)
  if (flags.json) return printJson({ entries, withFiles, tooOld })
  print(
    `${file} contains ${count(entries, 'queued message or change', 'queued messages and changes')} for the core.`,
  )
  if (withFiles !== undefined)
    print(
      `Not included: ${count(withFiles, 'message with files or change to one', 'messages with files or changes to them')}. These stay queued until the link is restored.`,
    )
  if (tooOld !== undefined)
    print(`${tooOld} All messages stay queued until a reply from the updated core is imported here.`)
  print(`Import it on a core node:  holdfast courier import FILE --data DIR`)
}

async function importFile(file: string, flags: CourierFlags): Promise<void> {
  await give(flags, file)
  const done = await ask<CourierImported>('local.courierImport', flags)
  if (done.isHome) await take(flags, file)
  if (flags.json) return printJson(done)
  const stored = count(Math.max(0, done.entries - done.refused), 'message or change', 'messages and changes')
  print(`The core stored ${stored} and rejected ${done.refused}.`)
  if (done.refused > 0)
    print(
      'The senders can see their undelivered messages, with the reason, on the core: holdfast undelivered',
    )
  if (done.tooOld !== undefined)
    print(`${done.tooOld} The reply is empty; export a new file after the update.`)
  else if (done.isHome) print(`${file} now contains the reply. Import it on the edge node.`)
}

const ask = <Answer>(procedure: string, { data, port }: CourierFlags): Promise<Answer> =>
  callAsRoot<Answer>({ dataDir: resolve(data), port }, procedure, {}, patienceMs)

/** The node reads and writes the file in its own folder: it may not see the medium. */
async function give({ data }: CourierFlags, file: string): Promise<void> {
  const { stat } = await import('node:fs/promises')
  const { courierFile } = await import('../../edge/courier/courier-file.ts')
  try {
    await copyIn(file, courierFile(data), process.getuid?.() === 0 ? await stat(data) : null)
  } catch (error) {
    throw new CommandError(
      `${file} cannot be copied to the node's data folder: ${(error as Error).message}`,
      {
        cause: error,
      },
    )
  }
}

async function take({ data }: CourierFlags, file: string): Promise<void> {
  const { rm } = await import('node:fs/promises')
  const { courierFile } = await import('../../edge/courier/courier-file.ts')
  try {
    await copyOut(courierFile(data), file)
    await rm(courierFile(data))
  } catch (error) {
    throw new CommandError(`${file} cannot be written: ${(error as Error).message}`, { cause: error })
  }
}
