/** `holdfast import mattermost`: uploads an export, starts the job on the node and follows it. */
import { openAsBlob, type Stats } from 'node:fs'
import { open } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from '@holdfast/api/client/api'
import { createImport } from '@holdfast/api/client/create-import'
import { passes } from '@holdfast/api/client/errors'
import { type ImportView, importLimits, importStart, isImportRunning } from '@holdfast/api/contract/imports'
import type { Command } from 'commander'
import { CommandError, exitCodes, UsageError } from '../errors.ts'
import { rawPath, readableFile, reopenablePath, uploadName } from '../messages/local-file.ts'
import { note, print, printJson, redraw } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { TransferLine } from '../transfer-line.ts'
import { uploadFile } from '../upload-file.ts'
import { printResult, reportLine, stateText } from './import-text.ts'

interface MattermostFlags extends RemoteFlags {
  dryRun?: boolean
  matchPeople?: boolean
  source?: string
  wait: boolean
}

const pollMs = 500
/** Outlasts a reboot of the node, after which the job resumes. */
const outageMs = 10 * 60_000
const shownReportRows = 20

export const mattermostCommand = (): Command =>
  provenCommand(remoteCommand('mattermost'))
    .description(
      'Import a Mattermost bulk export. Repeating the command continues an interrupted import and adds nothing twice. Exits with 1 if the import fails or is cancelled.',
    )
    .argument('<file>', 'the JSONL file, or the ZIP archive with attachments')
    .option('--dry-run', 'report the result without changing anything')
    .option(
      '--match-people',
      'treat a user as the existing person with the same name; default: rename the user',
    )
    .option('--source <label>', 'label of the source server; needed to import from more than one server')
    .option('--no-wait', 'return once the import has started')
    .action(importExport)

async function importExport(path: string, flags: MattermostFlags): Promise<void> {
  const parsed = importStart.omit({ id: true }).safeParse(flags)
  if (!parsed.success) throw new UsageError('--source takes one line of at most 64 characters.')
  const { dryRun, matchPeople, source } = parsed.data
  const file = await readableFile(path)
  if (file.size === 0) throw new CommandError(`${path} is empty.`)
  await using remote = await openRemote(flags)
  const { api } = remote
  let view = await upload(remote, path, file)
  const isSameJob = view.dryRun === dryRun && view.matchPeople === matchPeople && view.source === source
  if (!(isImportRunning(view.state) && isSameJob))
    view = await api.imports.start.mutate({ id: view.id, ...parsed.data })
  if (!flags.json && !(dryRun && flags.wait))
    note(`The job runs on ${view.node}, also without this command. To stop it, run: holdfast import cancel`)
  if (flags.wait) view = await follow(api, view, flags)
  if (view.state === 'failed' || view.state === 'cancelled') process.exitCode = exitCodes.refused
  if (flags.json) printJson(view)
  else if (flags.wait) await printEnd(api, view)
  else print('To see its progress, run: holdfast import list')
}

async function upload(remote: Remote, path: string, { size, mtimeMs }: Stats): Promise<ImportView> {
  await using handle = await open(rawPath(path))
  const [name, source] = [uploadName(path), reopenablePath(handle, path)]
  const file = new File([await openAsBlob(source)], name, { lastModified: mtimeMs })
  const begun = await createImport(remote.api, file)
  if (begun.state !== 'uploading') return begun
  using line = new TransferLine(`uploading ${name}`)
  await uploadFile(remote, { purpose: 'imports', path: source, size, begun, line })
  const now = await readableFile(path)
  if (now.size !== size || now.mtimeMs !== mtimeMs)
    throw new CommandError(`${path} changed during the upload. Import it when it is complete.`)
  return await remote.api.imports.status.query({ id: begun.id })
}

/** Polls until the job ends. A terminal shows one line of progress; a log gets one line per step. */
async function follow(api: Api, started: ImportView, { json }: RemoteFlags): Promise<ImportView> {
  const { isTTY } = process.stderr
  let view = started
  let shown = ''
  const show = (text: string) => {
    if (text !== shown && isTTY) redraw(text)
    else if (text !== shown && !json) note(text)
    shown = text
  }
  using _ = { [Symbol.dispose]: () => void (isTTY && redraw('')) }
  for (let answeredAt = performance.now(), isReachable = true; isImportRunning(view.state);) {
    const progress = isTTY ? view.progress : null
    show(`${view.fileName}: ${isReachable ? stateText({ ...view, progress }) : `waiting for ${view.node}`}`)
    await sleep(pollMs)
    try {
      view = await api.imports.status.query({ id: view.id })
      answeredAt = performance.now()
      isReachable = true
    } catch (cause) {
      if (!passes(cause)) throw cause
      isReachable = false
      if (performance.now() - answeredAt > outageMs)
        throw new CommandError(
          `${view.node} is unreachable. The import resumes when the node is back; to see its progress, run: holdfast import list`,
          { cause },
        )
    }
  }
  return view
}

async function printEnd(api: Api, view: ImportView): Promise<void> {
  printResult(view)
  const { rows, total } = await api.imports.report.query({ id: view.id, limit: shownReportRows })
  for (const row of rows) print(reportLine(row))
  if (total > rows.length) print(`… and ${total - rows.length} more: holdfast import report ${view.id}`)
  if (view.state === 'planned')
    print(
      `\nTo import, repeat the command without --dry-run. The node keeps the upload for ${importLimits.uploadHours} hours.`,
    )
  if (view.state === 'done' && (view.counts?.people.added ?? 0) > 0)
    print(
      '\nImported people cannot sign in until you reset their passwords or link their accounts. See: holdfast person --help',
    )
}
