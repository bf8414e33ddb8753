import {
  holdReason,
  isLargeSuspension,
  type LdapSyncChange,
  type LdapSyncCounts,
  type LdapSyncHold,
  type LdapSyncPreview,
  type LdapSyncStatus,
  ldapSyncLimits,
  ldapSyncRun,
} from '@holdfast/api/contract/ldap-sync'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { type Command, Option } from 'commander'
import { exitCodes, UsageError } from '../errors.ts'
import { count, dateTime, facts, note, print, printJson, table } from '../output.ts'
import { noteLapsedOwners } from '../people/ownership.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'

interface SyncFlags extends RemoteFlags {
  dryRun?: boolean
  confirm?: string
}

export const syncCommands = (): Command[] => [
  provenCommand(remoteCommand('sync'))
    .description('Sync accounts with the directory now. Exits with 1 if the sync fails or is held.')
    .option('--dry-run', 'list the changes without applying them')
    .addOption(
      new Option(
        '--confirm <code>',
        `apply a sync that suspends more than ${ldapSyncLimits.guardPercent} % of the accounts or empties a group; --dry-run shows the code`,
      ).conflicts('dryRun'),
    )
    .action(sync),
  remoteCommand('status').description('Show the last and next sync, and any hold or error.').action(status),
]

async function sync(flags: SyncFlags): Promise<void> {
  const input = ldapSyncRun.safeParse({ confirm: flags.confirm })
  if (!input.success) throw new UsageError('--confirm takes the 12-character code that --dry-run shows.')
  await using remote = await openRemote(flags)
  const { ldapSync } = remote.api
  const result = flags.dryRun ? await ldapSync.preview.mutate({}) : await ldapSync.run.mutate(input.data)
  const isHeld = 'outcome' in result && result.outcome === 'held'
  if (isHeld) process.exitCode = exitCodes.refused
  if (flags.json) return printJson(result)
  if (!flags.dryRun && !isHeld) {
    printChanges(result)
    print(`Synced ${count(result.directoryUsers, 'directory user')}: ${summary(result.counts)}.`)
    return await noteLapsedOwners(remote.api)
  }
  const isHeldForGroups = isHeld && result.hold !== null && !isLargeSuspension(result.hold)
  printPreview(result, isHeldForGroups ? result.counts.suspend : 0)
  if (result.hold === null) return
  if (flags.confirm !== undefined) note('The code does not match the changes that the sync would now make.')
  if (result.hold.reconnectable) note(reconnectText(result.hold.reconnectable))
  note(`${holdText(result.hold)} Check the list. To apply it, run:`)
  note(`  holdfast directory sync --confirm ${result.hold.confirmation}`)
}

/** @param suspended accounts that a sync has suspended although it is held for a group */
export function printPreview(result: LdapSyncPreview, suspended = 0): void {
  printChanges(result)
  printMappings(result)
  const users = count(result.directoryUsers, 'directory user')
  const changed = suspended > 0 ? `Suspended ${count(suspended, 'account')}; nothing else` : 'Nothing'
  print(`${changed} was changed. Result of a sync of ${users}: ${summary(result.counts)}.`)
}

function printChanges({ changes, counts }: LdapSyncPreview): void {
  if (changes.length === 0) return
  const lines = table(changes, [
    { title: 'CHANGE', value: ({ kind }) => kind },
    { title: 'NAME', value: ({ name }) => name },
    { title: 'DISPLAY NAME', value: ({ displayName }) => displayName },
    { title: 'DETAILS', value: details },
  ])
  const unlisted = Object.values(counts).reduce((sum, each) => sum + each, 0) - changes.length
  if (unlisted > 0)
    lines.push(`… and ${unlisted} more; at most ${ldapSyncLimits.listedChanges} of each kind are listed.`)
  print(`${lines.join('\n')}\n`)
}

function printMappings({ mappings }: LdapSyncPreview): void {
  if (mappings.length === 0) return
  const lines = table(mappings, [
    { title: 'MAPPED GROUP', value: ({ external }) => external },
    { title: 'USERS', value: ({ users }) => users, right: true },
  ])
  print(`${lines.join('\n')}\n`)
}

function details(change: LdapSyncChange): string {
  const {
    cause,
    problem,
    loginName,
    previousDisplayName,
    role,
    addedGroups = [],
    removedGroups = [],
  } = change
  return [
    cause === 'disabled' && 'disabled in the directory',
    cause === 'removed' && 'not found in the directory',
    problem,
    loginName !== undefined && `signs in as ${loginName}`,
    previousDisplayName !== undefined && `previously ${previousDisplayName}`,
    role && `role ${role.from === null ? '' : `${role.from} → `}${role.to}`,
    addedGroups.length > 0 && `joins ${addedGroups.join(', ')}`,
    removedGroups.length > 0 && `leaves ${removedGroups.join(', ')}`,
  ]
    .filter(Boolean)
    .join('; ')
}

const summary = ({ create, update, suspend, reactivate, skip }: LdapSyncCounts): string =>
  `${create} created, ${update} updated, ${suspend} suspended, ${reactivate} reactivated, ${skip} skipped`

const holdText = (hold: LdapSyncHold): string => `The sync would ${inEnglish(holdReason(hold))}.`

const reconnectText = (accounts: number): string =>
  `The directory has new IDs for ${count(accounts, 'account')}, as it does after a rebuild. To keep them, run: holdfast directory reconnect`

async function status(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const result = await remote.api.ldapSync.status.query()
  if (flags.json) printJson(result)
  else if (result.isConfigured) printStatus(result)
  else print('No directory is connected. To connect one, see: holdfast directory set --help')
}

function printStatus({ accounts, isRunning, last, nextAt, hold, failure }: LdapSyncStatus): void {
  const next = nextAt === null ? 'only on request' : dateTime(nextAt)
  const lines = facts([
    ['Active accounts', accounts],
    [
      'Last sync',
      last === null ? 'never' : `${dateTime(last.at)} (${(last.durationMs / 1000).toFixed(1)} s)`,
    ],
    ['Last result', last && `${count(last.directoryUsers, 'directory user')}: ${summary(last.counts)}`],
    ['Next sync', isRunning ? 'running now' : next],
  ])
  for (const line of lines) print(line)
  if (hold !== null)
    print(
      `Held since ${dateTime(hold.since)}. ${holdText(hold)} To review it, run: holdfast directory sync --dry-run`,
    )
  if (hold?.reconnectable) print(reconnectText(hold.reconnectable))
  if (failure !== null)
    print(`Failing since ${dateTime(failure.since)} (${count(failure.count, 'attempt')}): ${failure.message}`)
}
