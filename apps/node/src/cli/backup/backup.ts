import { setTimeout as sleep } from 'node:timers/promises'
import {
  type BackupList,
  type BackupSchedule,
  type BackupStatus,
  backupKeep,
  backupScheduleSchema,
  contentText,
} from '@holdfast/api/contract/backups'
import { readDuration, unitMs } from '@holdfast/api/contract/duration'
import { Command, InvalidArgumentError } from 'commander'
import { integer, oneOf } from '../arguments.ts'
import { isGone, type NodeFlags, nodeCommand, openNode } from '../cluster/common.ts'
import { CommandError } from '../errors.ts'
import { age, bytes, count, dateTime, facts, note, print, printJson, printRows, red } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { backupKeyCommand } from './key.ts'
import { restoreCommand, verifyCommand } from './restore.ts'
import { backupTargetCommand } from './target.ts'
import { outsideText, scheduleText } from './text.ts'

const pollMs = 500

export function backupCommand(): Command {
  return new Command('backup')
    .addCommand(backupKeyCommand())
    .addCommand(
      nodeCommand('create')
        .description('Create a backup of the running node in its backup folder.')
        .action(create),
    )
    .addCommand(
      nodeCommand('list')
        .description('List the facility’s backups in the node’s backup folder.')
        .option('--folder <dir>', 'list a folder on this machine instead, without signing in')
        .action(list),
    )
    .addCommand(
      nodeCommand('status')
        .description('Show the schedule, the latest backups and the last restore test.')
        .action(status),
    )
    .addCommand(
      provenCommand(remoteCommand('schedule'))
        .description('Set the backup schedule, which nodes create backups, and how many are kept.')
        .argument(
          '[when]',
          "off, HH:MM (daily, in the node's local time), or an interval such as 6h",
          schedule,
        )
        .option(
          '--nodes <which>',
          'leader: only the leader creates backups; all: every node creates its own',
          oneOf(['leader', 'all']),
        )
        .option(
          '--keep <n>',
          'number of backups to keep per node',
          integer(backupKeep.least, backupKeep.most),
        )
        .option('--files <on|off>', 'include attached files; default: on', oneOf(['on', 'off']))
        .option(
          '--stick <on|off>',
          'appliance: copy each new backup to the USB stick labelled HF-BACKUP',
          oneOf(['on', 'off']),
        )
        .action(configure),
    )
    .addCommand(backupTargetCommand())
    .addCommand(verifyCommand())
    .addCommand(restoreCommand())
    .addCommand(
      provenCommand(remoteCommand('end-drill'))
        .description(
          'Make a restore drill the live node: resume backup copies, alert mail, webhooks, audit forwarding and discovery.',
        )
        .action(endDrill),
    )
}

async function endDrill(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { isDrill } = await remote.api.backups.status.query()
  if (isDrill) await remote.api.backups.endDrill.mutate()
  if (flags.json) printJson({ wasDrill: isDrill })
  else
    print(
      isDrill
        ? 'The drill has ended. Never start the replaced node again.'
        : 'This node is not a restore drill.',
    )
}

function schedule(text: string): BackupSchedule {
  const every = readDuration(text) / unitMs.h
  // A number alone could be an interval or an hour of the day.
  const at = /^\d\d?$/.test(text.trim()) ? '' : text
  const value =
    text === 'off' ? { kind: 'off' } : Number.isNaN(every) ? { kind: 'daily', at } : { kind: 'hours', every }
  const parsed = backupScheduleSchema.safeParse(value)
  if (parsed.success) return parsed.data
  throw new InvalidArgumentError(
    'Enter off, a time such as 02:30, or an interval of whole hours from 1h to 168h.',
  )
}

async function create(flags: NodeFlags): Promise<void> {
  await using remote = await openNode(flags)
  const { api } = remote
  const { startedAt } = await api.backups.create.mutate()
  let lastPrinted = ''
  for (;;) {
    await sleep(pollMs)
    let now: BackupStatus
    try {
      now = await api.backups.status.query()
    } catch (error) {
      if (!isGone(error)) throw error
      throw new CommandError(
        'The node stopped responding during the backup. Check the result: holdfast backup list',
        {
          cause: error,
        },
      )
    }
    if (now.running?.startedAt === startedAt) {
      const { step, doneBytes, totalBytes } = now.running
      const done = totalBytes === 0 ? '' : ` ${Math.floor((doneBytes / totalBytes) * 100)} %`
      const line = step === 'copying' ? 'copying the database…' : `writing…${done}`
      if (line !== lastPrinted && !flags.json) note(line)
      lastPrinted = line
      continue
    }
    if (now.failure !== null && now.failure.at >= startedAt) throw new CommandError(now.failure.message)
    const { files } = await api.backups.list.query()
    const made = files.find((file) => file.createdAt >= startedAt)
    if (made === undefined) throw new CommandError(`The backup is not in ${now.folder}. See the node's log.`)
    if (flags.json) return printJson({ ...made, folder: now.folder })
    print(`${now.folder}/${made.file}`)
    print(
      `${bytes(made.bytes)}, ${contentText(made.files, bytes)}, up to log index ${made.index}. Copy it to another machine and test it: holdfast backup verify FILE --key-file KEY`,
    )
    return
  }
}

