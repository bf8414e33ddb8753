import { tmpdir } from 'node:os'
import { basename } from 'node:path'
import { contentText, unsignedBackupText } from '@holdfast/api/contract/backups'
import { nameSchema } from '@holdfast/api/contract/names'
import type { Command } from 'commander'
import type { PreparedNode } from '../../roles/restore/prepare.ts'
import { BackupError } from '../../services/backup/errors.ts'
import type { RecoveryKey } from '../../services/backup/recovery-key.ts'
import { matching } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { readShortFile } from '../files.ts'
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
  allowUnsigned?: boolean
}

export function verifyCommand(): Command {
  return remoteCommand('verify')
    .description('Test a backup: decrypt it, check all of it, and restore it for trial.')
    .argument('<file>', 'a backup')
    .option('--key-file <file>', 'file with the recovery key; - reads standard input')
    .option('--work <dir>', 'folder for the decrypted copy; default: the system’s folder for temporary files')
    .option('--no-record', 'do not record the successful test in the facility')
    .option('--without-files', 'succeed even if attached files are missing, as in a download without files')
    .option('--allow-unsigned', 'test a backup that is not signed, such as one of version 0.1')
    .addHelpText(
      'after',
      '\nExits with 1 if a restore would lack anything, unless the schedule excluded the attached files.\nWithout the key only damage is found: the file may be intact and still not restorable.\nThe decrypted copy is removed at the end. Needs one and a half times the size of the database there.',
    )
    .action(verify)
}

export function restoreCommand(): Command {
  return remoteCommand('restore')
    .description('Restore a backup into an empty folder, as a single node of its facility.')
    .argument('<file>', 'a backup')
    .requiredOption('--data <dir>', 'empty folder of the new node; made when missing')
    .requiredOption('--key-file <file>', 'file with the recovery key; - reads standard input')
    .option(
      '--node <name>',
      'name of the node; default: that of the node which made the backup',
      matching(nameSchema),
    )
    .option('--allow-unsigned', 'restore a backup that is not signed, such as one of version 0.1')
    .addHelpText(
      'after',
      '\nAfterwards: holdfast serve --data DIR. The node has a new id, and a new certificate from the same CA; sessions have ended, devices stay enrolled.\nNever start the node that it replaces again. To get a cluster again: holdfast cluster create, then invite the others.',
    )
    .action(restore)
}

async function verify(file: string, flags: VerifyFlags): Promise<void> {
  if (flags.keyFile === undefined) return verifyOuter(file, flags)
  const key = await readKey(flags.keyFile)
  const { proveBackup } = await import('../../roles/restore/prove.ts')
  const startedAt = performance.now()
  const proven = await readable(file, () =>
    proveBackup({
      file,
      key,
      workFolder: flags.work ?? tmpdir(),
      allowUnsigned: flags.allowUnsigned ?? false,
      say: sayer(flags),
    }),
  )
  const tookMs = Math.round(performance.now() - startedAt)
  const problems = await problemsOf(file, proven)
  const isComplete = problems.length === 0
  const recorded = isComplete && flags.record && (await record(proven, { file, flags }))
  if (flags.json) printJson({ proven: isComplete, recorded, tookMs, ...summary(proven), problems })
  else {
    const seconds = (tookMs / 1000).toFixed(1)
    if (proven.files.missing === 0) print(`${green('The backup can be restored')}: it was, in ${seconds} s.`)
    else
      print(
        `The database was restored in ${seconds} s. A restore lacks ${count(proven.files.missing, 'attached file')}.`,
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
  const { checkOuter } = await import('../../services/backup/read-backup.ts')
  const head = await readable(file, () => checkOuter(file))
  const { about, bytes: size, sha256 } = head
  const { contentOf } = await import('../../services/backup/backup-files.ts')
  const files = contentOf(file, head)
  const { outerFileProblems } = await import('./file-problems.ts')
  const problems = await outerFileProblems(file, head)
  if (flags.json) printJson({ proven: false, ...about, files, bytes: size, sha256, problems })
  demandComplete(problems, flags)
  if (flags.json) return
  print(`The file is undamaged (${bytes(size)}, SHA-256 ${sha256}).`)
  print('NOT tested: only the recovery key can show whether it can be restored. Give --key-file FILE.')
  if (files !== null && files.count > 0) print('Its files of messages are checked with the key only.')
  const { facility, node, createdAt, index, recipient } = about
  print(
    `Its header says: ${facility}, ${node.name}, ${dateTime(createdAt)}, entry ${index}; ${contentText(files, bytes)}.`,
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
      allowUnsigned: flags.allowUnsigned ?? false,
      say: sayer(flags),
      ...(flags.node === undefined ? {} : { nodeName: flags.node }),
    }),
  )
  const problems = await problemsOf(file, restored)
  if (flags.json) return printJson({ ...summary(restored), problems })
  print(`${flags.data} is the node ${restored.nodeName} of ${restored.manifest.facility}.`)
  await tell(restored)
  for (const problem of problems) print(problem)
  print('Everybody has to sign in again. Repeat what was revoked, suspended or changed after that moment.')
  print(`Run it:  holdfast serve --data ${flags.data}`)
}

