import { Command } from 'commander'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { readPassword } from '../secrets.ts'
import { ownerCodeCommand } from './owner-code.ts'
import { hasOnlySingleSignOn } from './show-factor.ts'

export function recoveryCodesCommand(): Command {
  return new Command('recovery-codes')
    .addCommand(ownerCodeCommand())
    .addCommand(
      remoteCommand('renew')
        .description('Create new recovery codes; all previous codes become invalid.')
        .option(
          '--password-file <file>',
          'file with your password; - reads standard input; prompts if omitted',
        )
        .addHelpText(
          'after',
          '\nPrints the codes once. Each can set a new password once: holdfast login --recover',
        )
        .action(renew),
    )
}

async function renew(flags: RemoteFlags & { passwordFile?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const password = (await hasOnlySingleSignOn(remote.api))
    ? undefined
    : await readPassword({
        file: flags.passwordFile,
        flag: '--password-file',
        prompt: `Password for ${remote.profile.user}: `,
      })
  const { recoveryCodes } = await remote.api.auth.renewRecoveryCodes.mutate({ password })
  if (flags.json) {
    printJson({ recoveryCodes })
    return
  }
  print('Your recovery codes. Each works once; the old ones are invalid. Print them and store them securely:')
  for (const code of recoveryCodes) print(`  ${code}`)
}
