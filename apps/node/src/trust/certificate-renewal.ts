import { msg } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../platform/alerts.ts'
import type { Clock } from '../platform/clock.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'

const lookEveryMs = 60_000

export interface CertificateRenewalOptions {
  /** Makes a new certificate when the old one ends soon or lacks a name. @returns whether it did */
  renew: (nowMs: number) => Promise<boolean>
  /** Names of the settings for which the facility's authority must not issue. */
  foreignNames: () => string[]
  /** Starts using the new certificate; open connections stay. */
  use: () => void
  /** The facility's time: browsers go by the right one. */
  clock: Pick<Clock, 'now'>
  alerts: Alerts
  logger: Logger
}

/** Renews this node's certificates before they end, and when the facility has another domain. A failure raises an alert. */
export class CertificateRenewal {
  readonly name = 'certificates'
  private readonly o: CertificateRenewalOptions
  readonly committed = {
    setting: (keys: readonly string[]) => {
      if (['domain', 'ca', 'cluster.shared-address'].some((key) => keys.includes(key))) this.job.retry()
    },
    // A restored node's shared address takes effect with its cluster address.
    node: () => this.job.retry(),
    // It may be a relay, whose names belong into the certificate.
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

  /** A look that is under way still needs the data folder. */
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
