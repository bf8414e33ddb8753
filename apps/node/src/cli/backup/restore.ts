import { tmpdir } from 'node:os'
import { basename } from 'node:path'
import { type BackupTestFault, backupTestFailedInput } from '@holdfast/api/contract/backup-test'
import { contentText, unsignedBackupText } from '@holdfast/api/contract/backups'
import { nameSchema } from '@holdfast/api/contract/names'
import { keyFileBytes } from '@holdfast/api/contract/recovery-key-text'
import type { Command } from 'commander'
import type { PreparedNode } from '../../roles/restore/prepare.ts'
import { BackupError } from '../../services/operations/backup/errors.ts'
import type { RecoveryKey } from '../../services/operations/backup/recovery-key.ts'
import { matching } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { readShortFile } from '../files.ts'
import { printStartCommand } from '../node/start-command.ts'
import { bytes, count, dateTime, green, note, print, printJson } from '../output.ts'
import { loadProfile } from '../profile.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { readStdin } from '../secrets.ts'

interface VerifyFlags extends RemoteFlags {
  keyFile?: string
  work?: string
  record: boolean
  withoutFiles?: boolean
  allowUnsigned?: boolean
}

interface RestoreFlags extends RemoteFlags {
  keyFile: string
  data: string
  node?: string
  drill?: boolean
  previous?: string
  allowUnsigned?: boolean
}

export function verifyCommand(): Command {
  return remoteCommand('verify')
    .description('Test a backup: decrypt it, verify its contents and run a trial restore.')
    .argument('<file>', 'backup file')
    .option('--key-file <file>', 'file with the backup key; - reads standard input')
    .option('--work <dir>', 'folder for the decrypted copy; default: the system’s temporary folder')
    .option('--no-record', 'do not record the result in the facility')
    .option('--without-files', 'succeed even if attached files are missing, as in a download without files')
    .option('--allow-unsigned', 'test an unsigned backup')
    .addHelpText(
      'after',
      '\nExits with 1 if a restore would lack anything, unless the schedule excluded the attached files.\nWithout the key, the command only checks for corruption: an intact file may still fail to restore.\nThe decrypted copy needs free space of 1.5 times the database size, and is deleted afterwards.',
    )
    .action(verify)
}

export function restoreCommand(): Command {
  return remoteCommand('restore')
    .description('Restore a backup into an empty folder, as a single node of its facility.')
    .argument('<file>', 'backup file')
    .requiredOption(
      '--data <dir>',
      'empty data folder, or that of a node without a facility, which may be running; created if missing',
    )
    .requiredOption('--key-file <file>', 'file with the backup key; - reads standard input')
    .option(
      '--node <name>',
      'node name; default: the name of the node that created the backup',
      matching(nameSchema),
    )
    .option(
      '--previous <dir>',
      'data folder of the lost node; its suspensions and revocations are applied again',
    )
    .option(
      '--drill',
      'the live node keeps running: pause backup copies, alert mail, webhooks, audit forwarding and discovery',
    )
    .option('--allow-unsigned', 'restore an unsigned backup')
    .addHelpText(
      'after',
      '\nNext step: holdfast serve --data DIR. The node gets a new id and a new certificate from the same CA. All sessions end; devices stay enrolled.\nExcept in a drill, never start the replaced node again. To rebuild a cluster, run holdfast cluster create, then invite the other nodes.',
    )
    .action(restore)
}

async function verify(file: string, flags: VerifyFlags): Promise<void> {
  if (flags.keyFile === undefined) return verifyOuter(file, flags)
  const key = await readKey(flags.keyFile)
  const { proveBackup } = await import('../../roles/restore/prove.ts')
  const { faultOfError, resultOf } = await import('../../services/operations/backup/test-result.ts')
  const startedAt = performance.now()
  const proven = await readable(file, () =>
    proveBackup({
      file,
      key,
      workFolder: flags.work ?? tmpdir(),
      allowUnsigned: flags.allowUnsigned ?? false,
      say: sayer(flags),
    }).catch(async (error: unknown) => {
      await recordFailure({ fault: faultOfError(error), lostFiles: 0 }, { file, flags })
      throw error
    }),
  )
  const tookMs = Math.round(performance.now() - startedAt)
  const problems = await problemsOf(file, proven)
  const result = resultOf(proven)
  const isComplete = !('fault' in result)
  if (!isComplete && !flags.withoutFiles) await recordFailure(result, { file, flags })
  const recorded =
    isComplete &&
    (await record(proven.manifest.facility, flags, (backups) =>
      backups.proven.mutate({ file: basename(file), ...result }),
    ))
  if (flags.json) printJson({ proven: isComplete, recorded, tookMs, ...summary(proven), problems })
  else {
    const seconds = (tookMs / 1000).toFixed(1)
    if (proven.files.missing === 0)
      print(`${green('The backup can be restored')}: the trial restore took ${seconds} s.`)
    else
      print(
        `The database was restored in ${seconds} s. A restore would lack ${count(proven.files.missing, 'attached file')}.`,
      )
    await tell(proven)
    if (recorded) print('The facility has recorded the successful test.')
  }
  demandComplete(problems, flags)
}

