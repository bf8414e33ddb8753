import type { Pace } from '@holdfast/api/contract/overview'
import { withTexts } from '@holdfast/api/contract/text-fields'
import { type Stage, type StageTimes, stages } from '../../../log/stage-times.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Histogram } from '../../../platform/histogram.ts'
import { changeMs, whatIsSlow } from './slowness.ts'

/** Looks, one a second, over which times are averaged. */
const windowLooks = 15
/** A change that takes longer than this, ms, for so many looks is an alert; it ends after as many good ones. */
const alertMs = 250
const alertLooks = 30

export interface PaceOptions {
  /** Times from a send frame to its acknowledgement. */
  acks: Histogram
  log: { readonly stages: StageTimes }
  /** The members of the cluster, this one included; none on a single node. */
  members: () => Pace['members']
  alerts: Alerts
}

type Sums = Record<'ack' | Stage, { sum: number; count: number }>

/** How long messages take lately, and why. */
export class PaceMeter {
  readonly #o: PaceOptions
  readonly #looks: Sums[] = []
  #bad = 0

  constructor(options: PaceOptions) {
    this.#o = options
  }

  /** Called once a second. */
  look(): void {
    this.#looks.push(this.#sums())
    if (this.#looks.length > windowLooks) this.#looks.shift()
    const { alerts } = this.#o
    const pace = this.latest
    const slow = whatIsSlow(pace)
    const isBad = slow !== null && changeMs(pace) >= alertMs
    this.#bad = isBad ? Math.min(this.#bad + 1, alertLooks) : Math.max(this.#bad - 1, 0)
    if (this.#bad === 0) alerts.clear('slow')
    else if (this.#bad === alertLooks && slow !== null) alerts.raise('warning', 'slow', slow)
  }

  get latest(): Pace {
    const first = this.#looks[0]
    const now = this.#sums()
    const mean = (key: keyof Sums): number | null => {
      const count = now[key].count - (first?.[key].count ?? 0)
      return count > 0 ? ((now[key].sum - (first?.[key].sum ?? 0)) / count) * 1000 : null
    }
    const means = stages.map((stage) => [stage, mean(stage)] as const)
    const pace = {
      ackMs: mean('ack'),
      stages: means.every(([, ms]) => ms === null)
        ? null
        : (Object.fromEntries(means.map(([stage, ms]) => [stage, ms ?? 0])) as Record<Stage, number>),
      members: this.#o.members(),
    }
    return { ...pace, ...withTexts({ slow: whatIsSlow(pace) }) }
  }

  #sums(): Sums {
    const { acks, log } = this.#o
    const of = ({ sum, count }: Histogram) => ({ sum, count })
    const { wait, log: raft, apply, flush } = log.stages.histograms
    return { ack: of(acks), wait: of(wait), log: of(raft), apply: of(apply), flush: of(flush) }
  }
}
