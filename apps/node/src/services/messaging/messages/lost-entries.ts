import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { randomToken } from '../../../platform/random.ts'
import { type LostEntries as Lost, wentBackAction } from '../../../state/apply/went-back.ts'
import { systemActor } from '../../../state/commands.ts'
import { channelValue } from '../../../state/concealed-names.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'

/** What clients report in so much time is one event: at first, when they all come back at once, and for those who come later. */
const gatherMs = { first: 5000, later: 3_600_000 }
/** How long the alert stands: long enough to be seen after a week-end. */
export const alertMs = 7 * 86_400_000
/** A machine that is set back says so within this time: what is older was stored before the snapshot. */
export const noticedMs = 30_000
/** Places of clients that wait to be compared with the cluster's log; more are not looked at. */
const maxPositions = 1000
const alertCode = 'state-went-back'
/** Channels named in the alert. */
const namedChannels = 5

/** What an edge node has, and this state has not. */
export interface LostAtEdge {
  entries: Lost
  /** It is on the branch that this process began. */
  isInThisRun: boolean
}

export interface LostEntriesOptions {
  directory: Directory
  db: Database.Database
  proposer: Proposer
  alerts: Alerts
  clock: Clock
  logger: Logger
  /** In a cluster: ends when this node has all that was acknowledged anywhere before the call. */
  readIndex?: () => Promise<void>
  /** Time to wait for others after the first report. */
  gatherMs?: number
}

/**
 * Hears from clients which entries they had that this state does not have, and tells the operators. Clients go back by
 * themselves, whatever is made of it here, so a false report can do no more than raise an alert. Nobody can prove what they
 * had, and therefore one member alone is not believed: one of the staff is, two people, or an edge node, whose clients are
 * not heard here.
 */
export class LostEntries {
  readonly name = 'lost-entries'
  /** Any member may have heard it. */
  readonly committed = { branch: () => this.start() }
  private readonly o: LostEntriesOptions
  private readonly reporters = new Set<number>()
  private lost: Lost = {}
  /** What the alert names. */
  private told: Lost = {}
  /** Somebody is ahead of a channel within the branch that this process began. */
  private inThisRun = false
  /** Places above this member's heads, by person: it may only be behind. */
  private readonly ahead: [personNo: number, channelId: string, place: number][] = []
  private isComparing = false
  private wasTold = false
  private wasBegunAgain = false
  private isBelieved = false
  private gathering: NodeJS.Timeout | null = null
  private ending: NodeJS.Timeout | null = null

  constructor(options: LostEntriesOptions) {
    this.o = options
  }

  start(): void {
    const newest = this.o.db
      .prepare('SELECT at, event FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT 1')
      .get(wentBackAction) as { at: number; event: string } | undefined
    if (newest === undefined) return
    const { detail } = JSON.parse(newest.event) as {
      detail: { channels: { id: string; from: number; to: number }[] }
    }
    const lost = Object.fromEntries(detail.channels.map(({ id, from, to }) => [id, [from, to]] as const))
    this.alert(lost as Lost, newest.at + alertMs - this.o.clock.now())
  }

  async stop(): Promise<void> {
    if (this.ending !== null) clearTimeout(this.ending)
    if (this.gathering === null) return
    clearTimeout(this.gathering)
    // The clients have said it and will not say it again.
    await this.tell()
  }

  /** What a client says in `sync`: where it is, and what it had to give up on another branch. */
  heard(
    personNo: number,
    { since, lost = {} }: { since: Readonly<Record<string, number>>; lost?: Lost | undefined },
  ): void {
    const { readIndex } = this.o
    // A cluster has said why with each branch that it began.
    if (!readIndex) for (const [id, range] of Object.entries(lost)) this.note(personNo, id, range)
    // Once a run was begun again, who is ahead of it is a client with a fault.
    for (const [id, place] of this.wasTold ? [] : Object.entries(since))
      if (!readIndex) this.noteAhead(personNo, id, place)
      else if (place > this.headOf(id) && this.ahead.length < maxPositions)
        this.ahead.push([personNo, id, place])
    if (readIndex) void this.compare(readIndex)
    else this.weigh(personNo)
  }

  /**
   * The machine was set back together with this process. Sequences that were given since may be those of other entries too.
   * @throws HoldfastError when the log does not take it
   */
  async setBack(): Promise<void> {
    const fork = { id: forkId(), sureUntil: this.o.clock.now() - noticedMs }
    await this.o.proposer.propose('state.wentBack', systemActor, { lost: {}, again: null, fork })
  }