async function problemsOf(file: string, { head, manifest, lostFiles }: PreparedNode): Promise<string[]> {
  const { fileProblems } = await import('./file-problems.ts')
  return fileProblems(file, head, manifest, lostFiles)
}

/** @throws CommandError when there are problems, unless `--without-files` accepts them */
function demandComplete(problems: readonly string[], { withoutFiles }: VerifyFlags): void {
  if (problems.length === 0) return
  const text = `The backup is incomplete. ${problems.join(' ')}`
  if (!withoutFiles) throw new CommandError(text)
  note(text)
}

async function verifyOuter(file: string, flags: VerifyFlags): Promise<void> {
  const { checkOuter } = await import('../../services/operations/backup/read-backup.ts')
  const head = await readable(file, () => checkOuter(file))
  const { about, bytes: size, sha256 } = head
  const { contentOf } = await import('../../services/operations/backup/backup-files.ts')
  const files = contentOf(file, head)
  const { outerFileProblems } = await import('./file-problems.ts')
  const problems = await outerFileProblems(file, head)
  if (flags.json) printJson({ proven: false, ...about, files, bytes: size, sha256, problems })
  demandComplete(problems, flags)
  if (flags.json) return
  print(`The file is intact (${bytes(size)}, SHA-256 ${sha256}).`)
  print('Restore NOT tested: a trial restore needs the backup key. Use --key-file FILE.')
  if (files !== null && files.count > 0)
    print('The contents of attached files can be verified only with the key.')
  const { facility, node, createdAt, index, recipient } = about
  print(
    `Header: ${facility}, ${node.name}, ${dateTime(createdAt)}, log index ${index}; ${contentText(files, bytes)}.`,
  )
  print(`Encrypted for ${recipient}`)
}

async function restore(file: string, flags: RestoreFlags): Promise<void> {
  const key = await readKey(flags.keyFile)
  const { restoreBackup } = await import('../../roles/restore/restore.ts')
  const restored = await readable(file, () =>
    restoreBackup({
      file,
      key,
      dataDir: flags.data,
      previous: flags.previous,
      isDrill: flags.drill ?? false,
      allowUnsigned: flags.allowUnsigned ?? false,
      say: sayer(flags),
      ...(flags.node === undefined ? {} : { nodeName: flags.node }),
    }),
  )
  const problems = await problemsOf(file, restored)
  if (flags.json) return printJson({ ...summary(restored), problems, isDrill: flags.drill ?? false })
  print(`Restored node ${restored.nodeName} of ${restored.manifest.facility} into ${flags.data}.`)
  await tell(restored)
  for (const problem of problems) print(problem)
  print(
    flags.previous === undefined
      ? 'Everyone must sign in again. Repeat any revocations, suspensions and other changes made after the backup.'
      : 'Everyone must sign in again. At its start, the node applies later suspensions and revocations again, and lists the other lost changes in an alert.',
  )
  print(
    flags.drill
      ? 'This is a drill: backup copies, alert mail, outgoing webhooks, audit forwarding and discovery are paused. To resume them: holdfast backup end-drill'
      : 'The node will use the facility’s backup target, mail relay, webhooks and log server. For a test beside the live node, restore with --drill instead.',
  )
  if (!flags.drill)
    print('For equipment, turn the inputs on again. A shared address returns with holdfast cluster create.')
  if (restored.isRunning) print('The running node restarts with the restored data within seconds.')
  else printStartCommand('Start the node', flags.data)
}

