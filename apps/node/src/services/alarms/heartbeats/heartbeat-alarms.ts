import { HoldfastError } from '@holdfast/api/contract/errors'
import { heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import type Database from 'better-sqlite3'
import type { Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import { may } from '../../../state/conversation.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import { isServedAt } from '../../../state/edge-scope.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import type { Conversations, OutgoingMessage } from '../../messaging/messages/conversations.ts'
import { alarmText, restoredText, unmonitoredText } from './heartbeat-text.ts'
import { isOverdue, noSilence, versionDigits } from './watch.ts'
import type { WatchExchange } from './watch-exchange.ts'
import type { Watched, WatchTable, WatchTableOptions } from './watch-table.ts'

/** For a program without an alarm rule. */
const defaultDeadlineMs = 5 * 60_000
const clearSuffix = '-clear'

export interface HeartbeatAlarmsOptions extends Pick<WatchTableOptions, 'directory'> {
  db: Database.Database
  log: Pick<Log, 'readIndex'>
  standing: Pick<Standing, 'home'>
  conversations: Pick<Conversations, 'perform'>
}

type Post = Pick<OutgoingMessage, 'id' | 'body' | 'ack' | 'occurrence' | 'allClear'>

const prefixOf = (channelNo: number): string => `${heartbeatAlarmKey}-${channelNo}-`
/** A channel's IDs sort in the order of their events. */
const alarmIdOf = ({ no }: ChannelRecord, version: number): string =>
  prefixOf(no) + String(version).padStart(versionDigits, '0')

/** Posts the alarms and all-clears by which the channels differ from the watches. */
export class HeartbeatAlarms {
  readonly #o: HeartbeatAlarmsOptions
  readonly #table: WatchTable
  readonly #exchange: Pick<WatchExchange, 'report'>
  readonly #greatestId: Database.Statement<[number, string, string], { id: string | null }>
  /** A site's last client ID by program and channel number, which its replica may lack. */
  readonly #queued = new Map<string, string>()

  constructor(options: HeartbeatAlarmsOptions, table: WatchTable, exchange: Pick<WatchExchange, 'report'>) {
    this.#o = options
    this.#table = table
    this.#exchange = exchange
    this.#greatestId = options.db.prepare(
      'SELECT max(clientId) AS id FROM message WHERE sender = ? AND clientId BETWEEN ? AND ?',
    )
  }

  async loadQueued(): Promise<void> {
    if (this.#table.all().length === 0) return
    const queue = (await this.#o.standing.home?.pending(Number.MAX_SAFE_INTEGER)) ?? []
    for (const { personNo, channelNo, clientId } of queue)
      if (clientId.startsWith(prefixOf(channelNo))) this.#queued.set(`${personNo} ${channelNo}`, clientId)
  }

  /** Whether the current silence has an alarm. */
  isRaised({ program, watch }: Watched): boolean {
    return this.#channelsOf(program).some((channel) => {
      const last = this.#lastAlarm(program, channel)
      return last !== null && !last.isCleared && last.version >= watch.version
    })
  }

  /** @throws the first failure, after trying every program */
  async post(): Promise<void> {
    const { log, standing } = this.#o
    if (this.#due().length > 0) {
      // A leader that has just been isolated no longer hears the other members' beats.
      if (standing.home === null) await log.readIndex()
      const results = await Promise.allSettled(this.#due().map((due) => this.#send(...due)))
      for (const result of results) if (result.status === 'rejected') throw result.reason
    }
    if (standing.home !== null) return
    for (const { program } of this.#table.all())
      if (!this.#table.isPaused(program) && this.#channelsOf(program).length === 0)
        throw new Error(`The program ${program.name} has a heartbeat, but no channel in which it may post`)
  }

  #due(): [PersonRecord, ChannelRecord, Post][] {
    const { directory, standing } = this.#o
    const due: [PersonRecord, ChannelRecord, Post][] = []
    for (const program of directory.programs()) {
      if (program.status !== 'active' || !directory.settings.has(`heartbeat.${program.id}`)) continue
      const watched = this.#table.isPaused(program) ? undefined : this.#table.get(program.id)
      if (standing.home !== null && !(watched && this.#table.isMonitoredHere(watched))) continue
      for (const channel of this.#channelsOf(program)) {
        const post = this.#dueIn(channel, program, watched)
        if (post !== null) due.push([program, channel, post])
      }
    }
    return due
  }

  #dueIn(channel: ChannelRecord, program: PersonRecord, watched: Watched | undefined): Post | null {
    const last = this.#lastAlarm(program, channel)
    const ending = (fields: Pick<Post, 'body' | 'allClear'>): Post | null =>
      last?.isCleared === false ? { id: alarmIdOf(channel, last.version) + clearSuffix, ...fields } : null
    if (watched === undefined) return ending({ body: unmonitoredText(program.displayName) })
    const { watch, everyMs } = watched
    const storedVersion = last === null ? 0 : last.version + Number(last.isCleared)
    if (storedVersion > watch.version) {
      // The channel proves a beat that this node has missed, for example before a restore.
      Object.assign(watch, noSilence, { version: storedVersion, beatAt: null })
      this.#exchange.report(watch)
    }
    if (last?.version === watch.version) return null
    if (!isOverdue(watch, everyMs)) return ending({ body: restoredText(program.displayName), allClear: true })
    const { directory } = this.#o
    const site = this.#table.siteOf(watched)
    if (site && isServedAt(directory, site, channel)) return null
    const withinMs = directory.settings.get(`alarms.rule.${program.id}`)?.ack.withinMs ?? defaultDeadlineMs
    return {
      id: alarmIdOf(channel, watch.version),
      body: alarmText(program.displayName, everyMs, watch.beatAt),
      ack: { withinMs, from: 'any' },
      occurrence: String(watch.version),
    }
  }

  #lastAlarm(program: PersonRecord, channel: ChannelRecord): { version: number; isCleared: boolean } | null {
    const prefix = prefixOf(channel.no)
    const stored = this.#greatestId.get(program.no, `${prefix}0`, `${prefix}9`)?.id ?? ''
    const queued = this.#queued.get(`${program.no} ${channel.no}`) ?? ''
    const [, id = ''] = [queued, stored].sort()
    const version = Number.parseInt(id.slice(prefix.length, prefix.length + versionDigits), 10)
    return Number.isNaN(version) ? null : { version, isCleared: id.endsWith(clearSuffix) }
  }

  #channelsOf(program: PersonRecord): ChannelRecord[] {
    return assignedChannels(this.#o.directory, program).filter((channel) => may('send', channel, program))
  }

  async #send(program: PersonRecord, channel: ChannelRecord, post: Post): Promise<void> {
    const isUnmonitored = post.ack === undefined && !post.allClear
    if (isUnmonitored) await this.#withdraw(program, channel, post.id.slice(0, -clearSuffix.length))
    await this.#perform(program, {
      ...post,
      t: 'send',
      channel: channel.id,
      ...(!isUnmonitored && { alarmKey: heartbeatAlarmKey }),
    })
    if (this.#o.standing.home !== null) this.#queued.set(`${program.no} ${channel.no}`, post.id)
  }

  /** Ends an open or taken alarm without an all-clear, which would announce that the sender is back. */
  async #withdraw(program: PersonRecord, channel: ChannelRecord, id: string): Promise<void> {
    try {
      for (const t of ['cancelAlarm', 'clearAlarm'] as const)
        await this.#perform(program, {
          t,
          channel: channel.id,
          id: t,
          seq: 0,
          queued: { from: program.id, id },
        })
    } catch (error) {
      // Its message may have been deleted.
      if (!(error instanceof HoldfastError && ['conflict', 'not-found'].includes(error.code))) throw error
    }
  }

  #perform(program: PersonRecord, frame: OperationFrame): Promise<void> {
    const by = { personNo: program.no, personId: program.id, sessionId: deviceSession, edge: undefined }
    return new Promise((resolve, reject) =>
      this.#o.conversations.perform({ ...by, ownRead: new Map(), closed: false }, frame, (error) =>
        error === null ? resolve() : reject(error),
      ),
    )
  }
}