  /** Each place is judged by a read of the log that began after it was heard. */
  private async compare(readIndex: () => Promise<void>): Promise<void> {
    if (this.isComparing) return
    this.isComparing = true
    while (this.ahead.length > 0) {
      const positions = this.ahead.splice(0)
      try {
        await readIndex()
      } catch {
        // Without a majority nobody knows. Clients say it again with each connection.
        continue
      }
      for (const [personNo, id, place] of positions)
        if (this.noteAhead(personNo, id, place)) this.weigh(personNo)
    }
    this.isComparing = false
  }

  private headOf(channelId: string): number {
    return this.o.directory.channels.get(channelId)?.head ?? Number.POSITIVE_INFINITY
  }

  private noteAhead(personNo: number, id: string, place: number): boolean {
    const head = this.headOf(id)
    const isAhead = place > head && this.note(personNo, id, [head + 1, place])
    this.inThisRun ||= isAhead
    return isAhead
  }

  private weigh(personNo: number): void {
    const role = this.o.directory.peopleByNo.get(personNo)?.role
    if (this.reporters.has(personNo) && role !== undefined && role !== 'member') this.isBelieved = true
    if (this.reporters.size >= 2) this.isBelieved = true
    if (this.isBelieved && this.reporters.size > 0) this.gather()
  }

  heardOfEdge({ entries, isInThisRun }: LostAtEdge): void {
    // Then it gives up all of the run, most of which is not lost.
    if (this.wasBegunAgain) return
    for (const [id, range] of Object.entries(entries)) this.lost[id] = joined(this.lost[id], range)
    this.inThisRun ||= isInThisRun
    this.gather()
  }

  private gather(): void {
    const waitMs = this.wasTold ? gatherMs.later : (this.o.gatherMs ?? gatherMs.first)
    this.gathering ??= setTimeout(() => void this.tell(), waitMs)
  }

  private note(personNo: number, id: string, [from, to]: [number, number]): boolean {
    const channel = this.o.directory.channels.get(id)
    if (!channel || !mayRead(channel, personNo) || to < from) return false
    this.lost[id] = joined(this.lost[id], [from, to])
    this.reporters.add(personNo)
    return true
  }

  private async tell(): Promise<void> {
    const { lost, inThisRun } = this
    this.gathering = null
    this.lost = {}
    this.inThisRun = false
    this.wasTold = true
    this.wasBegunAgain ||= inThisRun
    this.reporters.clear()
    this.alert(lost, alertMs)
    this.o.logger.error({ lost }, 'this node was rolled back: entries that clients had received are lost')
    // The branch of a cluster began long ago; the member that has the entries tells exactly where they part, if it returns.
    const timeline = this.o.readIndex
      ? { again: null, fork: { id: forkId(), sureUntil: null } }
      : { again: inThisRun ? randomToken(6) : null }
    try {
      await this.o.proposer.propose('state.wentBack', systemActor, { lost, ...timeline })
    } catch (error) {
      this.o.logger.warn({ err: error }, 'the rollback could not be written to the audit log')
    }
  }

  private alert(lost: Lost, forMs: number): void {
    if (forMs <= 0) return
    const { alerts, directory } = this.o
    for (const [id, range] of Object.entries(lost)) this.told[id] = joined(this.told[id], range)
    alerts.raise('alert', alertCode, wentBackText(this.told, directory))
    if (this.ending !== null) clearTimeout(this.ending)
    this.ending = setTimeout(() => alerts.clear(alertCode), Math.min(forMs, alertMs))
    this.ending.unref()
  }
}

const forkId = () => `f-${randomToken(6)}`

const joined = (known: Lost[string] | undefined, [from, to]: Lost[string]): Lost[string] =>
  known === undefined ? [from, to] : [Math.min(from, known[0]), Math.max(to, known[1])]

/** Says which entries are gone. Of direct channels only how many there are: who talks with whom is theirs. */
export function wentBackText(lost: Lost, { channels }: Pick<Directory, 'channels'>): NodeText {
  const all = Object.entries(lost).flatMap(([id, range]) => {
    const channel = channels.get(id)
    return channel === undefined ? [] : [{ channel, range }]
  })
  const isNamed = ({ channel }: { channel: ChannelRecord }) => channel.name !== null
  const named = all.filter(isNamed).slice(0, namedChannels)
  const others = all.length - named.length
  const texts = named.map(({ channel, range: [from, to] }) => msg`${channelValue(channel)} ${from} to ${to}`)
  if (others > 0)
    texts.push(
      others === 1 ? msg`and messages in 1 other channel` : msg`and messages in ${others} other channels`,
    )
  const loss =
    texts.length > 0
      ? msg`Messages that users had received are lost: ${joinTexts(texts, ', ')}.`
      : msg`Messages sent since then are lost.`
  return msg`This node was rolled back to an earlier state, for example by restoring a data folder, snapshot or backup. ${loss} Ask users to resend important messages.`
}
