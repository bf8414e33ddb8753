import { nameSchema } from '@holdfast/api/contract/names'
import type { PersonView } from '@holdfast/api/contract/people'
import { type Role, roles } from '@holdfast/api/contract/policy'
import { Command } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { age, dateTime, facts, note, print, printJson, printRows } from '../output.ts'
import {
  codeOption,
  openRemote,
  provenCommand,
  type Remote,
  type RemoteFlags,
  remoteCommand,
} from '../remote.ts'
import { allRows, findPerson } from '../resolve.ts'
import { ask, readNewPassword } from '../secrets.ts'
import { type GrantFileFlag, grantOption, useGrant } from '../use-grant.ts'
import { importCommand } from './import.ts'
import { linkCommand, providerLabels, unlinkCommand } from './link.ts'
import { noteLapsedOwners } from './ownership.ts'

const statuses = ['active', 'suspended', 'erased'] as const

const ownPassword = 'file with your own password, if you must re-authenticate'

export function personCommand(): Command {
  const named = (name: string, summary: string): Command =>
    remoteCommand(name).description(summary).argument('<name>', 'login name or id')
  return new Command('person')
    .addCommand(
      remoteCommand('add')
        .description('Add a person. The person cannot sign in until a password is set.')
        .argument('<name>', 'login name', matching(nameSchema))
        .option('--display-name <name>', 'display name')
        .option('--password-file <file>', 'file with the initial password; - reads standard input')
        .option('--own-password-file <file>', ownPassword)
        .option(...codeOption)
        .option('--role <role>', roles.join(', '), oneOf(roles))
        .option('--service', 'create a service account for a program')
        .option('--must-change', 'require a password change at the first sign-in')
        .option(...grantOption)
        .action(add),
    )
    .addCommand(
      remoteCommand('list')
        .description('List people.')
        .option('--text <text>', 'only people whose name contains this text')
        .option('--role <role>', 'only this role', oneOf(roles))
        .option('--status <status>', statuses.join(', '), oneOf(statuses))
        .action(list),
    )
    .addCommand(named('show', 'Show a person with groups, channels, devices and sessions.').action(show))
    .addCommand(
      named('suspend', 'Suspend a person and end all their sessions immediately.').action(
        change('suspended', (api, id) => api.people.suspend.mutate({ id })),
      ),
    )
    .addCommand(
      named('resume', 'Let a suspended person sign in again.').action(
        change('active again', (api, id) => api.people.resume.mutate({ id })),
      ),
    )
    .addCommand(
      named('unlock', 'Unlock a person after too many wrong passwords.').action(
        change('unlocked', (api, id) => api.people.unlock.mutate({ id })),
      ),
    )
    .addCommand(
      provenCommand(
        named(
          'confirm',
          'After a password reset, confirm that the person chose the current password. This restores their access to older messages.',
        ),
      )
        .option('--yes', 'do not ask for confirmation')
        .action(confirm),
    )
    .addCommand(
      provenCommand(named('set-role', "Set a person's role."))
        .argument('<role>', roles.join(', '), oneOf(roles))
        .option(...grantOption)
        .action(setRole),
    )
    .addCommand(
      named('set-password', 'Set a new password.')
        .option(
          '--password-file <file>',
          'file with the password; - reads standard input; prompts if omitted',
        )
        .option('--own-password-file <file>', ownPassword)
        .option(...codeOption)
        .option(
          '--keep',
          'fail if the password would be temporary: a service account keeps it, but a person must change it',
        )
        .action(setPassword),
    )
    .addCommand(
      provenCommand(named('reset-factors', 'Remove the second factors of a person who has lost them.'))
        .addHelpText(
          'after',
          '\nFor the helpdesk role, 2 people must each run this command, one after the other.',
        )
        .action(resetFactors),
    )
    .addCommand(
      provenCommand(
        named(
          'erase',
          'Permanently erase a person. Their name, devices, sessions and sent files are deleted; their messages remain, without the name.',
        ),
      )
        .option('--yes', 'do not ask for confirmation')
        .action(erase),
    )
    .addCommand(importCommand())
    .addCommand(linkCommand())
    .addCommand(unlinkCommand())
}

