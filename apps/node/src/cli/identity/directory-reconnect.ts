import type { LdapReconnection } from '@holdfast/api/contract/ldap-sync'
import type { Command } from 'commander'
import { CommandError, exitCodes } from '../errors.ts'
import { count, note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'

interface ReconnectFlags extends RemoteFlags {
  dryRun?: boolean
  yes?: boolean
}

export const reconnectCommand = (): Command =>
  provenCommand(
    remoteCommand('reconnect')
      .description(
        'Reconnect accounts whose users have new IDs, as after a rebuild of the directory, and then sync. The accounts keep their history, sessions, pagers and devices.',
      )
      .argument(
        '[names...]',
        'account names; default: every account whose login name and display name both match',
      ),
  )
    .option('--dry-run', 'only show which accounts would be reconnected')
    .option('--yes', 'do not ask for confirmation')
    .action(reconnect)

async function reconnect(names: string[], flags: ReconnectFlags): Promise<void> {
  const needsConfirmation = !flags.yes && !flags.dryRun
  if (needsConfirmation && (!process.stdin.isTTY || flags.json))
    throw new CommandError('Check the accounts with --dry-run, then reconnect them with --yes.')
  await using remote = await openRemote(flags)
  const found = await remote.api.ldapSync.reconnections.mutate()
  const chosen = choose(found, names)
  if (!flags.json) printPairs(chosen)
  if (names.length === 0)
    for (const { personName, personDisplayName, displayName } of found.filter(
      (each) => !each.isSameDisplayName,
    ))
      note(
        `Left out: the account ${personName} belongs to ${personDisplayName}, but the directory user is ${displayName}. If that is the same person, run: holdfast directory reconnect ${personName}`,
      )
  if (flags.dryRun || chosen.length === 0)
    return flags.json ? printJson({ accounts: chosen, reconnected: 0, skipped: 0, sync: null }) : undefined
  if (needsConfirmation) {
    const answer = await ask(
      `Reconnect ${count(chosen.length, 'account')}? Each user will be able to read the account's history. Type yes: `,
    )
    if (answer.trim() !== 'yes') throw new CommandError('No account was reconnected.')
  }
  const { reconnectAccounts } = await import('@holdfast/api/client/reconnect-accounts')
  const result = await reconnectAccounts(remote.api, chosen)
  if (result.skipped > 0) process.exitCode = exitCodes.refused
  if (flags.json) return printJson({ accounts: chosen, ...result })
  print(`Reconnected ${count(result.reconnected, 'account')}.`)
  if (result.skipped > 0)
    note(
      `Skipped ${count(result.skipped, 'account')}, because the directory has changed. Run the command again.`,
    )
  if (result.sync.outcome === 'held')
    note('The sync is still held. To review it, run: holdfast directory sync --dry-run')
}

function choose(found: readonly LdapReconnection[], names: readonly string[]): LdapReconnection[] {
  if (names.length === 0) return found.filter(({ isSameDisplayName }) => isSameDisplayName)
  return [...new Set(names.map((name) => name.replace(/^@/, '').toLowerCase()))].map((name) => {
    const pair = found.find(({ personName }) => personName === name)
    if (pair !== undefined) return pair
    throw new CommandError(
      `The directory has no user with a new ID for the account ${name}. No account was reconnected.`,
    )
  })
}

function printPairs(pairs: readonly LdapReconnection[]): void {
  printRows(pairs, {
    empty: 'There is no account to reconnect.',
    columns: [
      { title: 'ACCOUNT', value: ({ personName }) => personName },
      { title: 'DISPLAY NAME', value: ({ personDisplayName }) => personDisplayName },
      { title: 'STATUS', value: ({ isSuspended }) => (isSuspended ? 'suspended' : 'active') },
      { title: 'DIRECTORY USER', value: ({ name }) => name },
      { title: 'NAME IN THE DIRECTORY', value: ({ displayName }) => displayName },
    ],
  })
}
