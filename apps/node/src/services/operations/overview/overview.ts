import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import type { Caller } from '@holdfast/api/contract/calls'
import { hostOf } from '@holdfast/api/contract/domain'
import type { LocalApi } from '@holdfast/api/contract/local'
import type { CurrentStatus, LiveSample, StatusView } from '@holdfast/api/contract/overview'
import type { Config } from '../../../config/config.ts'
import type { Authority } from '../../../data/authority.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import { ownUrls } from '../../../data/own-names.ts'
import type { Part, Parts } from '../../../data/part.ts'
import { coreLinkState, type Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import { httpsUrl, isLoopbackHost, listensOn } from '../../../platform/addresses.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { diskEncryption } from '../../../platform/disk-encryption.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Metrics } from '../../../platform/metrics.ts'
import { version } from '../../../platform/version.ts'
import type { Searcher } from '../../../reader/searcher.ts'
import { wordedFor, wordedForPerson } from '../../../state/concealed-names.ts'
import type { Directory } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'
import { ownSiteName, sharedSiteNames } from '../../../state/site-names.ts'
import { validity } from '../../../trust/certificates.ts'
import { notRoot, takeProof } from '../../../trust/local-proof.ts'
import { auditHead } from '../../audit/audit-head.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { deviceCounts } from '../../devices/registry/device-counts.ts'
import { Loads } from './loads.ts'
import { PaceMeter } from './pace.ts'

const sampleMs = 1000
/** Samples kept for the charts: five minutes. */
const historySamples = 300

export interface OverviewOptions {
  folder: DataFolder
  config: Pick<Config, 'host' | 'publicNames' | 'publicPort'>
  httpsPort: () => number
  parts: Pick<Parts, 'status'>
  standing: Pick<Standing, 'mode' | 'remoteCore' | 'confirmations'>
  log: Log
  directory: Directory
  db: Authority['db']
  presence: Pick<Presence, 'connectedDevices'>
  searcher: Searcher
  metrics: Metrics
  alerts: Alerts
  clock: Clock
}

/** The node's state: one sample a second, and a complete overview on request. */
export class Overview {
  readonly pace: PaceMeter
  readonly loads: Loads
  onSample: (sample: LiveSample) => void = () => {}
  private readonly o: OverviewOptions
  private readonly startedAt: number
  private readonly history: LiveSample[] = []
  private readonly loop = monitorEventLoopDelay({ resolution: 20 })
  readonly jobs = [new Job({ name: 'load-samples', everyMs: sampleMs, run: () => this.record() })]
  private last = { messages: 0, commands: 0, deliveries: 0, cpu: process.cpuUsage(), at: performance.now() }

  constructor(options: OverviewOptions) {
    this.o = options
    const { metrics, log, alerts, standing } = options
    this.pace = new PaceMeter({ acks: metrics.acks, log, members: standing.confirmations, alerts })
    this.loads = new Loads(options.clock)
    this.startedAt = options.clock.now()
  }

  start(): void {
    this.loop.enable()
    this.history.push(this.sample())
  }

  private record(): void {
    this.pace.look()
    this.history.push(this.sample())
    if (this.history.length > historySamples) this.history.shift()
    this.onSample(this.latest)
  }

  stop(): void {
    this.loop.disable()
  }

  get latest(): LiveSample {
    return this.history.at(-1) ?? this.sample()
  }

  /** By name first: passkeys work only there. */
  private urls(): string[] {
    const { folder, config, directory } = this.o
    const port = config.publicPort || this.o.httpsPort()
    const domain = directory.settings.get('domain')
    // The facility's own DNS answers with the machine's LAN addresses.
    const isOnLan = !isLoopbackHost(config.host)
    const named =
      domain === null || !isOnLan ? [] : [httpsUrl(hostOf(folder.identity.nodeName, domain), port)]
    const shared = sharedAddressOf(directory)
    const own = ownSiteName(directory, { id: folder.identity.nodeId, name: folder.identity.nodeName })
    return [
      ...named,
      ...[...sharedSiteNames(directory), ...(own ? [own] : [])]
        .map((name) => httpsUrl(name, port))
        .filter((url) => !named.includes(url)),
      ...(shared && listensOn(config.host, shared.address) ? [httpsUrl(shared.address, port)] : []),
      ...ownUrls(config, this.o.httpsPort()),
    ]
  }

