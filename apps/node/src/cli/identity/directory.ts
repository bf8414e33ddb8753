import type { LdapSettings, LdapStepName, LdapTestResult } from '@holdfast/api/contract/ldap'
import { Command } from 'commander'
import { characters } from '../arguments.ts'
import { CommandError, exitCodes } from '../errors.ts'
import { facts, green, print, printJson, red } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import {
  type ConfigFlags,
  notConnected,
  readDraft,
  withAccountOptions,
  withConnectionOptions,
} from './directory-flags.ts'
import { mappingCommands, printMappings } from './directory-mappings.ts'
import { reconnectCommand } from './directory-reconnect.ts'
import { syncCommands } from './directory-sync.ts'

const example = `
Example:
  holdfast directory set --kind active-directory --url ldaps://dc1.example.org \\
    --ca site-ca.pem --bind-dn holdfast@example.org --user-base DC=example,DC=org`

const stepTitles: Record<LdapStepName, string> = {
  connect: 'Connection',
  tls: 'TLS',
  bind: 'Bind account',
  users: 'Users',
  groups: 'Groups',
  user: 'User lookup',
}

export function directoryCommand(): Command {
  const commands = [
    withAccountOptions(withConnectionOptions(provenCommand(remoteCommand('set'))))
      .description(
        'Connect a directory, or change the given settings. Saves only if the connection test passes.',
      )
      .option('--force', 'save without the connection test')
      .addHelpText('after', example)
      .action(set),
    remoteCommand('show').description('Show the settings and the group mappings.').action(show),
    withConnectionOptions(remoteCommand('test'))
      .description(
        'Test the saved settings, or changes to them, without saving. Exits with 1 if a step fails.',
      )
      .option('--user <name>', 'also look up this sign-in name and its mapped groups', characters(1, 256))
      .action(test),
    ...mappingCommands(),
    ...syncCommands(),
    reconnectCommand(),
    provenCommand(remoteCommand('remove'))
      .description(
        'Delete the settings and mappings. Directory accounts remain, but cannot sign in with a password.',
      )
      .action(remove),
  ]
  return commands.reduce((parent, each) => parent.addCommand(each), new Command('directory'))
}

async function set(flags: RemoteFlags & ConfigFlags & { force?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const { ldap } = remote.api
  const { version, config: saved } = await ldap.get.query()
  const draft = await readDraft(saved, flags)
  if (!flags.force) {
    const result = await ldap.test.mutate(draft)
    if (!flags.json) printSteps(result)
    if (result.problem !== null)
      throw new CommandError(
        `${flags.json ? result.problem.message : 'The connection test failed.'} Nothing was saved. To save anyway, add --force.`,
      )
  }
  const settings = await ldap.set.mutate({ version, ...draft })
  if (flags.json) printJson(settings)
  else print('Saved the directory settings.')
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const settings = await remote.api.ldap.get.query()
  if (flags.json) return printJson(settings)
  printSettings(settings)
  if (settings.config === null) return
  print('')
  await printMappings(remote, settings.config.mappings)
}

async function test(flags: RemoteFlags & ConfigFlags & { user?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const { ldap } = remote.api
  const { config: saved } = await ldap.get.query()
  if (saved === null && flags.url === undefined) throw new CommandError(notConnected)
  const result = await ldap.test.mutate({ ...(await readDraft(saved, flags)), user: flags.user })
  if (flags.json) printJson(result)
  else printSteps(result)
  if (result.problem !== null) process.exitCode = exitCodes.refused
}

async function remove(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { version } = await remote.api.ldap.get.query()
  const settings = await remote.api.ldap.remove.mutate({ version })
  if (flags.json) printJson(settings)
  else
    print(
      'Removed the directory connection. Directory accounts cannot sign in with a password until you connect the directory again or unlink them.',
    )
}

function printSteps({ node, steps }: LdapTestResult): void {
  print(`Connection test from ${node}:`)
  const titleWidth = Math.max(...steps.map(({ step }) => stepTitles[step].length))
  for (const { step, message, problem } of steps)
    print(
      `  ${problem === null ? green('ok    ') : red('FAILED')}  ${stepTitles[step].padEnd(titleWidth)}  ${message}`,
    )
}

function printSettings({ config }: LdapSettings): void {
  if (config === null) return void print(notConnected)
  const { offlineHours, syncMinutes } = config
  const lines = facts([
    ['Kind', config.kind],
    ['Servers', config.urls.map((url) => (/^ldap:/i.test(url) ? `${url} (StartTLS)` : url)).join(', ')],
    ['Trusted CAs', config.ca === null ? 'public and system CAs' : 'the saved CA'],
    ['Bind DN', config.bindDn],
    ['User base', config.userBase],
    ['User filter', config.userFilter],
    ['ID attribute', config.idAttribute],
    ['Name attribute', config.nameAttribute],
    ['Display name attribute', config.displayNameAttribute],
    ['Group base', config.groupBase ?? 'the user base'],
    ['Group filter', config.groupFilter],
    ['Member attribute', config.memberAttribute],
    ['Cached sign-in', offlineHours === 0 ? 'off' : `${offlineHours} h after the last sign-in`],
    ['Sync', syncMinutes === 0 ? 'only on request' : `every ${syncMinutes} min`],
    ['Account creation', config.createAccounts ? 'by the sync, or at first sign-in' : 'at first sign-in'],
  ])
  for (const line of lines) print(line)
}
