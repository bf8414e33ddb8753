/** One `query` frame: runs it, sends a result that the client lacks, and says what it depends on. */
import { hash } from 'node:crypto'
import { refusalOf } from '@holdfast/api/contract/access'
import type { Caller } from '@holdfast/api/contract/calls'
import type { ResultFrame } from '@holdfast/api/contract/frames'
import { queryLimits } from '@holdfast/api/contract/limits'
import { allowed, answeredAtEdge } from '@holdfast/api/contract/policy'
import { appRouter } from '@holdfast/api/router'
import type { Clock } from '../../platform/clock.ts'
import type { TimeSlices } from '../../platform/time-slices.ts'
import type { Budgets } from '../../services/messaging/budgets/budgets.ts'
import { mayRead } from '../../state/conversation.ts'
import type { Connection } from '../connection.ts'
import type { FrameOf } from '../frames.ts'
import type { Gateway } from '../gateway.ts'
import { chatQueries } from './chat-queries.ts'
import { consoleQueries } from './console-queries.ts'
import type { Call, Declaration } from './declaration.ts'
import { panelQueries } from './panel-queries.ts'
import { failoverPath, failureOf, type Outcome, type RunOptions, runQuery } from './run-query.ts'
import type { Run, Subscriber } from './subscriptions.ts'
import { processTopics, type Topic } from './topics.ts'

export const declarations: ReadonlyMap<string, Declaration> = new Map(
  Object.entries({ ...chatQueries, ...panelQueries, ...consoleQueries }) as [string, Declaration][],
)

/** A query that failed for a temporary reason runs again after this time. */
const retryMs = 5_000
/** The core does not tell an edge node of these changes, or they are too frequent to fetch over its link. */
const unreplicated =
  /^(audit|alert|backup|checkpoint|entries|file_use|files|ldap_sync|marks|notice|presence)\b/
/** Instead, its clients fetch at this interval. */
const unreplicatedMs = 30_000
/** Runs after a change share 1 time slice, so they never outweigh a user's own work. */
const sliceOwner = 'live queries'

export interface LiveQueryOptions extends RunOptions, Pick<Call, 'directory' | 'roster'> {
  gateway: Pick<Gateway, 'replies' | 'pace'>
  isEdge: boolean
  /** The areas of the API that other processes of this node answer. */
  elsewhere: Pick<ReadonlySet<string>, 'has'>
  clock: Pick<Clock, 'now'>
  machineClock: Pick<Clock, 'now' | 'monotonic'>
  slices: TimeSlices
  budgets: Pick<Budgets, 'step'>
}

export class LiveQuery implements Subscriber {
  readonly connection: Connection
  readonly path: string
  readonly input: unknown
  readonly delayMs: number
  fetches: boolean
  readonly #o: LiveQueryOptions
  readonly #id: number
  /** Undefined if the query is answered once. */
  readonly #declaration: Declaration | undefined
  /** Whether the core or another process gives the answer. */
  readonly #isForwarded: boolean
  readonly #isBackground: boolean
  readonly #onEnd: () => void
  /** Of the result that the client has. */
  #version: string | undefined
  #isAnswered = false

  constructor(options: LiveQueryOptions, connection: Connection, frame: FrameOf<'query'>, onEnd: () => void) {
    const { path } = frame
    const declaration = declarations.get(path)
    const [area = ''] = path.split('.')
    // A worker process lacks the areas of the services that it does not run.
    const isMissing = area in appRouter._def.record && !(area in options.services)
    const isHere = !isMissing && (declaration?.isLocal || (!options.isEdge && !options.elsewhere.has(area)))
    this.connection = connection
    this.path = path
    this.input = frame.input
    this.delayMs = Math.max(frame.delayMs ?? 0, declaration?.delayMs ?? 0)
    this.#o = options
    this.#id = frame.id
    this.#declaration = frame.subscribe ? declaration : undefined
    this.#isForwarded = !isHere || (path === failoverPath && !connection.hasCookie)
    this.fetches = this.#isForwarded
    this.#version = frame.version
    this.#isBackground = frame.background === true
    this.#onEnd = onEnd
  }

  isPaused(): boolean {
    return this.connection.isHidden && !this.#isBackground
  }

  turn(isFirst: boolean): Promise<void> {
    const { slices, budgets } = this.#o
    const { personId } = this.connection
    return isFirst ? slices.turn(personId, () => budgets.step(personId, 'call')) : slices.turn(sliceOwner)
  }

