import type { DutyWarning } from '@holdfast/api/contract/duty'
import { joinTexts, msg, personValue, timeValue } from '@holdfast/api/contract/node-text'
import type { Part } from '../../../data/part.ts'
import type { AlertCode } from '../../../platform/alert-codes.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { DutyRole } from '../../../state/duty/roles.ts'
import { DutyViews, type DutyViewsOptions } from './duty-views.ts'
import { zonedText } from './notices/notice-text.ts'

/** A phone may change its network, and all of them reconnect after a restart. */
const reconnectMs = 45_000

interface DutyAlertsOptions extends DutyViewsOptions {
  alerts: Pick<Alerts, 'raise' | 'clear'>
  leads(): boolean
}

/** The leader raises the warnings of the duty roles as alerts. */
export class DutyAlerts implements Part {
  readonly name = 'duty-alerts'
  readonly jobs = [new Job({ name: 'duty-alerts', everyMs: 5000, run: () => this.#check() })]
  readonly #o: DutyAlertsOptions
  readonly #raised: AlertSet
  /** The monotonic time at which each finding appeared. */
  #since = new Map<AlertCode, number>()

  constructor(options: DutyAlertsOptions) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
  }

  #check(): void {
    const { roster, clock, leads } = this.#o
    const [views, now] = [new DutyViews(this.#o), clock.monotonic()]
    const found = (leads() ? roster.roles() : []).flatMap((role) => [
      ...findings(role, views.warnings(role), clock.now()),
    ])
    const since = new Map(found.map(({ code }) => [code, this.#since.get(code) ?? now]))
    this.#raised.replace(
      found.filter(
        ({ code }) => code.startsWith('duty-gap') || now - (since.get(code) ?? now) >= reconnectMs,
      ),
    )
    this.#since = since
  }
}

function* findings(
  { name, handle, timeZone }: DutyRole,
  warnings: readonly DutyWarning[],
  now: number,
): Generator<Finding> {
  const gap = warnings.find((each) => each.kind === 'gap')
  if (gap !== undefined) {
    const start = timeValue(gap.from, zonedText(gap.from, { name, timeZone }))
    const message =
      gap.from <= now
        ? msg`Nobody holds the duty role "${name}". Add a shift or an override.`
        : msg`Nobody is planned for the duty role "${name}" from ${start}. Add a shift or an override.`
    yield { level: 'warning', code: `duty-gap:${handle}`, message }
  }
  const unreachable = warnings.filter((each) => each.kind === 'unreachable')
  // An acknowledged alert about one holder must not hide the next.
  for (const { person, from } of unreachable)
    if (from === null)
      yield {
        level: 'warning',
        code: `duty-unreachable:${handle}:${person.id}`,
        message: msg`${personValue(person)} holds the duty role "${name}" now, and has no pager or chat that can sound.`,
      }
  const names = joinTexts(
    unreachable.map(({ person }) => personValue(person)),
    ', ',
  )
  if (unreachable.length > 0)
    yield {
      level: 'warning',
      code: `duty-unreachable:${handle}`,
      message: msg`These current or next holders of the duty role "${name}" have no pager or chat that can sound: ${names}.`,
    }
}