/** Where `--password-file` is the other person's. */
interface PasswordFlags extends RemoteFlags {
  ownPasswordFile?: string
}
const asCaller = ({ ownPasswordFile, passwordFile: _, ...flags }: PasswordFlags): RemoteFlags => ({
  ...flags,
  passwordFlag: '--own-password-file',
  ...(ownPasswordFile === undefined ? {} : { passwordFile: ownPasswordFile }),
})

interface AddFlags extends PasswordFlags, GrantFileFlag {
  displayName?: string
  role?: Role
  service?: boolean
  mustChange?: boolean
}

async function add(name: string, flags: AddFlags): Promise<void> {
  const password =
    flags.passwordFile === undefined
      ? undefined
      : await readNewPassword({ file: flags.passwordFile, flag: '--password-file', prompt: '' })
  const view = await addPerson(flags, {
    name,
    kind: flags.service ? 'service' : 'person',
    mustChange: flags.mustChange === true,
    ...(flags.displayName === undefined ? {} : { displayName: flags.displayName }),
    ...(flags.role === undefined ? {} : { role: flags.role }),
    ...(password === undefined ? {} : { password }),
  })
  if (flags.json) return printJson(view)
  print(`Added ${view.name} (${view.role}, ${view.id}).`)
  if (password === undefined && view.kind === 'person')
    print(`${view.name} cannot sign in until you set a password: holdfast person set-password ${view.name}`)
}

async function addPerson(
  flags: AddFlags,
  input: Parameters<Remote['api']['people']['add']['mutate']>[0],
): Promise<PersonView> {
  if (flags.grantFile !== undefined) return useGrant(flags.grantFile, { action: 'people.add', input })
  await using remote = await openRemote(asCaller(flags))
  return await remote.api.people.add.mutate(input)
}

async function list(
  flags: RemoteFlags & { text?: string; role?: Role; status?: (typeof statuses)[number] },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { text, role, status } = flags
  const filter = {
    ...(text === undefined ? {} : { text }),
    ...(role === undefined ? {} : { role }),
    ...(status === undefined ? {} : { status }),
  }
  const rows = await allRows((page) => remote.api.people.list.query({ ...filter, ...page }))
  printRows(rows, {
    json: flags.json,
    empty: 'No people match.',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'display name', value: (row) => row.displayName },
      { title: 'role', value: (row) => (row.kind === 'service' ? `${row.role}, service` : row.role) },
      { title: 'status', value: (row) => (isLocked(row) ? 'locked' : row.status) },
      { title: 'presence', value: (row) => row.presence },
      { title: 'last seen', value: (row) => age(row.lastSeenAt), right: true },
    ],
  })
}

function isLocked(row: PersonView): boolean {
  return row.lockedUntil !== null && row.lockedUntil > Date.now()
}

async function show(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findPerson(remote.api, name)
  const view = await remote.api.people.get.query({ id })
  if (flags.json) {
    printJson(view)
    return
  }
  const lines = facts([
    ['Person', `${view.displayName} (${view.name}, ${view.id})`],
    ['Role', view.kind === 'service' ? `${view.role}, service` : view.role],
    ['Status', isLocked(view) ? `locked until ${dateTime(view.lockedUntil ?? 0)}` : view.status],
    ['Presence', presence(view)],
    ['Added', dateTime(view.createdAt)],
    ['Sign-in', view.providers.map((provider) => providerLabels[provider]).join(', ') || 'local'],
    ['Second factors', view.factors.join(', ')],
    [
      'Older messages',
      view.pastClosedAt === null ? 'readable' : `locked since ${dateTime(view.pastClosedAt)}`,
    ],
    ['Groups', view.groups.map((group) => group.name).join(', ')],
    ['Channels', view.channels.map((channel) => channel.name ?? 'direct').join(', ')],
    ['Devices', view.devices.map((device) => `${device.name} (${device.status})`).join(', ')],
    ['Sessions', view.sessions.length],
  ])
  for (const line of lines) print(line)
}

function presence({ presence, lastSeenAt }: { presence: string; lastSeenAt: number | null }): string {
  if (presence !== 'offline') return presence
  return lastSeenAt === null ? 'never seen' : `last seen ${age(lastSeenAt)} ago`
}

