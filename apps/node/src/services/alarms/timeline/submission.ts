/**
 * How records reach the log. A core process proposes them. An edge node 1. sends a numbered batch, in the link's class for
 * receipts · 2. gets the IDs of the alarms that the core does not have · 3. repeats the batch if no answer comes.
 */
import type Database from 'better-sqlite3'
import * as z from 'zod'
import type { Standing } from '../../../data/standing.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import type { TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import { systemActor } from '../../../state/commands.ts'
import type { EdgeRecord } from '../../../state/directory.ts'
import { batchLimits, validRecords } from './observations.ts'

export const timelineKind = 'alarm.timeline'

/** The link may be slow, or may have used up its hourly quota. */
const answerTimeoutMs = 60_000

const batchFrame = z.object({ n: z.int(), records: z.array(z.unknown()).max(batchLimits.records) })
/** `unknown` is null if the core could not store the batch. */
const answerFrame = z.object({ n: z.int(), unknown: z.array(z.string()).nullable() })

/** The IDs of the alarms that the core does not have; null: the batch may not be stored, and must be repeated. */
type Outcome = string[] | null

export interface Submission {
  submit(records: readonly TimelineRecord[]): Promise<Outcome>
  /** Called at each tick. */
  expire?(): void
}

export interface CoreSubmissionOptions {
  db: Database.Database
  proposer: Pick<Proposer, 'propose'>
}

export class CoreSubmission implements Submission {
  readonly #o: CoreSubmissionOptions
  readonly #rows: AlarmRows

  constructor(options: CoreSubmissionOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
  }

  async submit(submitted: readonly TimelineRecord[]): Promise<Outcome> {
    const records: TimelineRecord[] = []
    const unknown: string[] = []
    for (const [id, own] of Map.groupBy(submitted, ({ alarm }) => alarm)) {
      const alarm = this.#rows.ofRef(refOf(id))?.id
      if (alarm === undefined) unknown.push(id)
      else records.push(...own.map((record) => ({ ...record, alarm })))
    }
    if (records.length === 0) return unknown
    return await this.#o.proposer.propose('alarm.record', systemActor, { records }).then(
      () => unknown,
      () => null,
    )
  }

  /** The link identifies the edge node, so it cannot record in another node's name. */
  fromEdge(edge: EdgeRecord, payload: unknown, reply: (payload: z.infer<typeof answerFrame>) => void): void {
    const frame = batchFrame.safeParse(payload).data
    if (frame === undefined) return
    const records = validRecords(frame.records).map(({ detail: { site: _, ...detail }, ...record }) => ({
      ...record,
      detail: { ...detail, ...placeOf(edge) },
    }))
    void this.submit(records)
      .catch(() => null)
      .then((unknown) => reply({ n: frame.n, unknown }))
  }
}

export class EdgeSubmission implements Submission {
  readonly #o: { standing: Pick<Standing, 'peers' | 'remoteCore'>; clock: Pick<Clock, 'monotonic'> }
  #n = 0
  #open: { timeoutAt: number; resolve(outcome: Outcome): void } | null = null

  constructor(options: {
    standing: Pick<Standing, 'peers' | 'remoteCore'>
    clock: Pick<Clock, 'monotonic'>
  }) {
    this.#o = options
    options.standing.peers?.onStale(() => this.#open?.resolve(null))
    options.standing.peers?.on(timelineKind, (payload) => {
      const answer = answerFrame.safeParse(payload).data
      if (answer?.n === this.#n) this.#open?.resolve(answer.unknown)
    })
  }

  submit(records: readonly TimelineRecord[]): Promise<Outcome> {
    const { standing, clock } = this.#o
    const { promise, resolve } = Promise.withResolvers<Outcome>()
    this.#open = { timeoutAt: clock.monotonic() + answerTimeoutMs, resolve }
    standing.peers?.send(timelineKind, { n: ++this.#n, records })
    return promise
  }

  expire(): void {
    const { standing, clock } = this.#o
    if (!standing.remoteCore?.state.isLive || clock.monotonic() > (this.#open?.timeoutAt ?? 0))
      this.#open?.resolve(null)
  }
}

export const placeOf = ({ name, isGateway }: Pick<EdgeRecord, 'name' | 'isGateway'>) => ({
  node: name,
  ...(!isGateway && { site: name }),
})

function refOf(id: string): { from: string; id: string } {
  const space = id.indexOf(' ')
  return { from: id.slice(0, space), id: id.slice(space + 1) }
}
