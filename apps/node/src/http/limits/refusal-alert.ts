/** Tells staff that a connection limit turns clients away, which to those clients looks like a broken network. */
import { msg } from '@holdfast/api/contract/node-text'
import type { Incidents } from '../../data/incidents.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'

/** A full node refuses many connections per second. */
const reportEveryMs = 60_000
const keepMs = 60 * 60_000

export interface ConnectionRefusal {
  setting: 'maxConnections' | 'maxConnectionsPerAddress'
  limit: number
  address: string
}

interface Options {
  /** Null on a relay, which only logs. */
  incidents: Pick<Incidents, 'report'> | null
  clock: Pick<Clock, 'monotonic'>
  logger: Pick<Logger, 'warn'>
}

export function refusalAlert({ incidents, clock, logger }: Options): (refusal: ConnectionRefusal) => void {
  const reportedAt = { maxConnections: -Infinity, maxConnectionsPerAddress: -Infinity }
  return ({ setting, limit, address }) => {
    if (clock.monotonic() - reportedAt[setting] < reportEveryMs) return
    reportedAt[setting] = clock.monotonic()
    logger.warn({ setting, limit, address }, 'the node refuses connections because it has reached a limit')
    const message =
      setting === 'maxConnections'
        ? msg`The node has refused clients because it reached its limit of ${limit} connections. Raise maxConnections in its settings.`
        : msg`The node has refused ${address} because that address reached its limit of ${limit} connections. If many people share the address, raise maxConnectionsPerAddress in the node’s settings.`
    incidents?.report({ level: 'warning', code: `connection-limit:${setting}`, message, keepMs })
  }
}