type ListFlags = NodeFlags & { folder?: string }

async function backupsOf(flags: ListFlags): Promise<BackupList> {
  if (flags.folder !== undefined) {
    const { listBackups } = await import('../../services/operations/backup/backup-folder.ts')
    return await listBackups(flags.folder)
  }
  await using remote = await openNode(flags)
  return await remote.api.backups.list.query()
}

async function list(flags: ListFlags): Promise<void> {
  const { folder, files, leftOut } = await backupsOf(flags)
  // Only the facility knows of restore tests.
  const untested = flags.folder === undefined ? 'never' : null
  printRows(files, {
    json: flags.json,
    columns: [
      { title: 'file', value: (row) => row.file },
      { title: 'node', value: (row) => row.nodeName },
      { title: 'age', value: (row) => (row.createdAt === 0 ? null : age(row.createdAt)), right: true },
      { title: 'size', value: (row) => bytes(row.bytes), right: true },
      { title: 'files', value: (row) => (row.problem === null ? contentText(row.files, bytes) : null) },
      { title: 'index', value: (row) => row.index, right: true },
      {
        title: 'restore tested',
        value: ({ problem, failedTest, provenAt }) =>
          problem ?? (failedTest ? 'failed' : provenAt === null ? untested : `${age(provenAt)} ago`),
      },
    ],
    empty: `There are no backups in ${folder}.`,
  })
  if (leftOut > 0) note(`${count(leftOut, 'more file')} in ${folder}.`)
}

async function status(flags: NodeFlags): Promise<void> {
  await using remote = await openNode(flags)
  const view = await remote.api.backups.status.query()
  if (flags.json) return printJson(view)
  const { settings } = view
  const [newest] = view.last
  const lines = facts([
    ['Backup key', settings.recipient ?? 'none; create one: holdfast backup key create'],
    ['Schedule', scheduleText(settings.schedule)],
    ['Created by', settings.nodes === 'leader' ? 'one node (the leader)' : 'every node'],
    ['Backups kept', settings.keep],
    ['Files', settings.files ? 'attached files included' : 'attached files excluded'],
    ['Folder', view.folder],
    [
      'Latest',
      newest === undefined
        ? view.failedTest
          ? 'none that can be restored'
          : view.restoredFrom
            ? `none yet; restored from a backup of ${dateTime(view.restoredFrom)}`
            : 'none'
        : `${age(newest.at)} ago on ${newest.nodeName}, ${newest.file}`,
    ],
    ['Off-node copy', view.memberCopy && !view.outside ? 'only on other members' : outsideText(view.outside)],
    ...(view.memberCopy
      ? [
          ['On members', `${age(view.memberCopy.createdAt)} old, on ${view.memberCopy.nodes.join(', ')}`] as [
            string,
            string,
          ],
        ]
      : []),
    ['Next', view.nextAt === null ? 'none on this node' : dateTime(view.nextAt)],
    ['Restore tested', view.proven === null ? 'never' : `${age(view.proven.at)} ago, ${view.proven.file}`],
  ])
  for (const line of lines) print(line)
  if (settings.recipient !== null && !settings.signed)
    print('Backups for this key are not signed. Create a new key: holdfast backup key create --replace')
  if (settings.recipient !== null && view.isKeySaved === false)
    print(
      'Nobody has confirmed that the backup key was saved. Test a backup: holdfast backup verify FILE --key-file KIT',
    )
  if (view.isDrill)
    print(red('This node is a restore drill and copies no backups. To resume: holdfast backup end-drill'))
  if (view.running !== null) print(`A backup is in progress (${view.running.step}).`)
  if (view.failedTest)
    print(
      red(
        `The test of ${view.failedTest.file} failed ${age(view.failedTest.at)} ago. ${view.failedTest.message}`,
      ),
    )
  if (view.incompleteTest)
    print(`The test of ${view.incompleteTest.file} was not completed. ${view.incompleteTest.message}`)
  if (view.proven !== null && view.isKeyTested === false)
    print('No backup has passed a test with the current key.')
  if (view.failure !== null) print(red(`Failed ${age(view.failure.at)} ago: ${view.failure.message}`))
}

async function configure(
  when: BackupSchedule | undefined,
  flags: RemoteFlags & {
    nodes?: 'leader' | 'all'
    keep?: number
    files?: 'on' | 'off'
    stick?: 'on' | 'off'
  },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { settings } = await remote.api.backups.status.query()
  const change = {
    ...(when === undefined ? {} : { schedule: when }),
    ...(flags.nodes === undefined ? {} : { nodes: flags.nodes }),
    ...(flags.keep === undefined ? {} : { keep: flags.keep }),
    ...(flags.files === undefined ? {} : { files: flags.files === 'on' }),
    ...(flags.stick === undefined ? {} : { stick: flags.stick === 'on' }),
  }
  const now =
    Object.keys(change).length === 0
      ? settings
      : await remote.api.backups.configure.mutate({ version: settings.version, ...change })
  if (flags.json) return printJson(now)
  const by = now.nodes === 'leader' ? 'one node (the leader)' : 'every node'
  print(
    `Backups: ${scheduleText(now.schedule)}, by ${by}, ${now.files ? 'with' : 'without'} attached files; keeping the latest ${now.keep}.`,
  )
}
