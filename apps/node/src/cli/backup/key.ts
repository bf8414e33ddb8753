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
    .description('Manage the recovery key that backups are encrypted for.')
    .addCommand(
      provenCommand(remoteCommand('create'))
        .description(
          'Create the recovery key on this machine, show it once, and send the facility only what encrypts and signs backups.',
        )
        .option('--out <file>', 'write it to a new file, such as one on a USB stick, instead of printing it')
        .option('--replace', 'replace the existing key without asking; old backups still need the old one')
        .addHelpText(
          'after',
          '\nThe secret half never reaches a node. Without it no backup can be opened: keep two copies, on paper or on a USB stick.',
        )
        .action(create),
    )
    .addCommand(remoteCommand('show').description('Show the public half, which is not secret.').action(show))
}

async function create(flags: KeyFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { settings } = await remote.api.backups.status.query()
  if (settings.recipient !== null && !flags.replace) await confirm(settings.recipient)
  const { newRecoveryKey } = await import('../../services/backup/recovery-key.ts')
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
        `It is not known whether the facility uses the new key. Keep ${flags.out ?? 'it'} if this prints ${key.recipient}: holdfast backup key show. The reason: ${(error as Error).message}`,
        { cause: error },
      )
    }
    // It would open no backup, and looks like one that does.
    if (flags.out !== undefined) await rm(flags.out)
    throw error
  }
  show()
  if (flags.json) return
  note(
    flags.out === undefined
      ? 'This is shown once. Print it or write it down, compare it, and do not keep it on a node.'
      : `The recovery key is in ${flags.out}. Remove it from this machine, and keep a second copy on paper.`,
  )
}

async function confirm(recipient: string): Promise<void> {
  if (!process.stdin.isTTY)
    throw new CommandError(
      `The facility has a recovery key (${recipient}). Give --replace to make a new one; old backups still need the old one.`,
    )
  note(`There is one already: ${recipient}. Existing backups still need it.`)
  if ((await ask('Make a new one? Type yes: ')).trim() !== 'yes')
    throw new CommandError('Nothing was changed.')
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { recipient } = (await remote.api.backups.status.query()).settings
  if (flags.json) return printJson({ recipient })
  if (recipient === null) throw new CommandError('There is none. Make one: holdfast backup key create')
  print(recipient)
}
