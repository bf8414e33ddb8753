import type Database from 'better-sqlite3'
import type { Proposer } from '../../log/proposer.ts'
import type { Alerts } from '../../platform/alerts.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { randomToken } from '../../platform/random.ts'
import { type LostEntries as Lost, wentBackAction } from '../../state/apply/went-back.ts'
import { systemActor } from '../../state/commands.ts'
import type { ChannelRecord, Directory } from '../../state/directory.ts'

/** What clients report in so much time is one event: at first, when they all come back at once, and for those who come later. */
const gatherMs = { first: 5000, later: 3_600_000 }
/** How long the alert stands: long enough to be seen after a week-end. */
export const alertMs = 7 * 86_400_000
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
  private readonly o: LostEntriesOptions
  private readonly reporters = new Set<number>()
  private lost: Lost = {}
  /** What the alert names. */
  private told: Lost = {}
  /** Somebody is ahead of a channel within the branch that this process began. */
  private inThisRun = false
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
    for (const [id, [from, to]] of Object.entries(lost)) this.note(personNo, id, [from, to])
    // Once a run was begun again, who is ahead of it is a client with a fault.
    for (const [id, place] of this.wasTold ? [] : Object.entries(since)) {
      const head = this.o.directory.channels.get(id)?.head ?? place
      if (place > head && this.note(personNo, id, [head + 1, place])) this.inThisRun = true
    }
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
    if (!channel?.members.has(personNo) || to < from) return false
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
    this.o.logger.error(
      { lost },
      'this node went back to an earlier state: entries that clients had are gone',
    )
    try {
      await this.o.proposer.propose('state.wentBack', systemActor, {
        lost,
        again: inThisRun ? randomToken(6) : null,
      })
    } catch (error) {
      this.o.logger.warn({ err: error }, 'that the state went back could not be written to the audit log')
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

const joined = (known: Lost[string] | undefined, [from, to]: Lost[string]): Lost[string] =>
  known === undefined ? [from, to] : [Math.min(from, known[0]), Math.max(to, known[1])]

/** Says which entries are gone. Of direct channels only how many there are: who talks with whom is theirs. */
export function wentBackText(lost: Lost, { channels }: Pick<Directory, 'channels'>): string {
  const all = Object.entries(lost).flatMap(([id, range]) => {
    const channel = channels.get(id)
    return channel === undefined ? [] : [{ channel, range }]
  })
  const isNamed = ({ channel }: { channel: ChannelRecord }) => channel.name !== null
  const named = all.filter(isNamed).slice(0, namedChannels)
  const others = all.length - named.length
  const texts = named.map(({ channel, range: [from, to] }) => `#${channel.name} ${from} to ${to}`)
  if (others > 0) texts.push(`and some of ${others} other ${others === 1 ? 'channel' : 'channels'}`)
  return `This node went back to an earlier state, as after a copied folder, a snapshot or a backup is put back. Messages that people had are gone: ${texts.join(', ')}. Tell them to send what matters again.`
}
