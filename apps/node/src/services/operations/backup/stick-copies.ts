/** Has each new backup copied to the stick for backups by root, and tells when that does not work. */
import type { BackupCopy } from '@holdfast/api/contract/backups'
import { msg } from '@holdfast/api/contract/node-text'
import { type Text, textOf } from '@holdfast/api/contract/text-fields'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { runningSlot } from '../../../machine/release.ts'
import { backupStickLabel, requestStick, stickAnswer } from '../../../machine/stick-request.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Logger } from '../../../platform/logger.ts'
import { randomToken } from '../../../platform/random.ts'

const alertCode = 'backup-stick'

export interface StickCopiesOptions {
  paths: AppliancePaths
  /** Whether the facility wants it. */
  isOn: () => boolean
  alerts: Alerts
  logger: Logger
  /** Told of each copy. */
  copied: (copy: Omit<BackupCopy, 'at' | 'by'>) => void
}

export class StickCopies {
  readonly #o: StickCopiesOptions
  /** Label of the stick that this machine copies to; null: only the appliance does that. */
  readonly label: string | null
  /** Time of the answer that was dealt with. */
  #seen = 0

  constructor(options: StickCopiesOptions) {
    this.#o = options
    this.label = runningSlot(options.paths) === null ? null : backupStickLabel
    // A copy from before this start is recorded already; a problem is an alert again.
    const last = stickAnswer(options.paths, 'copy')
    if (last?.problem !== null) return
    this.#seen = last.at
    this.#reportFiles(textOf(last, 'withoutFiles'))
  }

  /** Asks for a copy of the backup that was just made. */
  async ask(file: string): Promise<void> {
    const { paths, isOn, logger } = this.#o
    if (this.label === null || !isOn()) return
    await requestStick(paths, { do: 'copy', id: randomToken(6), file }).catch((error: Error) =>
      logger.error({ err: error }, 'copying a backup to the USB stick could not be requested'),
    )
  }

  /** Looks at what came of it; also of a stick that was plugged in without being asked for. */
  look(): void {
    if (this.label === null) return
    const { paths, isOn, alerts, logger, copied } = this.#o
    const answer = stickAnswer(paths, 'copy')
    if (!isOn()) alerts.clear(alertCode)
    if (answer === null || answer.at === this.#seen) return
    this.#seen = answer.at
    if (answer.copied !== null) {
      logger.info({ file: answer.copied.file }, 'backup copied to the USB stick')
      this.#reportFiles(textOf(answer, 'withoutFiles'))
      copied({ ...answer.copied, to: 'stick' })
    } else if (isOn()) {
      logger.warn({ reason: answer.problem }, 'the backup was not copied to the USB stick')
      alerts.raise(
        'alert',
        alertCode,
        msg`The latest backup was not copied to the USB stick: ${textOf(answer, 'problem') ?? ''}`,
      )
    }
  }

  #reportFiles(withoutFiles: Text | null): void {
    if (withoutFiles === null) this.#o.alerts.clear(alertCode)
    else
      this.#o.alerts.raise(
        'warning',
        alertCode,
        msg`The latest backup was copied to the USB stick without attached files: ${withoutFiles}`,
      )
  }
}
