import { approvalCode } from '@holdfast/api/contract/approval-code'
import {
  type DeviceConnection,
  type DeviceDetail,
  type DeviceView,
  deviceSite,
  maxOfflineAlertMinutes,
} from '@holdfast/api/contract/devices'
import { limits } from '@holdfast/api/contract/limits'
import { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { age, type Column, dateTime, facts, print, printJson, printRows } from '../output.ts'
import { loadProfile, profilePaths, saveProfile } from '../profile.ts'
import { deviceName, openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { allRows, findDevice, findPerson } from '../resolve.ts'
import { durationIn } from '../time-arguments.ts'

const statuses = ['pending', 'approved', 'revoked'] as const

export function deviceCommand(): Command {
  const named = (name: string, summary: string): Command =>
    remoteCommand(name).description(summary).argument('<device>', 'device id, or its name if that is unique')
  return new Command('device')
    .addCommand(
      remoteCommand('list')
        .description('List devices.')
        .option('--status <status>', statuses.join(', '), oneOf(statuses))
        .option('--offline', 'only approved devices that are not connected')
        .option('--person <name>', "only this person's devices")
        .option(
          '--text <text>',
          'only devices whose name, person, platform, site, address or client contains this text',
        )
        .action(list),
    )
    .addCommand(named('show', 'Show a device and its certificate.').action(show))
    .addCommand(named('connections', "List a device's recent connections.").action(connections))
    .addCommand(
      named('alert', 'Raise an alert when a device has been offline for some minutes.')
        .argument('<minutes>', `1 to ${maxOfflineAlertMinutes}, or off`, minutesOrOff)
        .action(alert),
    )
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

function minutesOrOff(text: string): number | 'off' {
  return text === 'off' ? text : durationIn('m', 1, maxOfflineAlertMinutes)(text)
}

const columns: Column<DeviceView>[] = [
  { title: 'id', value: (row) => row.id },
  { title: 'name', value: (row) => row.name },
  { title: 'person', value: (row) => row.personName },
  { title: 'status', value: (row) => row.status },
  { title: 'platform', value: (row) => row.platform },
  { title: 'site', value: (row) => deviceSite(row) },
  { title: 'address', value: (row) => row.lastConnection?.address ?? '' },
  { title: 'node', value: (row) => row.lastConnection?.node ?? '' },
  { title: 'presence', value: (row) => row.presence },
  { title: 'last seen', value: (row) => age(row.lastSeenAt), right: true },
]

async function list(
  flags: RemoteFlags & {
    status?: (typeof statuses)[number]
    person?: string
    text?: string
    offline?: boolean
  },
): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const filter = {
    ...(flags.status === undefined ? {} : { status: flags.status }),
    ...(flags.offline && { offline: true }),
    ...(flags.text === undefined ? {} : { text: flags.text }),
    ...(flags.person === undefined ? {} : { person: (await findPerson(api, flags.person)).id }),
  }
  const rows = await allRows((page) => api.devices.list.query({ ...filter, ...page }))
  const code: Column<DeviceView> = { title: 'approval code', value: (row) => approvalCode(row.thumbprint) }
  printRows(rows, {
    json: flags.json,
    empty: 'No devices match.',
    columns: flags.status === 'pending' ? [...columns, code] : columns,
  })
}

async function connections(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findDevice(remote.api, reference)
  const rows: DeviceConnection[] = await remote.api.devices.connections.query({ id })
  printRows(rows, {
    json: flags.json,
    empty: 'No connections were recorded.',
    columns: [
      { title: 'from', value: (row) => dateTime(row.startedAt) },
      { title: 'until', value: (row) => (row.endedAt === null ? 'now' : dateTime(row.endedAt)) },
      { title: 'address', value: (row) => row.address },
      { title: 'node', value: (row) => row.node },
      { title: 'site', value: (row) => row.site },
      { title: 'client', value: (row) => row.client },
    ],
  })
}

async function alert(reference: string, limit: number | 'off', flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id } = await findDevice(remote.api, reference)
  const view = await remote.api.devices.setOfflineAlert.mutate({
    id,
    minutes: limit === 'off' ? null : limit,
  })
  if (flags.json) printJson(view)
  else if (limit === 'off') print(`The offline alert of ${view.name} is off.`)
  else print(`An alert is raised when ${view.name} has been offline for ${limit} min.`)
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
    ['Site', deviceSite(view)],
    ['Tags', view.tags.join(', ')],
    ['Enrolled', dateTime(view.enrolledAt)],
    ['Last seen', view.lastSeenAt === null ? 'never' : `${age(view.lastSeenAt)} ago`],
    ['Address', view.lastConnection?.address ?? null],
    ['Node', view.lastConnection?.node ?? null],
    ['Client', view.lastConnection?.client ?? null],
    ['Offline alert', view.offlineAlertMinutes ? `after ${view.offlineAlertMinutes} min` : null],
    ['Approval code', view.status === 'pending' ? approvalCode(view.thumbprint) : null],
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
  else {
    print(`${view.name} (${view.id}) is awaiting approval. Sign in again once it is approved.`)
    print(`Approval code: ${approvalCode(deviceKey.thumbprint)}`)
  }
}
