import type { Alerts } from '../platform/alerts.ts'
import type { Clock } from '../platform/clock.ts'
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

/** Renews this node's certificates before they end, and when the facility has another domain. A failure raises an alert, and is logged once for each reason. */
export class CertificateRenewal {
  readonly name = 'certificates'
  private readonly o: CertificateRenewalOptions
  readonly committed = {
    setting: (keys: readonly string[]) => {
      if (keys.includes('domain') || keys.includes('ca')) void this.look()
    },
    // It may be a relay, whose names belong into the certificate.
    edge: () => void this.look(),
  }
  readonly hears = { setUp: () => this.look(), addresses: () => this.look() }
  private timer: NodeJS.Timeout | null = null
  private isUnused = false
  private problem: string | null = null
  private looking = Promise.resolve()
  /** The next look, which has not begun. */
  private next: Promise<void> | null = null

  constructor(options: CertificateRenewalOptions) {
    this.o = options
  }

  start(): void {
    this.timer = setInterval(() => void this.look(), lookEveryMs)
  }

  /** A look that is under way still needs the data folder. */
  async stop(): Promise<void> {
    if (this.timer) clearInterval(this.timer)
    await this.looking
  }

  /** One look after the other: two at once would each write a certificate. */
  look(): Promise<void> {
    this.next ??= this.looking = this.looking.then(() => {
      this.next = null
      return this.lookOnce()
    })
    return this.next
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
      this.problem = null
      alerts.clear('certificate')
      this.tellForeignNames()
    } catch (error) {
      const problem = error instanceof Error ? error.message : String(error)
      alerts.raise('warning', 'certificate', "The node's certificate could not be renewed. See the node log.")
      if (problem === this.problem) return
      this.problem = problem
      logger.error({ err: error }, 'the certificate could not be renewed')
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
        `The facility's CA does not permit ${names.join(', ')} (publicNames, clusterAddress): clients that use such a name get a warning. Use the facility's domain or private addresses, or create a CA that permits it: holdfast ca replace.`,
      )
  }
}
