import { csvLines } from '@holdfast/api/client/csv-lines'
import { type ImportView, importLimits, importRef, isImportRunning } from '@holdfast/api/contract/imports'
import { Command, Option } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { bytes, dateTime, print, printExact, printJson, printRows } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { printResult, reportLine, stateText } from './import-text.ts'
import { mattermostCommand } from './mattermost.ts'

const noImports = 'There are no imports. To start one, run: holdfast import mattermost FILE --dry-run'

export function importCommand(): Command {
  return new Command('import')
    .description('Import the history of another chat server. For owners.')
    .addCommand(mattermostCommand())
    .addCommand(remoteCommand('list').description('List imports and their progress.').action(list))
    .addCommand(
      remoteCommand('report')
        .description('Show the result of an import, with every skipped or changed item and the reason.')
        .argument('[id]', 'default: the newest import')
        .addOption(new Option('--csv', 'print the items as CSV').conflicts('json'))
        .action(report),
    )
    .addCommand(
      remoteCommand('cancel')
        .description('Stop an import and delete its upload. Content that is already imported stays.')
        .argument('[id]', 'default: the running import, or the only unfinished one')
        .action(cancel),
    )
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows(await remote.api.imports.list.query(), {
    json: flags.json,
    empty: noImports,
    columns: [
      { title: 'ID', value: ({ id }) => id },
      { title: 'FILE', value: ({ fileName }) => fileName },
      { title: 'SIZE', value: ({ size }) => bytes(size), right: true },
      { title: 'STATE', value: stateText },
      { title: 'UPLOADED', value: ({ createdAt }) => dateTime(createdAt) },
    ],
  })
}

async function report(id: string | undefined, flags: RemoteFlags & { csv?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const view = id === undefined ? (await remote.api.imports.list.query())[0] : await findImport(remote, id)
  if (view === undefined) throw new CommandError(noImports)
  if (isImportRunning(view.state))
    throw new CommandError(`The report is not ready. ${view.fileName}: ${stateText(view)}.`)
  if (flags.csv) printExact(csvLines([['level', 'line', 'item', 'reason']]))
  else if (!flags.json) printResult(view)
  for (let offset = 0; ; offset += importLimits.reportPageRows) {
    const { rows, total } = await remote.api.imports.report.query({ id: view.id, offset })
    if (flags.csv)
      printExact(csvLines(rows.map(({ level, line, item, reason }) => [level, line, item, reason])))
    else if (flags.json) for (const row of rows) printJson(row)
    else for (const row of rows) print(reportLine(row))
    if (offset + importLimits.reportPageRows >= total) return
  }
}

async function cancel(id: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const target = id === undefined ? await unfinishedImport(remote) : await findImport(remote, id)
  const view = await remote.api.imports.cancel.mutate({ id: target.id })
  if (flags.json) return printJson(view)
  print(`Cancelled the import of ${view.fileName} and deleted its upload.`)
  if (!view.dryRun && view.counts !== null)
    print('Imported content stays, and new channels stay archived. To finish, import the file again.')
}

function findImport({ api }: Remote, id: string): Promise<ImportView> {
  if (!importRef.safeParse({ id }).success)
    throw new UsageError(`${id} is not the ID of an import. To see the IDs, run: holdfast import list`)
  return api.imports.status.query({ id })
}

async function unfinishedImport({ api }: Remote): Promise<ImportView> {
  const unfinished = (await api.imports.list.query()).filter(({ hasUpload }) => hasUpload)
  const running = unfinished.find(({ state }) => isImportRunning(state))
  if (running === undefined && unfinished.length > 1)
    throw new CommandError(
      `${unfinished.length} imports are unfinished. Specify one by ID; to see them, run: holdfast import list`,
    )
  const view = running ?? unfinished[0]
  if (view === undefined) throw new CommandError('There is no unfinished import.')
  return view
}