  /** @param caller absent if another node asks, which words the alerts for its own caller */
  async status(caller?: Caller): Promise<StatusView> {
    const { folder, directory, searcher, log, clock, alerts, standing } = this.o
    const { mode, remoteCore } = standing
    const stats = await searcher.ask('stats', null)
    const { disk, audit } = this.o.parts.status()
    const wal = await stat(join(folder.path, 'cluster.db-wal')).catch(() => null)
    return {
      facility: directory.settings.get('facility'),
      nodeId: folder.identity.nodeId,
      nodeName: folder.identity.nodeName,
      version,
      mode,
      caFingerprint: folder.caFingerprint.colons,
      startedAt: this.startedAt,
      now: clock.now(),
      people: [...directory.people.values()].filter((p) => p.status !== 'erased' && p.kind === 'person')
        .length,
      devices: deviceCounts(this.o),
      channels: [...directory.channels.values()].filter((c) => c.kind !== 'direct' && c.archivedAt === null)
        .length,
      messages: stats.messages,
      files: stats.files,
      dataBytes: stats.databaseBytes + (wal?.size ?? 0),
      diskFreeBytes: disk.freeBytes,
      diskTotalBytes: disk.totalBytes,
      diskEncryption: await diskEncryption(folder.path),
      logIndex: log.index,
      stateChain: log.chain,
      auditEvents: audit.seq,
      auditHead: audit.hash,
      searchLag: stats.searchLag,
      addresses: this.urls(),
      certificateExpiresAt: validity(folder.trust.node.certificate).until,
      alerts: caller ? wordedForPerson(alerts.list(), directory, caller) : alerts.list(),
      pace: this.pace.latest,
      ...(remoteCore !== null && { home: coreLinkState(remoteCore.state) }),
      sample: this.latest,
      history: [...this.history],
    }
  }

  current(caller: Caller): CurrentStatus {
    const { folder, alerts, directory } = this.o
    return {
      nodeName: folder.identity.nodeName,
      alerts: wordedForPerson(alerts.list(), directory, caller),
      peopleOnline: this.latest.peopleOnline,
    }
  }

  private sample(): LiveSample {
    const { metrics, log, clock } = this.o
    const { connections, deliveries, peopleOnline } = this.o.parts.status()
    const others = this.loads.take()
    const at = performance.now()
    const seconds = Math.max(0.001, (at - this.last.at) / 1000)
    const cpu = process.cpuUsage(this.last.cpu)
    const latencies = metrics.takeLatencies()
    const sample: LiveSample = {
      at: clock.now(),
      messagesPerSecond: (metrics.messages - this.last.messages + others.messages) / seconds,
      deliveriesPerSecond: (deliveries - this.last.deliveries + others.deliveries) / seconds,
      commandsPerSecond: (metrics.commands - this.last.commands) / seconds,
      connections: connections + others.connections,
      peopleOnline,
      ackP50Ms: latencies.p50,
      ackP99Ms: latencies.p99,
      rssBytes: process.memoryUsage.rss(),
      cpuPercent: ((cpu.user + cpu.system) / 1e6 / seconds) * 100,
      eventLoopP99Ms: this.loop.percentile(99) / 1e6,
      logIndex: log.index,
    }
    this.loop.reset()
    this.last = {
      messages: metrics.messages,
      commands: metrics.commands,
      deliveries,
      cpu: process.cpuUsage(),
      at,
    }
    return sample
  }
}

export const overviewPart = ({ overview, db }: { overview: Overview } & Pick<Authority, 'db'>): Part => ({
  name: 'overview',
  api: { overview },
  jobs: overview.jobs,
  status: auditHead(db),
  start: () => overview.start(),
  stop: () => overview.stop(),
})

/** Tells root on the machine what is wrong: without a majority nobody can sign in to read it. */
export const alertsHere = ({
  folder,
  alerts,
  directory,
}: Pick<Authority, 'folder' | 'alerts' | 'directory'>): Pick<LocalApi, 'alerts'> => ({
  alerts: ({ proof }) => {
    if (!takeProof(folder.path, proof)) throw notRoot()
    // Root can read the database, and so any name.
    return alerts.list().map((alert) => wordedFor(alert, directory, () => true))
  },
})
