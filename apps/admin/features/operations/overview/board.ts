/** The tiles of the status board, derived from what the nodes report. */
import type { AlarmHealthView } from '@holdfast/api/contract/alarm-health'
import type { BackupSchedule, BackupStatus } from '@holdfast/api/contract/backups'
import type { StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { formatAge, formatBytes, formatDate, formatNumber } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import type { NodeRow } from '../../cluster/node/use-nodes.ts'

/** `unknown`: the node has not answered, which is not evidence of health. */
export type Condition = 'ok' | 'unknown' | 'warning' | 'danger'

export interface Tile {
  key: string
  title: string
  value: string
  detail: string
  condition: Condition
  path: string
  /** The permission that the page at `path` needs. */
  action: string
}

type Reading = Pick<Tile, 'value' | 'detail' | 'condition'>
type Backups = Pick<BackupStatus, 'settings' | 'last' | 'lastCopy'>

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

const unknown: Reading = { value: '–', detail: t`Not available`, condition: 'unknown' }

function namesOf(nodes: NodeRow[]): string {
  const names = nodes.slice(0, namesShown).map(({ name }) => name)
  return nodes.length > namesShown ? `${names.join(', ')}, …` : names.join(', ')
}

function nodesReading(nodes: NodeRow[]): Reading {
  const down = nodes.filter(({ state }) => state !== 'online')
  const [up, total] = [nodes.length - down.length, nodes.length]
  return {
    value: t`${up} of ${total} online`,
    detail: down.length > 0 ? t`Not online: ${{ names: namesOf(down) }}` : namesOf(nodes),
    condition: down.length === 0 ? 'ok' : up > total / 2 ? 'warning' : 'danger',
  }
}

function sitesReading(sites: NodeRow[]): Reading {
  if (sites.length === 0) return { value: t`None`, detail: t`No edge nodes or relays`, condition: 'ok' }
  const down = sites.filter(({ state }) => state !== 'online')
  const [up, total] = [sites.length - down.length, sites.length]
  return {
    value: t`${up} of ${total} connected`,
    detail: down.length > 0 ? t`Link down: ${{ names: namesOf(down) }}` : namesOf(sites),
    condition: down.length === 0 ? 'ok' : 'warning',
  }
}

/** A backup is overdue when it has missed a whole run. Without a schedule, the daily limit applies. */
const overdueMs = (schedule: BackupSchedule): number =>
  2 * Math.max(24, schedule.kind === 'hours' ? schedule.every : 24) * hourMs

/** The data is protected only by a recent backup that is not on the machine that it was taken from. */
function backupReading({ settings, last, lastCopy }: Backups, now: number): Reading {
  const newestAt = Math.max(0, ...last.map(({ at }) => at))
  if (newestAt === 0) {
    const detail = settings.recipient === null ? t`No backup key yet` : t`No backup has been created`
    return { value: t`Never`, detail, condition: 'warning' }
  }
  const value = formatAge(newestAt, now)
  if (lastCopy === null) return { value, detail: t`No copy off this machine`, condition: 'warning' }
  if (now - lastCopy.at > overdueMs(settings.schedule)) {
    const detail = t`Newest copy off this machine: ${{ date: formatDate(lastCopy.at) }}`
    return { value, detail, condition: 'warning' }
  }
  const { location } = lastCopy
  return { value, detail: t`Copy: ${location}`, condition: 'ok' }
}

function diskReading({ diskFreeBytes, diskTotalBytes, nodeName }: BoardFacts['status']): Reading {
  if (diskTotalBytes === 0) return unknown
  const share = 1 - diskFreeBytes / diskTotalBytes
  return {
    value: t`${{ free: formatBytes(diskFreeBytes) }} free`,
    detail: t`${{ percent: Math.round(share * 100) }} % of ${{ total: formatBytes(diskTotalBytes) }} used on ${nodeName}`,
    condition: share >= diskDangerShare ? 'danger' : share >= diskWarningShare ? 'warning' : 'ok',
  }
}

function certificateReading(expiresAt: number, now: number): Reading {
  const date = formatDate(expiresAt)
  if (expiresAt <= now) return { value: t`Expired`, detail: t`Since ${date}`, condition: 'danger' }
  return expiresAt - now < certificateWarningMs
    ? { value: t`Expires soon`, detail: t`Not renewed; valid until ${date}`, condition: 'warning' }
    : { value: t`Valid`, detail: t`Until ${date}; renews automatically`, condition: 'ok' }
}

/** A switched-off laptop is normal. Only devices with an offline alert count as trouble. */
function devicesReading({ approved, offline, offlineWatched = 0 }: StatusView['devices']): Reading {
  if (offline === undefined) return unknown
  return {
    value: t`${{ count: formatNumber(offline) }} offline`,
    detail:
      offlineWatched > 0
        ? plural(offlineWatched, {
            one: '# monitored device is offline',
            other: '# monitored devices are offline',
          })
        : plural(approved, { one: '# approved device', other: '# approved devices' }),
    condition: offlineWatched > 0 ? 'warning' : 'ok',
  }
}

function alarmsReading({ open, taken = 0, overdue }: AlarmHealthView): Reading {
  return {
    value: overdue.total === 0 ? t`None overdue` : t`${{ count: formatNumber(overdue.total) }} overdue`,
    detail: [
      plural(open, { one: '# open alarm', other: '# open alarms' }),
      ...(taken > 0 ? [plural(taken, { one: '# taken fault', other: '# taken faults' })] : []),
    ].join(' · '),
    condition: overdue.total === 0 ? 'ok' : 'danger',
  }
}

/** People off duty are normal. Only an alarm channel that rings nobody counts as trouble. */
function reachReading({
  recipients,
  unreachable,
  silentChannels: { total: silent },
}: AlarmHealthView): Reading {
  if (recipients + silent === 0)
    return { value: '–', detail: t`No channel is set up for alarms`, condition: 'ok' }
  return {
    value: t`${{ count: formatNumber(recipients - unreachable.total) }} of ${{ total: formatNumber(recipients) }}`,
    detail:
      silent > 0
        ? plural(silent, { one: '# alarm channel is not covered', other: '# alarm channels are not covered' })
        : t`Members of alarm channels`,
    condition: silent > 0 ? 'warning' : 'ok',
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
      certificateReading(status.certificateExpiresAt, now),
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