async function tell({
  manifest,
  messages,
  people,
  files,
  audit,
  caFingerprint,
}: PreparedNode): Promise<void> {
  const { excludesFiles } = await import('../../services/operations/backup/test-result.ts')
  print(
    `Backup of ${dateTime(manifest.createdAt)} on ${manifest.node.name}, log index ${manifest.index}: ${count(messages, 'message')}, ${count(people, 'person', 'people')}, ${count(manifest.audit.seq, 'audit event')}, ${count(audit.checkpoints, 'signed checkpoint')}.`,
  )
  print(`Restored ${contentText(files, bytes)}.`)
  if (files.missing > 0 && excludesFiles(manifest))
    print(
      'The backup was created without attached files. To include them: holdfast backup schedule --files on',
    )
  if (files.missing > 0)
    print(
      'To add the missing files later, copy them into the "files" folder of the node. See docs/operating/restore.md.',
    )
  print(
    manifest.signed
      ? 'The backup is signed by the facility.'
      : `The backup is NOT signed. ${unsignedBackupText}`,
  )
  print(`CA fingerprint ${caFingerprint}`)
  if (!manifest.caughtUp)
    print('The backup was created without a quorum, so it may lack writes that other nodes acknowledged.')
}

function summary({
  head,
  manifest,
  messages,
  people,
  files,
  lostFiles,
  nodeId,
  nodeName,
  audit,
}: PreparedNode) {
  const { facility, createdAt, index, chain, generation, caughtUp, version, signed } = manifest
  return {
    facility,
    madeBy: manifest.node.name,
    version,
    createdAt,
    index,
    chain,
    generation,
    caughtUp,
    signed,
    audit: manifest.audit,
    auditOk: audit.ok,
    checkpoints: audit.checkpoints,
    sha256: head.sha256,
    messages,
    people,
    files,
    lostFiles,
    nodeId,
    nodeName,
  }
}

function sayer(flags: RemoteFlags): (step: string) => void {
  return flags.json ? () => {} : (step) => note(`${step}…`)
}

async function readKey(file: string): Promise<RecoveryKey> {
  const { parseRecoveryKey } = await import('../../services/operations/backup/recovery-key.ts')
  return parseRecoveryKey(
    file === '-' ? await readStdin() : await readShortFile(file, keyFileBytes, 'backup key'),
  )
}

/** Says what the command line can do about a file that is not there, or not signed. */
async function readable<T>(file: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (error instanceof BackupError && error.fault === 'unsigned')
      throw new CommandError(`${error.message} If you trust it, use --allow-unsigned.`, { cause: error })
    const { code, path } = error as NodeJS.ErrnoException
    if (path !== file || (code !== 'ENOENT' && code !== 'EACCES' && code !== 'EISDIR')) throw error
    throw new CommandError(`The backup ${file} cannot be read (${code}).`, { cause: error })
  }
}

type BackupCalls = Awaited<ReturnType<typeof openRemote>>['api']['backups']

/** Records a result in the backup's facility, if the user is signed in to it. A failure to record does not fail the test. */
async function record(
  backupFacility: string,
  flags: VerifyFlags,
  send: (backups: BackupCalls) => Promise<unknown>,
): Promise<boolean> {
  if (!flags.record) return false
  if ((await loadProfile(flags.profile))?.token == null) {
    note('The test was not recorded: you are not signed in (holdfast login).')
    return false
  }
  try {
    await using remote = await openRemote(flags)
    const { facility } = await remote.api.setup.state.query()
    if (facility !== backupFacility)
      throw new CommandError(`this profile is for another facility (${facility ?? ''})`)
    await send(remote.api.backups)
    return true
  } catch (error) {
    note(`The test was not recorded: ${(error as Error).message}`)
    return false
  }
}

/** Records only the faults of a backup whose header names its facility, and not those of the key or of this machine. */
async function recordFailure(
  fault: BackupTestFault,
  { file, flags }: { file: string; flags: VerifyFlags },
): Promise<void> {
  const { readHead } = await import('../../services/operations/backup/read-backup.ts')
  const head = await readHead(file).catch(() => null)
  const backup = { file: basename(file), sha256: head?.sha256, index: head?.about.index }
  const failure = backupTestFailedInput.safeParse({ ...backup, ...fault })
  if (failure.success && head !== null && (await loadProfile(flags.profile))?.token != null)
    await record(head.about.facility, flags, (backups) => backups.testFailed.mutate(failure.data))
}
