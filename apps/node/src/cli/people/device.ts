import type { DeviceDetail, DeviceView } from '@holdfast/api/contract/devices'
import { limits } from '@holdfast/api/contract/limits'
import { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { age, type Column, dateTime, facts, print, printJson, printRows } from '../output.ts'
import { loadProfile, profilePaths, saveProfile } from '../profile.ts'
import { deviceName, openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { allRows, findDevice, findPerson } from '../resolve.ts'

const statuses = ['pending', 'approved', 'revoked'] as const

export function deviceCommand(): Command {
  const named = (name: string, summary: string): Command =>
    remoteCommand(name).description(summary).argument('<device>', 'device id, or its name if that is unique')
  return new Command('device')
    .addCommand(
      remoteCommand('list')
        .description('List devices.')
        .option('--status <status>', statuses.join(', '), oneOf(statuses))
        .option('--person <name>', "only this person's devices")
        .option('--text <text>', 'only devices whose name, platform or site contains this text')
        .action(list),
    )
    .addCommand(named('show', 'Show a device and its certificate.').action(show))
    .addCommand(named('approve', 'Approve a pending device.').action(approve))
    .addCommand(
      named(
        'revoke',
        'Revoke a device: its connections close immediately, and its key is never accepted again.',
      )
        .option('--reason <text>', 'reason, for the audit log')
        .option('--end-sessions', "also end all other sessions of the device's user")
        .action(revoke),
    )
    .addCommand(
      remoteCommand('enrol')
        .description('Enrol this machine as one of your devices.')
        .option('--name <name>', 'name of the device')
        .action(enrol),
    )
    .addCommand(remoteCommand('mine').description('List your own devices.').action(mine))
}

const columns: Column<DeviceView>[] = [
  { title: 'id', value: (row) => row.id },
  { title: 'name', value: (row) => row.name },
  { title: 'person', value: (row) => row.personName },
  { title: 'status', value: (row) => row.status },
  { title: 'platform', value: (row) => row.platform },
  { title: 'site', value: (row) => row.site },
  { title: 'presence', value: (row) => row.presence },
  { title: 'last seen', value: (row) => age(row.lastSeenAt), right: true },
]

async function list(
  flags: RemoteFlags & { status?: (typeof statuses)[number]; person?: string; text?: string },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const filter = {
    ...(flags.status === undefined ? {} : { status: flags.status }),
    ...(flags.text === undefined ? {} : { text: flags.text }),
    ...(flags.person === undefined ? {} : { person: (await findPerson(api, flags.person)).id }),
  }
  const rows = await allRows((page) => api.devices.list.query({ ...filter, ...page }))
  printRows(rows, { json: flags.json, empty: 'No devices match.', columns })
}

async function mine(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const rows: DeviceView[] = await remote.api.devices.mine.query()
  printRows(rows, { json: flags.json, empty: 'You have no devices.', columns })
}

async function show(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findDevice(remote.api, reference)
  const view = await remote.api.devices.get.query({ id })
  if (flags.json) printJson(view)
  else showDetail(view)
}

function showDetail(view: DeviceDetail): void {
  const decided =
    view.decidedAt === null ? null : `${dateTime(view.decidedAt)} by ${view.decidedBy ?? 'policy'}`
  const lines = facts([
    ['Device', `${view.name} (${view.id})`],
    ['Person', view.personName],
    ['Status', view.status],
    ['Decided', decided],
    ['Platform', view.platform],
    ['Site', view.site],
    ['Tags', view.tags.join(', ')],
    ['Enrolled', dateTime(view.enrolledAt)],
    ['Last seen', view.lastSeenAt === null ? 'never' : `${age(view.lastSeenAt)} ago`],
    ['Key', view.thumbprint],
    ['Certificate', view.serial === null ? null : `${view.serial} until ${dateTime(view.expiresAt ?? 0)}`],
  ])
  for (const line of lines) print(line)
  if (view.certificate !== null) print(`\n${view.certificate.trim()}`)
}

async function approve(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findDevice(remote.api, reference)
  const view = await remote.api.devices.approve.mutate({ id })
  if (flags.json) printJson(view)
  else print(`Approved the device ${view.name} of ${view.personName}.`)
}

async function revoke(
  reference: string,
  flags: RemoteFlags & { reason?: string; endSessions?: boolean },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findDevice(remote.api, reference)
  const view = await remote.api.devices.revoke.mutate({
    id,
    ...(flags.reason === undefined ? {} : { reason: flags.reason }),
    ...(flags.endSessions && { endSessions: true }),
  })
  if (flags.json) printJson(view)
  else print(`Revoked the device ${view.name} of ${view.personName}.`)
}

async function enrol(flags: RemoteFlags & { name?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const { enrol: enrolWith } = await import('@holdfast/api/client/login')
  const { createKeyFile, loadKeyFile } = await import('@holdfast/api/client/node-key-file')
  const { key: path } = profilePaths(flags.profile)
  const deviceKey = (await loadKeyFile(path)) ?? (await createKeyFile(path))
  const { arch, platform, release } = await import('node:os')
  const view = await enrolWith(remote.api, {
    deviceKey,
    device: {
      name: flags.name ?? deviceName(),
      platform: `${platform()} ${release()} ${arch()}`.slice(0, limits.nameLength),
    },
  })
  const profile = await loadProfile(flags.profile)
  if (profile) await saveProfile(flags.profile, { ...profile, enrolled: true })
  if (flags.json) printJson(view)
  else if (view.status === 'approved')
    print(`${view.name} (${view.id}) is approved. Sign in again to bind the session to it.`)
  else print(`${view.name} (${view.id}) is awaiting approval. Sign in again once it is approved.`)
}