  async run(): Promise<Run | null> {
    const run = await this.#answer().catch((error) => {
      this.#sendOutcome(failureOf(error, this.path, this.#o.logger))
      return null
    })
    if (run === null) this.#onEnd()
    return run
  }

  async #answer(): Promise<Run | null> {
    const caller = this.#o.sessions.callerOf(this.connection)
    // Each refusal is audited, so a refused query is not repeated.
    const isRefused = refusalOf(this.path, caller, this.input) !== null
    const declaration = isRefused ? undefined : this.#declaration
    if (this.#isForwarded) return await this.#forward(caller, declaration)
    const { data, error } = await runQuery(this.#o, this, caller)
    const sentBytes = this.#sendOutcome(error ? { error } : { data })
    const status = error?.data.httpStatus ?? 200
    if (declaration === undefined || status === 400) return null
    const { topics, expiresInMs } = this.#dependencies(declaration, caller, data)
    const waitMs = Math.min(expiresInMs, declaration.everyMs ?? Number.POSITIVE_INFINITY)
    return { topics, sentBytes, expiresInMs: status >= 429 ? retryMs : waitMs }
  }

  /** The client fetches the result itself, with its own credentials, and learns only that something has changed. */
  async #forward(caller: Caller, declaration: Declaration | undefined): Promise<Run | null> {
    const { isEdge } = this.#o
    const hasReplica = declaration !== undefined && isEdge && answeredAtEdge.has(this.path)
    const result = hasReplica ? (await runQuery(this.#o, this, caller)).data : undefined
    const sentBytes = this.#send({ fetch: true })
    if (declaration === undefined) return null
    const { topics, expiresInMs } = this.#dependencies(declaration, caller, result)
    const visible = topics.filter((topic) => this.#maySee(caller, topic))
    const isUnreported = (topic: Topic) =>
      isEdge ? unreplicated.test(topic) : processTopics.some((each) => each === topic)
    const followed = visible.filter((topic) => !isUnreported(topic))
    const intervalMs =
      followed.length < visible.length || declaration.everyMs !== undefined
        ? (declaration.edgeIntervalMs ?? unreplicatedMs)
        : Number.POSITIVE_INFINITY
    return { topics: [...followed, 'link'], expiresInMs: Math.min(expiresInMs, intervalMs), sentBytes }
  }

  #maySee({ role }: Caller, topic: Topic): boolean {
    const [, kind, id = ''] = /^(channel|entries|marks|faults|fault_counts):(\S+)/.exec(topic) ?? []
    if (kind === undefined || (kind === 'channel' && allowed('channels.listAll', role))) return true
    return mayRead(this.#o.directory.channels.get(id), this.connection.personNo)
  }

  #dependencies(declaration: Declaration, caller: Caller, result: unknown): Omit<Run, 'sentBytes'> {
    const { directory, roster, clock } = this.#o
    const now = clock.now()
    const call: Call = { input: this.input, caller, result, directory, roster, now }
    const waits = (declaration.at?.(call) ?? []).map((at) => (at ?? 0) - now).filter((ms) => ms > 0)
    return { topics: [...new Set(declaration.on(call))], expiresInMs: Math.min(...waits) }
  }

  /** @returns the bytes sent */
  #sendOutcome({ data, error }: Outcome): number {
    const text = JSON.stringify(error ?? data ?? null)
    const version = hash('sha256', text, 'base64url').slice(0, 16)
    const isKnown = version === this.#version
    this.#version = version
    if (isKnown && this.#isAnswered) return 0
    if (error) return this.#send({ error })
    if (isKnown) return this.#send({ version })
    this.fetches = text.length > queryLimits.resultBytes
    if (this.fetches) return this.#send({ version, fetch: true }) + text.length
    return this.#send({ version }, text)
  }

  /**
   * A connection that lags gets `resync` instead, and sends its queries again.
   * @param data already serialized
   */
  #send(fields: Omit<ResultFrame, 't' | 'id' | 'data'>, data?: string): number {
    const { connection } = this
    const { replies, pace } = this.#o.gateway
    const at = this.#o.machineClock.now()
    const once = !declarations.has(this.path) && { once: true as const }
    const head = JSON.stringify({ t: 'result', id: this.#id, at, ...once, ...fields } satisfies ResultFrame)
    const text = data === undefined ? head : `${head.slice(0, -1)},"data":${data}}`
    if (connection.keepsUp()) replies.push(connection, text)
    if (!this.#isAnswered) pace.answered(connection, text.length)
    this.#isAnswered = true
    return text.length
  }
}
