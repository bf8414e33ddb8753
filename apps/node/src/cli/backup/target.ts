import {
  type BackupTargetInput,
  type BackupTargetStatus,
  backupTargetSchema,
  targetLocation,
} from '@holdfast/api/contract/backup-target'
import { Command } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { age, dateTime, facts, note, print, printJson, red } from '../output.ts'
import { ownerText } from '../people/ownership.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { readPassword } from '../secrets.ts'

interface TargetFlags extends RemoteFlags {
  targetPasswordFile?: string
  sshKey?: boolean
  hostKey?: string
}

const forms = 'smb://USER@HOST/SHARE/FOLDER, sftp://USER@HOST/PATH, sftp://USER@HOST/~/FOLDER or node:NAME'

const withLogin = (command: Command): Command =>
  command
    .option('--target-password-file <file>', 'file with the password for the server; - reads standard input')
    .option('--ssh-key', 'SFTP: authenticate with the facility’s SSH key instead of a password')
    .option('--host-key <fingerprint>', 'SFTP: expected host key, SHA256:…; default: trust on first use')

export function backupTargetCommand(): Command {
  return new Command('target')
    .description('Copy each backup to an SMB share, an SFTP server or another node.')
    .addCommand(remoteCommand('show').description('Show the backup target and any failed copy.').action(show))
    .addCommand(
      withLogin(provenCommand(remoteCommand('set')))
        .description('Test a backup target, save it and copy the newest backup.')
        .argument('<target>', forms)
        .action(set),
    )
    .addCommand(
      withLogin(remoteCommand('test'))
        .description('Write, read and delete a test file on a backup target.')
        .argument('[target]', 'as for set; default: the saved target')
        .action(test),
    )
    .addCommand(
      provenCommand(remoteCommand('remove'))
        .description('Stop copying backups. Existing copies stay on the target.')
        .action((flags: RemoteFlags) => save(null, flags)),
    )
    .addCommand(
      provenCommand(remoteCommand('ssh-key'))
        .description('Print the facility’s public SSH key for authorized_keys; create it if necessary.')
        .option('--replace', 'generate a new key; copies fail until the server authorizes it')
        .action(sshKey),
    )
}

function fieldsOf(text: string, flags: TargetFlags): Record<string, unknown> {
  if (text.startsWith('node:')) return { kind: 'node', node: text.slice('node:'.length) }
  const url = URL.parse(text)
  if (url === null || !['smb:', 'sftp:'].includes(url.protocol) || /%(?![0-9a-f]{2})|[?#]/i.test(text))
    throw new UsageError(`Enter the target as ${forms}.`)
  if (url.password !== '')
    throw new UsageError('Pass the password with --target-password-file, not in the URL.')
  const path = decodeURIComponent(url.pathname)
  const server = {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port === '' ? undefined : Number(url.port),
    user: decodeURIComponent(url.username),
  }
  const [, share = '', ...folders] = path.split('/')
  if (url.protocol === 'smb:') return { kind: 'smb', ...server, share, folder: folders.join('/') }
  const folder = share === '~' ? folders.join('/') : path
  return { kind: 'sftp', ...server, folder, auth: flags.sshKey ? 'key' : 'password', hostKey: flags.hostKey }
}

async function readTarget(text: string, flags: TargetFlags): Promise<BackupTargetInput> {
  const parsed = backupTargetSchema.safeParse(fieldsOf(text, flags))
  if (!parsed.success)
    throw new UsageError(
      parsed.error.issues
        .map(
          ({ path, message }) => `The ${path[0] === 'hostKey' ? '--host-key' : path.join('.')} ${message}.`,
        )
        .join(' '),
    )
  const target = parsed.data
  if (target.kind === 'node' || (target.kind === 'sftp' && target.auth === 'key')) return target
  const password = await readPassword({
    file: flags.targetPasswordFile,
    flag: '--target-password-file',
    prompt: `Password of ${target.user} on ${target.host}: `,
  })
  return { ...target, password }
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printStatus(await remote.api.backupTarget.status.query(), flags)
}

async function set(text: string, flags: TargetFlags): Promise<void> {
  await save(await readTarget(text, flags), flags)
}

async function save(target: BackupTargetInput | null, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { version } = await remote.api.backupTarget.status.query()
  printStatus(await remote.api.backupTarget.set.mutate({ version, target }), flags)
}

async function test(text: string | undefined, flags: TargetFlags): Promise<void> {
  const given = text === undefined ? null : await readTarget(text, flags)
  await using remote = await openRemote(flags)
  const target = given ?? (await remote.api.backupTarget.status.query()).target
  if (target === null) throw new CommandError('No backup target is set. Set one: holdfast backup target set')
  const result = await remote.api.backupTarget.test.mutate({ target })
  if (flags.json) printJson(result)
  else if (result.hostKey !== null) print(`Host key: ${result.hostKey}`)
  if (result.problem !== null) throw new CommandError(result.problem)
  if (!flags.json) print(`The connection to ${targetLocation(target)} works.`)
  for (const warning of result.warnings ?? []) note(warning)
}

async function sshKey(flags: RemoteFlags & { replace?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const key = await remote.api.backupTarget[flags.replace ? 'replaceSshKey' : 'sshKey'].mutate()
  if (flags.json) printJson(key)
  else print(key.publicKey)
  if (flags.replace) note('On the server, replace the previous key in authorized_keys with this one.')
}

function printStatus(status: BackupTargetStatus, flags: RemoteFlags): void {
  if (flags.json) {
    printJson(status)
    return
  }
  const { target, copying, failure } = status
  const lines = facts([
    ['Target', target === null ? 'none' : targetLocation(target)],
    ['User', target === null || target.kind === 'node' ? null : target.user],
    ['Host key', target?.kind === 'sftp' ? (target.hostKey ?? null) : null],
    ['Owner', ownerText(status)],
    ['Copying', copying],
  ])
  for (const line of lines) print(line)
  for (const warning of status.warnings) print(`Warning: ${warning}`)
  if (failure !== null)
    print(
      red(`Failed ${age(failure.at)} ago: ${failure.message} Next attempt: ${dateTime(failure.retryAt)}.`),
    )
}
