import type { ClientFrameType } from '@holdfast/api/contract/frames'
import type { Services } from '@holdfast/api/contract/services'
import { type Service, services } from '../config/config.ts'
import type { Commit } from '../log/log.ts'
import type { DiskSpace } from '../platform/disk.ts'
import type { Job } from '../platform/jobs/job.ts'
import type { JobRunner } from '../platform/jobs/job-runner.ts'
import { within } from '../platform/within.ts'
import { changesOf, type Listeners } from './changes.ts'

/** At shutdown, aborted job runs get this long to end before the log closes. */
const jobsStopMs = 2000
/** All parts hear of these first: a commit can hold a revocation and the entries that followed it, at an edge node a whole backlog. */
const revokingKinds: ReadonlySet<string> = new Set<keyof Listeners>(['person', 'device', 'session'])

/** One thing that a process does. A role lists its parts; they start in that order and stop in reverse. */
export interface Part {
  readonly name: string
  /** The service that it belongs to, if another process of the node can have that instead. */
  readonly service?: Service
  /** It runs here even then; only its areas of the API are answered there. */
  readonly isEverywhere?: true
  /** Runs while the log starts, so it cannot use the state. `stop` follows even if `start` is never called. */
  prepare?(): void
  start?(): unknown
  /** Its periodic work, which begins after `start` and is aborted before `stop`. */
  readonly jobs?: readonly Job[]
  readonly committed?: Listeners
  /** Hears of every commit as a whole, after the listeners. */
  eachCommit?(commit: Commit): void
  readonly hears?: Partial<News>
  stop?(): unknown
  /** It stops only when the jobs of the parts that stop before it have ended, because it must hear of their last commits. */
  readonly outlastsJobs?: boolean
  status?(): Partial<Status>
  /** The areas of the API that it answers. */
  readonly api?: Partial<Services>
  /** The frames of the client protocol that it handles; gateway/frames.ts says how. */
  readonly frames?: FrameTable
  /** Ids of the sessions that have connections with it. */
  openSessions?(): Iterable<string>
}

/** What happens to this node outside the log. A part that tells it need not know which others the role has. */
export interface News {
  /** The set-up is complete, and the node has another name. It is answered when every listener is done. */
  setUp(): unknown
  /** The data folder has new certificates, to be taken into use. */
  certificates(): void
  /** The site certificate or its names have changed. */
  siteCertificate(): void
  /** The machine's IP addresses have changed. */
  addresses(): unknown
  /** This node has become the holder of the cluster's shared address. */
  sharedAddressAcquired(): void
  /** This node cannot write, and its clients are about to leave with the shared address. */
  sharedAddressStranding(): void
  /** This node is about to cut the connections to the shared address, and give it up. */
  sharedAddressLeaving(): void
  /** The node's own settings have changed. */
  nodeSettings(): void
  /** Whether the node gives way to a copy of itself. */
  givesWay(isSo: boolean): void
}

type FrameTable = { readonly [Type in ClientFrameType]?: (...args: never[]) => void }

export interface Unready {
  /** One line. */
  reason: string
  /** The version is on trial after an update, and nothing else keeps clients out. */
  onTrial?: true
}

/** How the parts are; /readyz, the overview and the metrics show it. */
export interface Status {
  /** Why no client is to come now; null: they may. The first part that has a reason is heard. */
  unready: Unready | null
  /** Why a load balancer must not send traffic here, although the node answers; null: it may. The first reason counts. */
  noTraffic: string | null
  /** No node has a facility yet, and a person has to reach this one to create it. */
  awaitsSetUp: boolean
  /** Why it can only be read, although it serves, in one line; null: it takes changes. */
  readOnly: string | null
  /** Nodes of the cluster that vote, and how many of them answer; null: this node is alone. */
  cluster: { voters: number; healthy: number } | null
  /** Whether it has taken part in its cluster since it started; true: it is alone. */
  joined: boolean
  connections: number
  /** Entries handed to connections since the start. */
  deliveries: number
  peopleOnline: number
  /** The listening port of each input, by its setting; 0: off. */
  inputPorts: Record<string, number>
  /** The HTTPS port from socket activation; null: none. */
  managedPort: number | null
  /** Open alerts about unreachable nodes and disconnected sites, which are not in the node's own list. */
  absenceAlerts: number
  disk: DiskSpace
  /** The newest audit event. */
  audit: { seq: number; hash: string }
}

const nothing: Status = {
  unready: null,
  noTraffic: null,
  awaitsSetUp: false,
  readOnly: null,
  cluster: null,
  joined: true,
  connections: 0,
  deliveries: 0,
  peopleOnline: 0,
  inputPorts: {},
  managedPort: null,
  absenceAlerts: 0,
  disk: { freeBytes: 0, totalBytes: 0 },
  audit: { seq: 0, hash: '' },
}

