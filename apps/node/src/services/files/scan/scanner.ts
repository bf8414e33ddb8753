/**
 * Looks for malware in files that are whole, before the log hears of them, where Debian's clamd runs beside the node. The node that takes an
 * upload scans it, and its finding goes into the log with the file, so that all nodes hold back the same files.
 */

import { existsSync } from 'node:fs'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import type { ScannerState } from '@holdfast/api/contract/stored-files'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { errorText } from '../../../platform/texts.ts'
import { clamdVersion, scan } from './clamd.ts'

const dayMs = 24 * 3600_000
/** Signatures come daily; without internet somebody brings them. */
const oldMs = 30 * dayMs
const lookEveryMs = 10 * 60_000
const alertCode = 'scanner'
/** The socket at which this node has seen a scanner. */
const seenKey = 'files.scanner-socket'

export interface ScannerOptions {
  /** Where clamd listens; null: nothing is scanned. */
  socketPath: string | null
  uncheckedFiles: () => FacilitySettings['uncheckedFiles']
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now'>
  logger: Logger
  /** Remembers the scanner across restarts. */
  values?: Pick<NodeValues, 'read' | 'note' | 'forget'>
}

export class Scanner {
  readonly #o: ScannerOptions
  readonly jobs = [
    new Job({ name: 'malware-scanner', everyMs: lookEveryMs, runsAtStart: true, run: () => this.look() }),
  ]
  #wasThere = false
  /** Why the last scan failed; null: it did not. A daemon that cannot scan may still report its version. */
  #failure: NodeText | null = null

  constructor(options: ScannerOptions) {
    this.#o = options
  }

  start(): void {
    const { socketPath, values } = this.#o
    const seen = values?.read(seenKey) ?? null
    if (seen !== null && seen.value === socketPath) this.#wasThere = true
    else if (seen !== null) values?.forget(seenKey)
  }

  /**
   * Why a file is to be held back; null: it is not.
   * @throws HoldfastError `busy` after any failure of the scanner: the upload waits
   */
  async reasonToHold(content: () => AsyncIterable<Uint8Array>): Promise<string | null> {
    const socketPath = this.#socketPath()
    if (socketPath === null) return null
    try {
      const finding = await scan(socketPath, content)
      if (this.#failure !== null) void this.look()
      this.#failure = null
      if ('found' in finding) return finding.found
      return this.#o.uncheckedFiles() === 'hold' ? finding.unchecked : null
    } catch (error) {
      this.#o.logger.warn({ err: error }, 'the malware scan failed')
      this.#failure = errorText(error)
      void this.look()
      throw new HoldfastError(
        'busy',
        'The malware scanner is unavailable, so the file cannot be sent yet. If this continues, tell an administrator.',
      )
    }
  }

  /** Null: there is none. */
  async state(): Promise<ScannerState | null> {
    const socketPath = this.#socketPath()
    if (socketPath === null) return null
    const version = await clamdVersion(socketPath).catch(() => null)
    return { answers: version !== null, signaturesAt: version?.signaturesAt ?? null }
  }

  async look(): Promise<void> {
    const { alerts, clock } = this.#o
    const state = await this.state()
    // After an outage, an answer shows that the scanner is back.
    if (state?.answers === false) this.#failure = null
    const ageMs = state?.signaturesAt == null ? 0 : clock.now() - state.signaturesAt
    if (state?.answers === false)
      alerts.raise(
        'alert',
        alertCode,
        msg`The malware scanner is not responding, so files cannot be sent. Start clamav-daemon. If ClamAV was removed, set clamdSocket to null and restart the node.`,
      )
    else if (this.#failure !== null)
      alerts.raise(
        'alert',
        alertCode,
        msg`The last malware scan failed, so files cannot be sent: ${this.#failure}. Check the clamav-daemon log.`,
      )
    else if (ageMs > oldMs)
      alerts.raise(
        'warning',
        alertCode,
        msg`This node's malware signatures are ${Math.floor(ageMs / dayMs)} days old. Update them with holdfast signatures.`,
      )
    else alerts.clear(alertCode)
  }

  /** A scanner that was there once is waited for: it takes its socket along when it stops. */
  #socketPath(): string | null {
    const { socketPath, values } = this.#o
    if (!this.#wasThere && socketPath !== null && existsSync(socketPath)) {
      this.#wasThere = true
      values?.note(seenKey, socketPath)
    }
    return this.#wasThere ? socketPath : null
  }
}
