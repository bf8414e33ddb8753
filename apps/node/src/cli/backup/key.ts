import { rm } from 'node:fs/promises'
import { mayBeDone } from '@holdfast/api/client/errors'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { keepText } from '../files.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'

interface KeyFlags extends RemoteFlags {
  out?: string
  replace?: boolean
}

export function backupKeyCommand(): Command {
  return new Command('key')
    .description('Manage the backup key, which decrypts backups.')
    .addCommand(
      provenCommand(remoteCommand('create'))
        .description(
          'Create the backup key on this machine and show it once. The facility receives only the public key and a signing key.',
        )
        .option(
          '--out <file>',
          'write the key to a new file, for example on a USB stick, instead of printing it',
        )
        .option(
          '--replace',
          'replace the existing key without confirmation; older backups still need the old key',
        )
        .addHelpText(
          'after',
          '\nThe secret key is never sent to a node. Backups cannot be restored without it: keep 2 copies, on paper or on a USB stick.',
        )
        .action(create),
    )
    .addCommand(remoteCommand('show').description('Show the public key, which is not secret.').action(show))
}

async function create(flags: KeyFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { settings, isKeySaved } = await remote.api.backups.status.query()
  // Nobody may have the key from set-up. A node of 0.5.0 does not report `isKeySaved`.
  if (settings.recipient !== null && isKeySaved !== false && !flags.replace) await confirm(settings.recipient)
  const { newRecoveryKey } = await import('../../services/operations/backup/recovery-key.ts')
  const { facility } = await remote.api.setup.state.query()
  const key = await newRecoveryKey()
  const text = recoveryKeyText(key, facility ?? '', Date.now())
  const show = () => {
    const { recipient, secret } = key
    if (flags.json) printJson({ recipient, ...(flags.out === undefined ? { secret } : { file: flags.out }) })
    else if (flags.out === undefined) print(text.trimEnd())
  }
  // The secret must be stored safely before the facility uses the key.
  if (flags.out !== undefined) await keepText(flags.out, text)
  try {
    await remote.api.backups.setKey.mutate({
      version: settings.version,
      recipient: key.recipient,
      signingKey: key.signingKey,
    })
  } catch (error) {
    if (mayBeDone(error)) {
      if (flags.out === undefined) show()
      throw new CommandError(
        `The facility may or may not be using the new key. Run holdfast backup key show, and keep ${flags.out ?? 'the new key'} if it prints ${key.recipient}. Cause: ${(error as Error).message}`,
        { cause: error },
      )
    }
    // It would open no backup, and looks like one that does.
    if (flags.out !== undefined) await rm(flags.out)
    throw error
  }
  show()
  if (flags.json) return
  if (settings.recipient !== null) note('Existing backups still need the previous key.')
  note(
    flags.out === undefined
      ? 'The key is shown only once. Print it or write it down, check your copy, and do not store it on a node.'
      : `The backup key is in ${flags.out}. Remove it from this machine, and keep a second copy on paper.`,
  )
}

async function confirm(recipient: string): Promise<void> {
  if (!process.stdin.isTTY)
    throw new CommandError(
      `The facility already has a backup key (${recipient}). Use --replace to create a new one; older backups still need the old key.`,
    )
  note(`A backup key already exists: ${recipient}. Existing backups will still need it.`)
  if ((await ask('Create a new key? Type yes: ')).trim() !== 'yes')
    throw new CommandError('Nothing was changed.')
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { recipient } = (await remote.api.backups.status.query()).settings
  if (flags.json) return printJson({ recipient })
  if (recipient === null)
    throw new CommandError('There is no backup key. Create one: holdfast backup key create')
  print(recipient)
}