/** The parts of a running process. */
export class Parts {
  /** What they answer together. An area that no part has is not served. */
  readonly api = {} as Services
  /** The frames that they handle together. */
  readonly frames: FrameTable = {}
  /** Areas of the API that other processes of this node answer, each with its service. */
  readonly elsewhere = new Map<string, Service>()
  #list: readonly Part[] = []
  /** What changed → who must know, in the order in which they are told. */
  #listeners: { kind: string; listener: (changes: readonly never[]) => void }[] = []
  readonly #started: Part[] = []
  /** Prepared and not yet started. */
  readonly #prepared = new Set<Part>()
  #ready = false
  #isDraining = false
  readonly #runner: JobRunner

  constructor(runner: JobRunner) {
    this.#runner = runner
  }

  /**
   * Takes the whole list, once, before the start.
   * @param all with false for a part that the process lacks
   * @param here its services; the parts of others are left out
   */
  use(all: readonly (Part | false)[], here: readonly Service[] = services): void {
    const list: Part[] = []
    for (const part of all.filter((each) => each !== false)) {
      const { service, api = {} } = part
      const isElsewhere = service !== undefined && !here.includes(service)
      if (isElsewhere) for (const area of Object.keys(api)) this.elsewhere.set(area, service)
      if (!isElsewhere || part.isEverywhere) list.push(part)
    }
    this.#list = list
    for (const { api, frames } of list) {
      Object.assign(this.api, api)
      Object.assign(this.frames, frames)
    }
    this.#listeners = list
      .flatMap(({ committed = {} }) =>
        Object.entries(committed).map(([kind, listener]) => ({ kind, listener })),
      )
      .sort((a, b) => Number(revokingKinds.has(b.kind)) - Number(revokingKinds.has(a.kind)))
  }

  prepare(): void {
    for (const part of this.#list) {
      if (!part.prepare) continue
      this.#prepared.add(part)
      part.prepare()
    }
  }

  /**
   * Starts one after another. When one fails, `stop` ends those that had started.
   * @param jobs of the storage below the parts, which start first and stop last
   */
  async start(jobs: readonly Job[] = []): Promise<void> {
    const storage: Part = { name: 'storage', jobs }
    for (const part of [storage, ...this.#list]) {
      this.#prepared.delete(part)
      this.#started.push(part)
      await part.start?.()
      this.#runner.start(part.jobs)
    }
    this.#ready = true
  }

  /** Tells load balancers that the process is about to stop. */
  drain(): void {
    this.#isDraining = true
  }

  async stop(): Promise<void> {
    this.#ready = false
    this.#started.push(...this.#prepared)
    this.#prepared.clear()
    const runs: Promise<void>[] = []
    for (let part = this.#started.pop(); part !== undefined; part = this.#started.pop()) {
      runs.push(this.#runner.stop(part.jobs))
      if (part.outlastsJobs) await within(jobsStopMs, Promise.all(runs.splice(0)))
      await part.stop?.()
    }
    await within(jobsStopMs, Promise.all(runs))
  }

  /** Called for each commit, in the order of the log, when memory has followed it. */
  committed(commit: Commit): void {
    const changes = changesOf(commit.effects)
    for (const { kind, listener } of this.#listeners) {
      const changed = changes[kind]
      if (changed !== undefined) listener(changed as readonly never[])
    }
    for (const part of this.#list) part.eachCommit?.(commit)
  }

  /** Tells the parts that listen, at once and in their order. Resolves when all are done. */
  tell<Kind extends keyof News>(kind: Kind, ...news: Parameters<News[Kind]>): Promise<unknown> {
    type Listener = (...news: Parameters<News[Kind]>) => unknown
    return Promise.all(this.#list.map(({ hears }) => (hears?.[kind] as Listener | undefined)?.(...news)))
  }

  openSessions(): string[] {
    return this.#list.flatMap((part) => [...(part.openSessions?.() ?? [])])
  }

  /** Names of the parts that hear of each kind of change or news. */
  whoHears(): { [kind: string]: string[] } {
    const who: { [kind: string]: string[] } = {}
    for (const { name, committed, eachCommit, hears } of this.#list)
      for (const kind of Object.keys({ ...committed, ...(eachCommit && { eachCommit }), ...hears }))
        who[kind] = [...(who[kind] ?? []), name]
    return who
  }

  status(): Status {
    const status = { ...nothing }
    if (!this.#ready) status.unready = { reason: 'the node is starting or stopping' }
    if (this.#isDraining) status.noTraffic = 'the node is shutting down'
    for (const part of this.#list) {
      const { unready = null, noTraffic = null, ...facts } = part.status?.() ?? {}
      Object.assign(status, facts)
      status.unready ??= unready
      status.noTraffic ??= noTraffic
    }
    return status
  }
}
