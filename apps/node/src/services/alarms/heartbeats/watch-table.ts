import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Directory, EdgeRecord, PersonRecord } from '../../../state/directory.ts'
import { isServedAt } from '../../../state/edge-scope.ts'
import { supports } from '../../../state/feature-gates.ts'
import { newestToken } from '../../../state/newest-token.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import { noSilence, type Watch, watchSchema } from './watch.ts'

const storageKey = 'heartbeats'

export interface WatchTableOptions {
  directory: Directory
  values: Pick<NodeValues, 'read' | 'note'>
  clock: Pick<Clock, 'now'>
  /** This edge node's ID; null at the core. */
  edgeId: string | null
}

export interface Watched {
  program: PersonRecord
  everyMs: number
  watch: Watch
}

/** This node's watches, by program ID. */
export class WatchTable {
  readonly #o: WatchTableOptions
  #watches = new Map<string, Watch>()

  constructor(options: WatchTableOptions) {
    this.#o = options
  }

  load(): void {
    const saved = watchSchema.array().safeParse(this.#o.values.read(storageKey)?.value).data ?? []
    this.#watches = new Map(saved.map((watch) => [watch.program, watch]))
  }

  save(): void {
    if (this.#watches.size === 0) return
    for (const id of this.#watches.keys()) if (this.get(id) === undefined) this.#watches.delete(id)
    this.#o.values.note(storageKey, [...this.#watches.values()])
  }

  /** Undefined: the program has no heartbeat. */
  get(id: string): Watched | undefined {
    const { people, settings } = this.#o.directory
    const program = people.get(id)
    const setting = settings.get(`heartbeat.${id}`)
    if (program === undefined || setting === null) return undefined
    const { everyMs, setAt } = setting
    const watch = this.#watches.get(id) ?? {
      program: id,
      setAt,
      version: 0,
      beatAt: null,
      site: null,
      ...noSilence,
    }
    if (watch.setAt !== setAt) Object.assign(watch, noSilence, { setAt })
    this.#watches.set(id, watch)
    return { program, everyMs, watch }
  }

  all(): Watched[] {
    return this.#o.directory.programs().flatMap(({ id }) => this.get(id) ?? [])
  }

  /** Suspension and revocation are deliberate. An expired token is a fault, and stays listed. */
  isPaused({ id, status }: PersonRecord): boolean {
    return status !== 'active' || this.#o.directory.sessionsOf(id).length === 0
  }

  /** At the core: whether an edge node has the program's interval, a valid token and a channel for its alarm. */
  canMonitor(edge: EdgeRecord, program: PersonRecord): boolean {
    const { directory, clock } = this.#o
    return (
      !edge.isGateway &&
      supports(edge.version, 'heartbeats') &&
      newestToken(directory.sessions, program.id, clock.now()) !== undefined &&
      assignedChannels(directory, program).some((channel) => isServedAt(directory, edge, channel))
    )
  }

  /** At the core: the edge node that monitors the program. */
  siteOf({ program, watch }: Watched): EdgeRecord | undefined {
    const edge = this.#o.edgeId === null ? this.#o.directory.edges.get(watch.site ?? '') : undefined
    return edge && this.canMonitor(edge, program) ? edge : undefined
  }

  isMonitoredHere(watched: Watched): boolean {
    const { edgeId } = this.#o
    return edgeId === null ? this.siteOf(watched) === undefined : watched.watch.site === edgeId
  }
}
