import type { BackupStatus } from '@holdfast/api/contract/backups'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { StatusView } from '@holdfast/api/contract/overview'
import type { Command } from 'commander'
import { diskEncryptionText } from '../../platform/disk-encryption.ts'
import { newestText } from '../backup/text.ts'
import { disconnectedText } from '../messages/conversation.ts'
import { age, bytes, count, dateTime, facts, print, printJson, red } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'

export function statusCommand(): Command {
  return remoteCommand('status').action(status)
}

async function status(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const view = await api.overview.status.query().catch((error: unknown) => showLink(remote, flags, error))
  if (view === null) return
  // An edge node answers by itself only while it cannot ask.
  const backups = view.home ? null : await api.backups.status.query()
  const disconnected = view.home ? [] : await disconnectedEdges(remote)
  if (flags.json) printJson({ ...view, backups, disconnected })
  else show(view, backups, disconnected)
}

const hasCode = (error: unknown, code: HoldfastError['code']) =>
  error instanceof HoldfastError && error.code === code

/** A member may not read the node's status, but every client of an edge node is told the state of its link. */
async function showLink(remote: Remote, { json }: RemoteFlags, refusal: unknown): Promise<null> {
  if (!hasCode(refusal, 'forbidden')) throw refusal
  const { home: coreLink } = await remote.connect({ follow: () => false })
  if (!coreLink) throw refusal
  const connected = `connected to the core, ${count(coreLink.waiting, 'message')} queued`
  if (json) printJson({ home: coreLink })
  else print(`Link: ${coreLink.isConnected ? connected : disconnectedText(coreLink)}`)
  return null
}

type Disconnected = Pick<EdgeView, 'name' | 'since'>

async function disconnectedEdges({ api }: Remote): Promise<Disconnected[]> {
  const edges = await api.edges.list.query()
  // Gateways come and go with the load.
  return edges
    .filter((edge) => edge.state === 'cut' && !edge.isGateway)
    .map(({ name, since }) => ({ name, since }))
}

function show(view: StatusView, backups: BackupStatus | null, disconnected: Disconnected[]): void {
  const { sample, devices, home: coreLink } = view
  const atCore = <T>(value: T): T | null => (coreLink ? null : value)
  const lines = facts([
    ['Facility', view.facility],
    ['Node', `${view.nodeName} (${view.nodeId}), version ${view.version}`],
    ...(coreLink ? [['Link', disconnectedText(coreLink)] as const] : []),
    ...disconnected.map(
      ({ name, since }) =>
        ['Disconnected', since === null ? name : `${name} (for ${age(since, view.now)})`] as const,
    ),
    ['Uptime', age(view.startedAt, view.now)],
    ['Addresses', view.addresses.join(' ')],
    ['CA fingerprint', view.caFingerprint],
    ['Certificate', `valid until ${dateTime(view.certificateExpiresAt)}`],
    ['People', `${view.people} (${sample.peopleOnline} online, ${count(sample.connections, 'connection')})`],
    ['Devices', atCore(`${devices.approved} approved, ${devices.pending} pending`)],
    ['Channels', view.channels],
    ['Messages', `${view.messages} (${sample.messagesPerSecond.toFixed(1)}/s)`],
    ['Files', atCore(view.files ? `${view.files.count} (${bytes(view.files.bytes)})` : null)],
    [
      'Time to store',
      sample.ackP50Ms === null
        ? null
        : `p50 ${sample.ackP50Ms.toFixed(1)} ms, p99 ${sample.ackP99Ms?.toFixed(1)} ms`,
    ],
    ['Audit events', atCore(view.auditEvents)],
    ['Log index', view.logIndex],
    ['Data', `${bytes(view.dataBytes)}, ${bytes(view.diskFreeBytes)} of ${bytes(view.diskTotalBytes)} free`],
    ['Disk encryption', diskEncryptionText[view.diskEncryption]],
    ['Latest backup', backups && newestText(backups, view.now)],
    ['Memory', `${bytes(sample.rssBytes)}, CPU ${sample.cpuPercent.toFixed(0)} %`],
  ])
  for (const line of lines) print(line)
  for (const alert of view.alerts)
    print(`${red(alert.level.toUpperCase())}  ${alert.message} (for ${age(alert.since, view.now)})`)
}
