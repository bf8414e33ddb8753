import { msg } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../platform/alerts.ts'
import type { Clock } from '../platform/clock.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'

const lookEveryMs = 60_000

export interface CertificateRenewalOptions {
  /** Issues a new certificate if the current one expires soon or lacks a name. @returns whether it did */
  renew: (nowMs: number) => Promise<boolean>
  /** The configured names that the facility CA's name constraints do not permit. */
  foreignNames: () => string[]
  /** Starts using the new certificate; open connections stay. */
  use: () => void
  /** The facility's time rather than the machine's, because browsers validate certificates against the correct time. */
  clock: Pick<Clock, 'now'>
  alerts: Alerts
  logger: Logger
}

/** Renews this node's certificates before they expire, and when the facility's domain changes. A failure raises an alert. */
export class CertificateRenewal {
  readonly name = 'certificates'
  private readonly o: CertificateRenewalOptions
  readonly committed = {
    setting: (keys: readonly string[]) => {
      if (['domain', 'ca', 'cluster.shared-address'].some((key) => keys.includes(key))) this.job.retry()
    },
    // A restored node's shared address takes effect with its cluster address.
    node: () => this.job.retry(),
    // The edge node may be a relay, whose names must be in the certificate.
    edge: () => this.job.retry(),
  }
  readonly hears = { setUp: () => this.look(), addresses: () => this.look() }
  private readonly job = new Job({
    name: 'certificate-renewal',
    everyMs: lookEveryMs,
    // Commits before the start, such as an edge node's initial sync, may have changed the names.
    runsAtStart: true,
    alertAfterMs: Infinity,
    run: () => this.lookOnce(),
  })
  readonly jobs = [this.job]
  private isUnused = false

  constructor(options: CertificateRenewalOptions) {
    this.o = options
  }

  /** Waits for a running check, which still needs the data folder. */
  async stop(): Promise<void> {
    await this.job.stop()
  }

  look(): Promise<void> {
    return this.job.runNow()
  }

  private async lookOnce(): Promise<void> {
    const { renew, use, clock, alerts, logger } = this.o
    try {
      if (await renew(clock.now())) this.isUnused = true
      if (this.isUnused) {
        use()
        this.isUnused = false
        logger.info('the node has a new certificate')
      }
      alerts.clear('certificate')
      this.tellForeignNames()
    } catch (error) {
      alerts.raise(
        'warning',
        'certificate',
        msg`The node's certificate could not be renewed. See the node log.`,
      )
      throw error
    }
  }

  private tellForeignNames(): void {
    const { foreignNames, alerts } = this.o
    const names = foreignNames()
    if (names.length === 0) alerts.clear('foreign-names')
    else
      alerts.raise(
        'warning',
        'foreign-names',
        msg`The facility's CA does not permit ${names.join(', ')} (publicNames, clusterAddress): clients that use such a name get a warning. Use the facility's domain or private addresses, or create a CA that permits it: holdfast ca replace.`,
      )
  }
}
