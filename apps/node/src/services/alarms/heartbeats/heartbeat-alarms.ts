import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { heartbeatFailureKey } from '@holdfast/api/contract/heartbeats'
import { inEnglish, textFields } from '@holdfast/api/contract/node-text'
import { defaultDeadlineMs } from '@holdfast/api/contract/source-rules'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { senderIdOf } from '../../../state/alarms/alarm.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { isServedAt } from '../../../state/edge-scope.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import {
  type FaultState,
  isActive,
  messageIdOf,
  type NodeFault,
  type NodeFaults,
} from '../intake/node-faults.ts'
import {
  alarmText,
  failedText,
  restoredText,
  senderName,
  succeededText,
  unmonitoredText,
  withHeading,
} from './heartbeat-text.ts'
import { faultOf, type Heartbeats, silenceOf, versionOf } from './heartbeats.ts'
import { failureText, isOverdue, noSilence, parseWatchId } from './watch.ts'
import type { Watched } from './watch-table.ts'

const postEveryMs = 500

export interface HeartbeatAlarmsOptions {
  directory: Directory
  clock: Pick<Clock, 'now'>
  log: Pick<Log, 'readIndex'>
  standing: Pick<Standing, 'remoteCore' | 'leads'>
  conversations: Pick<Conversations, 'perform'>
  heartbeats: Pick<Heartbeats, 'table' | 'exchange' | 'changed' | 'isObserving' | 'isRaised'>
  faults: NodeFaults
}

export interface FailedRun {
  exitStatus: number | null
  message: string
}

type Post = () => Promise<unknown>

