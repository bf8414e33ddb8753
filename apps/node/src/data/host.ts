import { FacilityTime } from '../log/facility-time.ts'
import { Alerts } from '../platform/alerts.ts'
import { type MachineClock, systemClock } from '../platform/clock.ts'
import { DiskGuard } from '../platform/disk-guard.ts'
import type { Logger } from '../platform/logger.ts'
import { Metrics } from '../platform/metrics.ts'
import { version } from '../platform/version.ts'
import { VersionGuard } from '../platform/version-window.ts'
import type { DataFolder } from './data-folder.ts'
import { Holds } from './holds.ts'
import { Incidents } from './incidents.ts'
import { bootId, keptTime } from './kept-time.ts'
import { NodeValues } from './node-values.ts'

/** What a process has before it knows any state. */
export interface Host {
  folder: DataFolder
  logger: Logger
  /** The facility's time, by which everything is decided. */
  clock: FacilityTime
  /** What this machine's own clock says; nobody else may believe it. */
  machineClock: MachineClock
  alerts: Alerts
  incidents: Incidents
  metrics: Metrics
  disk: DiskGuard
  /** What this node remembers for itself. */
  values: NodeValues
  holds: Holds
  versionGuard: VersionGuard
  /** Log engines call it for each batch that could not be stored. */
  batchFailed: (code: 'disk-full' | 'internal', message: string) => void
}

export function makeHost(folder: DataFolder, logger: Logger, machineClock: MachineClock = systemClock): Host {
  const metrics = new Metrics()
  const values = new NodeValues(folder.nodeDb, machineClock)
  const kept = keptTime(values)
  const clock = new FacilityTime({ clock: machineClock, logger, boot: bootId(), kept })
  const alerts = new Alerts(clock)
  const disk = new DiskGuard({ dataDir: folder.path, alerts, logger })
  return {
    folder,
    logger,
    clock,
    machineClock,
    alerts,
    incidents: new Incidents({ alerts, clock, values }),
    metrics,
    disk,
    values,
    holds: new Holds(values, alerts),
    versionGuard: new VersionGuard(version, alerts, logger),
    batchFailed: (code, message) => {
      logger.error({ code }, `a batch could not be stored: ${message}`)
      metrics.failedBatches += 1
      if (code === 'disk-full') disk.writeFailed()
    },
  }
}