async function tell({
  manifest,
  messages,
  people,
  files,
  audit,
  caFingerprint,
}: PreparedNode): Promise<void> {
  const { excludesFiles } = await import('./file-problems.ts')
  print(
    `State of ${dateTime(manifest.createdAt)} on ${manifest.node.name}, entry ${manifest.index} of the log: ${count(messages, 'message')}, ${count(people, 'person', 'people')}, ${count(manifest.audit.seq, 'audit event')}, ${count(audit.checkpoints, 'signed checkpoint')}.`,
  )
  print(`The backup came ${contentText(files, bytes)}.`)
  if (files.missing > 0 && excludesFiles(manifest))
    print('It was created without attached files. To include them: holdfast backup schedule --files on')
  if (files.missing > 0)
    print(
      'What is missing can be added later: copy it into the folder files of the node, as docs/operating/backup.md says.',
    )
  print(manifest.signed ? 'It is signed by the facility.' : `It is NOT signed. ${unsignedBackupText}`)
  print(`CA fingerprint ${caFingerprint}`)
  if (!manifest.caughtUp)
    print('It was made without a quorum: other nodes may have acknowledged more than this one had.')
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
  const { keyFileBytes, parseRecoveryKey } = await import('../../services/backup/recovery-key.ts')
  return parseRecoveryKey(
    file === '-' ? await readStdin() : await readShortFile(file, keyFileBytes, 'recovery key'),
  )
}

/** Says what the command line can do about a file that is not there, or not signed. */
async function readable<T>(file: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (error instanceof BackupError && error.fault === 'unsigned')
      throw new CommandError(`${error.message} If you trust it, give --allow-unsigned.`, { cause: error })
    const { code, path } = error as NodeJS.ErrnoException
    if (path !== file || (code !== 'ENOENT' && code !== 'EACCES' && code !== 'EISDIR')) throw error
    throw new CommandError(`The backup ${file} cannot be read (${code}).`, { cause: error })
  }
}

/** Tells the facility, where somebody is signed in to it. A failure to do so says nothing about the backup. */
async function record(
  { head, manifest }: PreparedNode,
  { file, flags }: { file: string; flags: VerifyFlags },
): Promise<boolean> {
  if ((await loadProfile(flags.profile))?.token == null) {
    note('Not recorded: nobody is signed in here (holdfast login).')
    return false
  }
  try {
    await using remote = await openRemote(flags)
    const { facility } = await remote.api.setup.state.query()
    if (facility !== manifest.facility)
      throw new CommandError(`this login is for another facility (${facility ?? ''})`)
    const { index, audit } = manifest
    await remote.api.backups.proven.mutate({
      file: basename(file),
      sha256: head.sha256,
      index,
      auditSeq: audit.seq,
    })
    return true
  } catch (error) {
    note(`Not recorded: ${(error as Error).message}`)
    return false
  }
}
