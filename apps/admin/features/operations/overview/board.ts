/** The tiles of the status board, derived from what the nodes report. */
import type { AlarmHealthView } from '@holdfast/api/contract/alarm-health'
import type { BackupCopy, BackupSchedule, BackupStatus } from '@holdfast/api/contract/backups'
import type { StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { formatAge, formatBytes, formatDate, formatNumber } from '../../../lib/format.ts'
import { pagerHelp } from '../../../lib/help.ts'
import { paths } from '../../../lib/paths.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import type { NodeRow } from '../../../live/nodes/use-nodes.ts'
import type { Finding } from './problems.ts'

export interface Tile {
  key: string
  title: string
  value: string
  detail: string
  /** The problems that the reading shows. Null: the node has not answered, which is not evidence of health. */
  findings: Finding[] | null
  path: string
  /** The permission that the page at `path` needs. */
  action: string
}

type Reading = Pick<Tile, 'value' | 'detail' | 'findings'>
type Backups = Pick<
  BackupStatus,
  'settings' | 'last' | 'outside' | 'memberCopy' | 'restoredFrom' | 'failedTest'
>

export interface BoardFacts {
  status: Pick<
    StatusView,
    'nodeName' | 'diskFreeBytes' | 'diskTotalBytes' | 'certificateExpiresAt' | 'devices'
  >
  nodes: NodeRow[] | undefined
  backups: Backups | undefined
  alarms: AlarmHealthView | undefined
  now: number
}

const hourMs = 3_600_000
const diskWarningShare = 0.8
const diskDangerShare = 0.95
/** Certificates renew themselves well before this. */
const certificateWarningMs = 14 * 24 * hourMs
const namesShown = 3
/** The smallest cluster that keeps its quorum when a node fails. */
const tolerantClusterSize = 3

const unknown: Reading = { value: '–', detail: t`Not available`, findings: null }

const warning = (code: string, message: string): Finding => ({ level: 'warning', code, message })

function namesOf(nodes: NodeRow[]): string {
  const names = nodes.slice(0, namesShown).map(({ name }) => name)
  return nodes.length > namesShown ? `${names.join(', ')}, …` : names.join(', ')
}

const fragileCluster = (nodes: number): Finding => ({
  ...warning(
    'no-fault-tolerance',
    nodes === 1
      ? t`The cluster has only 1 node, so it has no fault tolerance. Add 2 more nodes.`
      : t`The cluster has no fault tolerance: it becomes read-only if either of its 2 nodes fails. Add a third node.`,
  ),
  remedy: { label: t`Open nodes`, path: paths.nodes(), action: 'cluster.status' },
  help: 'operating/cluster',
})

function nodesReading(nodes: NodeRow[]): Reading {
  const down = nodes.filter(({ state }) => state !== 'online')
  const [up, total] = [nodes.length - down.length, nodes.length]
  // A node that is down is the more urgent problem, and the reason why none can be spared.
  const isFragile = down.length === 0 && nodes[0]?.kind === 'member' && total < tolerantClusterSize
  return {
    value: t`${up} of ${total} online`,
    detail: down.length > 0 ? t`Not online: ${{ names: namesOf(down) }}` : namesOf(nodes),
    findings: isFragile
      ? [fragileCluster(total)]
      : down.map(({ name }) => ({
          level: up > total / 2 ? 'warning' : 'alert',
          code: 'node-unreachable',
          node: name,
          message: t`The node ${name} is not online.`,
        })),
  }
}

function sitesReading(sites: NodeRow[]): Reading {
  if (sites.length === 0) return { value: t`None`, detail: t`No edge nodes or relays`, findings: [] }
  const down = sites.filter(({ state }) => state !== 'online')
  const [up, total] = [sites.length - down.length, sites.length]
  return {
    value: t`${up} of ${total} connected`,
    detail: down.length > 0 ? t`Link down: ${{ names: namesOf(down) }}` : namesOf(sites),
    findings: down.map(({ name }) => ({
      ...warning('site-disconnected', t`The link to ${name} is down.`),
      node: name,
    })),
  }
}

/** A backup is overdue when it has missed a whole run. Without a schedule, the daily limit applies. */
const overdueMs = (schedule: BackupSchedule): number =>
  2 * Math.max(24, schedule.kind === 'hours' ? schedule.every : 24) * hourMs

/** The copy has its own age, because it may be of an older backup than the last one. */
function copyText({ createdAt, to, place, by }: BackupCopy, now: number): string {
  const age = formatAge(createdAt, now)
  if (to === 'download') return t`Off-node copy: ${age}, downloaded by ${{ name: shownName(by) }}`
  return to === 'stick'
    ? t`Off-node copy: ${age}, on the USB stick ${{ label: place }}`
    : t`Off-node copy: ${age}, on ${{ location: place }}`
}

function noBackupReading({ settings, failedTest, restoredFrom }: Backups, now: number): Reading {
  const reading = (detail: string, message = t`The facility has no backup. Create one now.`) => ({
    value: t`None`,
    detail,
    findings: [warning('backup-missing', message)],
  })
  if (settings.recipient === null)
    return reading(
      t`No backup key yet`,
      t`The facility has no backup. Create a backup key to start daily backups.`,
    )
  if (failedTest) return reading(t`A backup failed its test`)
  if (!restoredFrom) return reading(t`No node has a backup`)
  return reading(
    t`Restored from a backup created ${{ age: formatAge(restoredFrom, now) }}`,
    t`The facility has created no backup since it was restored. Create one now.`,
  )
}

/** The data is protected only by a recent backup that is not on the machine that it was taken from. */
function backupReading(backups: Backups, now: number): Reading {
  const { settings, last, outside, memberCopy } = backups
  const newestAt = Math.max(0, ...last.map(({ at }) => at))
  if (newestAt === 0) return noBackupReading(backups, now)
  const isRecent = (copy: { createdAt: number } | null) =>
    !!copy && now - copy.createdAt <= overdueMs(settings.schedule)
  const value = formatAge(newestAt, now)
  if (memberCopy && isRecent(memberCopy) && !isRecent(outside))
    return { value, detail: t`Stored on ${{ nodes: memberCopy.nodes.join(', ') }}`, findings: [] }
  const message = t`No recent backup is stored off this machine. A disk failure or fire could destroy all messages.`
  return {
    value,
    detail: outside === null ? t`No copy off this machine` : copyText(outside, now),
    findings: isRecent(outside) ? [] : [warning('backup-copy-overdue', message)],
  }
}

function diskReading({ diskFreeBytes, diskTotalBytes, nodeName }: BoardFacts['status']): Reading {
  if (diskTotalBytes === 0) return unknown
  const share = 1 - diskFreeBytes / diskTotalBytes
  const percent = Math.round(share * 100)
  const finding: Finding = {
    level: share >= diskDangerShare ? 'alert' : 'warning',
    code: 'disk',
    node: nodeName,
    message: t`The disk is ${percent} % full. Free some space, or enlarge the disk.`,
  }
  return {
    value: t`${{ free: formatBytes(diskFreeBytes) }} free`,
    detail: t`${percent} % of ${{ total: formatBytes(diskTotalBytes) }} used on ${nodeName}`,
    findings: share >= diskWarningShare ? [finding] : [],
  }
}

function certificateReading(status: BoardFacts['status'], now: number): Reading {
  const { certificateExpiresAt: expiresAt, nodeName: node } = status
  const date = formatDate(expiresAt)
  const found = (level: Finding['level'], message: string) => [{ level, code: 'certificate', node, message }]
  if (expiresAt <= now)
    return {
      value: t`Expired`,
      detail: t`Since ${date}`,
      findings: found('alert', t`The node’s certificate has expired.`),
    }
  if (expiresAt - now < certificateWarningMs)
    return {
      value: t`Expires soon`,
      detail: t`Not renewed; valid until ${date}`,
      findings: found('warning', t`The node’s certificate was not renewed, and expires soon.`),
    }
  return { value: t`Valid`, detail: t`Until ${date}; renews automatically`, findings: [] }
}

/** A switched-off laptop is normal. Only devices with an offline alert count as trouble. */
function devicesReading({ approved, offline, offlineWatched }: StatusView['devices']): Reading {
  const message = plural(offlineWatched, {
    one: '# monitored device is offline.',
    other: '# monitored devices are offline.',
  })
  return {
    value: t`${{ count: formatNumber(offline) }} offline`,
    detail: plural(approved, { one: '# approved device', other: '# approved devices' }),
    findings: offlineWatched > 0 ? [warning('device-offline', message)] : [],
  }
}

/** Overdue alarms are no finding, because they lead the page with a list of their own. */
function alarmsReading({ open, taken, overdue }: AlarmHealthView): Reading {
  return {
    value: overdue.total === 0 ? t`None overdue` : t`${{ count: formatNumber(overdue.total) }} overdue`,
    detail: [
      plural(open, { one: '# open alarm', other: '# open alarms' }),
      ...(taken > 0 ? [plural(taken, { one: '# taken fault', other: '# taken faults' })] : []),
    ].join(' · '),
    findings: [],
  }
}

/** People off duty are normal. Only an alarm channel that rings nobody counts as trouble. */
function reachReading({ recipients, unreachable, silentChannels }: AlarmHealthView): Reading {
  if (recipients + silentChannels.total === 0)
    return { value: '–', detail: t`No channel is set up for alarms`, findings: [] }
  const findings: Finding[] = silentChannels.rows.map(({ id, name, reachable }) => ({
    ...warning(
      'channel-silent',
      reachable === 0 ? t`Nobody in #${name} can be rung now.` : t`Only you can be rung in #${name} now.`,
    ),
    remedy: { label: t`Add people`, path: paths.channels(id), action: 'channels.listAll' },
  }))
  const unnamed = silentChannels.total - findings.length
  if (unnamed > 0)
    findings.push({
      ...warning(
        'channel-silent',
        plural(unnamed, {
          one: 'Nobody can be rung in # alarm channel that is not listed here.',
          other: 'Nobody can be rung in # alarm channels that are not listed here.',
        }),
      ),
      remedy: { label: t`Review channels`, path: paths.channels(), action: 'channels.listAll' },
    })
  return {
    value: t`${{ count: formatNumber(recipients - unreachable.total) }} of ${{ total: formatNumber(recipients) }}`,
    detail: t`Members of alarm channels`,
    findings: findings.map((finding) => ({ ...finding, help: pagerHelp })),
  }
}

export function boardTiles({ status, alarms, nodes, backups, now }: BoardFacts): Tile[] {
  const core = nodes?.filter(({ kind }) => kind === 'single' || kind === 'member')
  // Gateways come and go with their containers.
  const sites = nodes?.filter(({ kind }) => kind === 'edge' || kind === 'relay')
  const tile = (key: string, title: string, path: string, action: string, reading = unknown): Tile => ({
    key,
    title,
    path,
    action,
    ...reading,
  })
  return [
    tile('alarms', t`Alarms`, paths.alarms(), 'alarms.list', alarms && alarmsReading(alarms)),
    tile('reach', t`Can be rung`, paths.presence(), 'presence.list', alarms && reachReading(alarms)),
    tile('nodes', t`Nodes`, paths.nodes(), 'cluster.status', core && nodesReading(core)),
    tile('sites', t`Remote sites`, paths.nodes(), 'topology.get', sites && sitesReading(sites)),
    tile('backup', t`Last backup`, paths.backups(), 'backups.list', backups && backupReading(backups, now)),
    tile('disk', t`Disk`, paths.nodes(status.nodeName), 'cluster.status', diskReading(status)),
    tile(
      'certificate',
      t`Certificate`,
      paths.settings('certificates'),
      'auth.me',
      certificateReading(status, now),
    ),
    tile(
      'devices',
      t`User devices`,
      `${paths.devices()}?filter=offline`,
      'devices.list',
      devicesReading(status.devices),
    ),
  ]
}