/** The commands that do one thing to one person. */
function change(
  result: string,
  act: (api: Remote['api'], id: string) => Promise<unknown>,
): (name: string, flags: RemoteFlags) => Promise<void> {
  return async (name, flags) => {
    await using remote = await openRemote(flags)
    const person = await findPerson(remote.api, name)
    await act(remote.api, person.id)
    if (flags.json) printJson(await remote.api.people.get.query({ id: person.id }))
    else print(`${person.name} is ${result}.`)
    await noteLapsedOwners(remote.api, person.id)
  }
}

async function setRole(name: string, role: Role, flags: RemoteFlags & GrantFileFlag): Promise<void> {
  const report = (view: PersonView) =>
    flags.json ? printJson(view) : print(`${view.name} now has the role ${view.role}.`)
  if (flags.grantFile !== undefined) {
    const input = { person: name.replace(/^@/, ''), role }
    return report(await useGrant(flags.grantFile, { action: 'people.setRole', input }))
  }
  await using remote = await openRemote(flags)
  const { id } = await findPerson(remote.api, name)
  report(await remote.api.people.setRole.mutate({ id, role }))
  await noteLapsedOwners(remote.api, id)
}

async function setPassword(name: string, flags: PasswordFlags & { keep?: boolean }): Promise<void> {
  const password = await readNewPassword({
    file: flags.passwordFile,
    flag: '--password-file',
    prompt: `New password for ${name}: `,
  })
  await using remote = await openRemote(asCaller(flags))
  const { id, name: known, kind } = await findPerson(remote.api, name)
  await remote.api.people.setPassword.mutate({ id, password, ...(flags.keep && { mustChange: false }) })
  const mustChange = kind === 'person'
  if (flags.json) printJson({ id, mustChange })
  else
    print(`The password for ${known} is set${mustChange ? '; it must be changed at the next sign-in' : ''}.`)
  await noteLapsedOwners(remote.api, id)
}

async function resetFactors(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, name: known } = await findPerson(remote.api, name)
  const { isDone } = await remote.api.people.resetFactors.mutate({ id })
  if (flags.json) printJson({ id, isDone })
  else if (isDone) print(`Removed the second factors of ${known}.`)
  else
    print(
      'Reset requested. A second helpdesk user, an owner or a security officer must run the same command.',
    )
}

async function confirm(name: string, flags: RemoteFlags & { yes?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findPerson(remote.api, name)
  const { name: known, pastClosedAt, mustChange, updatedAt } = await remote.api.people.get.query({ id })
  // Otherwise there is nothing to ask, and the node says why.
  if (!flags.yes && pastClosedAt !== null && !mustChange) {
    const changed = `The account was last changed at ${dateTime(updatedAt)}.`
    if (!process.stdin.isTTY)
      throw new CommandError(
        `${changed} Use --yes if ${known} confirms that they chose the password at that time.`,
      )
    note(
      `${changed} Check with the person now: anyone with access to the account will be able to read all of their older messages.`,
    )
    const answer = await ask(`Did they choose the current password? Type the name ${known}: `)
    if (answer.trim() !== known)
      throw new CommandError('The name does not match. Older messages remain locked.')
  }
  await remote.api.people.confirm.mutate({ id, updatedAt })
  if (flags.json) printJson(await remote.api.people.get.query({ id }))
  else print(`${known} is confirmed.`)
}

async function erase(name: string, flags: RemoteFlags & { yes?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const person = await findPerson(remote.api, name)
  if (!flags.yes) {
    if (!process.stdin.isTTY)
      throw new CommandError('Erasing cannot be undone. Use --yes to erase without confirmation.')
    const answer = await ask(`Permanently erase ${person.displayName}? Type the name ${person.name}: `)
    if (answer.trim() !== person.name) throw new CommandError('The name does not match. No one was erased.')
  }
  await remote.api.people.erase.mutate({ id: person.id })
  if (flags.json) printJson({ id: person.id, status: 'erased' })
  else print(`Erased ${person.name}.`)
  await noteLapsedOwners(remote.api, person.id)
}