/** Posts the alarms and all-clears by which the channels differ from the watches, and those of a program's own reports. */
export class HeartbeatAlarms implements Part {
  readonly name = 'heartbeat-alarms'
  readonly jobs = [
    new Job({ name: 'heartbeat-alarms', everyMs: postEveryMs, alertLevel: 'alert', run: () => this.#post() }),
  ]
  readonly committed: Listeners = {
    // Another node may have posted, or someone may have deleted an alarm.
    alarm: (ids) => {
      for (const id of ids) this.#recheck(senderIdOf({ id }))
    },
    // Retention removes a taken alarm without naming it.
    expired: () => {
      for (const id of this.#missing) this.#o.heartbeats.changed.add(id)
    },
    branch: () => this.#recheckAll(),
    provisionalEnded: () => this.#recheckAll(),
  }
  readonly #o: HeartbeatAlarmsOptions
  /** IDs of the overdue watches. */
  readonly #missing = new Set<string>()

  constructor(options: HeartbeatAlarmsOptions) {
    this.#o = options
  }

  /** Includes the programs whose heartbeat was removed while their alarm was active. */
  start(): void {
    this.#recheckAll()
  }

  /** Whether this node has a channel in which the program's failure can ring. */
  canRing(programId: string): boolean {
    const program = this.#o.directory.people.get(programId)
    return program !== undefined && this.#o.heartbeats.table.channelsOf(program).length > 0
  }

  /** Rings for a failed run. @throws HoldfastError unless it is stored; after a 5xx, it is in the spool */
  async failed(caller: Caller, { exitStatus, message }: FailedRun): Promise<void> {
    const { heartbeats, faults, clock } = this.#o
    const { program, own } = this.#failuresOf(caller)
    if (own.length === 0)
      throw new HoldfastError('forbidden', 'This program has no channel in which it may post its failure.')
    const heading = failedText(program.displayName, exitStatus)
    const text = failureText(inEnglish(heading), message)
    const watched = heartbeats.table.get(program.id)
    const { failure: known, succeededAt = 0 } = watched?.watch ?? {}
    const states = own.map((fault) => faults.stateOf(fault))
    const isUnanswered = (state: FaultState | undefined) =>
      (state?.status === 'waiting' || state?.status === 'ringing') && versionOf(state) === known?.at
    // A retry changes nothing while nobody has acknowledged the same text.
    const at =
      known?.text === text && states.every(isUnanswered)
        ? known.at
        : Math.max(
            Math.floor(clock.now()),
            1 + Math.max(succeededAt, known?.at ?? 0, ...states.map(versionOf)),
          )
    const failure = { at, text, heading }
    // A failure shows that the sender is alive, but it must not clear the alarm about its silence.
    if (watched) heartbeats.exchange.failed(watched, failure, !heartbeats.isRaised(watched))
    const ack = this.#ackOf(program)
    const delays = await all(
      own.map((fault) => () => faults.raise(fault, withHeading(failure), ack, String(at))),
    )
    const delay = delays.find((each) => each !== null)
    if (delay) throw delay
    if (own.some((fault) => faults.stateOf(fault)?.status === 'waiting'))
      throw new HoldfastError('busy', 'The failure is waiting in the spool. Try again, or try another node.')
  }

  /** Clears the alarms of a failed run. @throws if an all-clear is neither stored nor spooled */
  async succeeded(caller: Caller): Promise<void> {
    const { program, own } = this.#failuresOf(caller)
    await all(own.map((fault) => () => this.#o.faults.clear(fault, succeededText(program.displayName))))
  }

  #failuresOf(caller: Caller): { program: PersonRecord; own: NodeFault[] } {
    const { directory, heartbeats } = this.#o
    const program = directory.people.get(caller.personId)
    if (program === undefined) throw new HoldfastError('session-ended', 'This program no longer exists.')
    const channels = heartbeats.table.channelsOf(program)
    return {
      program,
      own: channels.map((each) => ({ ...faultOf(program, each, heartbeatFailureKey), caller })),
    }
  }

  #recheck(id: string): void {
    const { directory, heartbeats } = this.#o
    const program = directory.people.get(id)
    if (program === undefined || directory.sources.get(id).heartbeatSetAt === null) return
    for (const each of heartbeats.table.idsOf(program)) heartbeats.changed.add(each)
  }

  #recheckAll(): void {
    for (const { id } of this.#o.directory.programs()) this.#recheck(id)
  }

  /** @throws the first failure, after trying every program */
  async #post(): Promise<void> {
    const { heartbeats, log, standing } = this.#o
    const { changed } = heartbeats
    if (!heartbeats.isObserving || (standing.remoteCore === null && !standing.leads())) return
    for (const id of changed) if (this.#due(id).length === 0) changed.delete(id)
    if (changed.size > 0) {
      // A leader that has just been isolated no longer hears the other members' beats.
      if (standing.remoteCore === null) await log.readIndex()
      const ids = [...changed]
      changed.clear()
      await all(
        ids.map((id) => async () => {
          await all(this.#due(id)).catch((error: unknown) => {
            changed.add(id)
            throw error
          })
        }),
      )
    }
  }

  #due(id: string): Post[] {
    const { directory, standing, heartbeats } = this.#o
    const { table } = heartbeats
    this.#missing.delete(id)
    const { programId, address } = parseWatchId(id)
    const program = directory.people.get(programId)
    if (program?.status !== 'active') return []
    const watched = table.isPaused(program) ? undefined : table.get(id)
    if (standing.remoteCore !== null && !(watched && table.isMonitoredHere(watched))) return []
    const channels = table.channelsOf(program)
    if (watched === undefined)
      return channels.flatMap((channel) => this.#withdrawal(program, channel, address) ?? [])
    if (isOverdue(watched.watch, watched.everyMs)) this.#missing.add(id)
    const site = table.siteOf(watched)
    return channels.flatMap((channel) => {
      const ringsHere = !(site && isServedAt(directory, site, channel))
      return [this.#silence(watched, channel, ringsHere), this.#failure(watched, channel, ringsHere)].filter(
        (post) => post !== null,
      )
    })
  }

  /** @param ringsHere false: the sender's site raises the alarm in this channel */
  #silence(watched: Watched, channel: ChannelRecord, ringsHere: boolean): Post | null {
    const { faults, heartbeats } = this.#o
    const { program, address, watch, everyMs } = watched
    const name = senderName(program.displayName, address)
    const fault = silenceOf(program, channel, address)
    const state = faults.stateOf(fault)
    const provenVersion = versionOf(state) + Number(state?.status === 'cleared')
    if (provenVersion > watch.version) {
      // The channel proves a beat that this node has missed, for example before a restore.
      Object.assign(watch, noSilence, { version: provenVersion, beatAt: null })
      heartbeats.table.touch(watch.program)
      heartbeats.exchange.report(watch)
    }
    if (isActive(state) && versionOf(state) === watch.version) return null
    if (!isOverdue(watch, everyMs))
      return isActive(state) ? () => faults.clear(fault, restoredText(name)) : null
    if (this.#isLeftToAddress(watched)) return null
    const text = alarmText(name, everyMs, watch.beatAt)
    return ringsHere ? () => faults.raise(fault, text, this.#ackOf(program), String(watch.version)) : null
  }

  /** If the program's last beat came from an address with its own watch, that watch's alarm reports the silence. */
  #isLeftToAddress({ program, address, watch: { beatAt } }: Watched): boolean {
    if (address !== undefined || beatAt === null) return false
    return this.#o.heartbeats.table
      .of(program)
      .some((each) => each.address !== undefined && (each.watch.beatAt ?? 0) >= beatAt)
  }

  /** The node that received a report has posted it in the channels that it has. This completes the others. */
  #failure({ program, watch }: Watched, channel: ChannelRecord, ringsHere: boolean): Post | null {
    const { faults } = this.#o
    const { failure, succeededAt = 0 } = watch
    if (failure === undefined && succeededAt === 0) return null
    const fault = faultOf(program, channel, heartbeatFailureKey)
    const state = faults.stateOf(fault)
    if (failure && ringsHere && failure.at > versionOf(state))
      return () => faults.raise(fault, withHeading(failure), this.#ackOf(program), String(failure.at))
    const isOver = isActive(state) && succeededAt > versionOf(state)
    return isOver ? () => faults.clear(fault, succeededText(program.displayName)) : null
  }

  /** Ends the alarm of a sender that is no longer monitored. An all-clear would announce that the sender is back. */
  #withdrawal(program: PersonRecord, channel: ChannelRecord, address: string | undefined): Post | null {
    const { faults } = this.#o
    const fault = silenceOf(program, channel, address)
    const state = faults.stateOf(fault)
    if (!isActive(state) || state.status === 'waiting') return null
    return async () => {
      await this.#cancel(program, channel, state.revision.slice(program.id.length + 1))
      const report = {
        ...textFields(unmonitoredText(senderName(program.displayName, address))),
        priority: 'normal',
      } as const
      await faults.post(fault, messageIdOf(fault, [state.revision]), report)
    }
  }

  async #cancel(program: PersonRecord, channel: ChannelRecord, id: string): Promise<void> {
    const by = { personNo: program.no, personId: program.id, sessionId: deviceSession, edge: undefined }
    try {
      await new Promise<void>((resolve, reject) =>
        this.#o.conversations.perform(
          { ...by, ownRead: new Map(), closed: false },
          {
            t: 'cancelAlarm',
            channel: channel.id,
            id: 'cancelAlarm',
            seq: 0,
            queued: { from: program.id, id },
          },
          (error) => (error === null ? resolve() : reject(error)),
        ),
      )
    } catch (error) {
      // Its message may have been deleted.
      if (!(error instanceof HoldfastError && ['conflict', 'not-found'].includes(error.code))) throw error
    }
  }

  #ackOf({ id }: PersonRecord): AckRequest {
    const rule = this.#o.directory.sources.get(id).alarmRule
    return { withinMs: rule?.ack.withinMs ?? defaultDeadlineMs, from: 'any' }
  }
}

/** Runs the posts together. @throws the first failure, after all have ended */
async function all<T>(posts: readonly (() => Promise<T>)[]): Promise<T[]> {
  const results = await Promise.allSettled(posts.map((post) => post()))
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason
    return result.value
  })
}
