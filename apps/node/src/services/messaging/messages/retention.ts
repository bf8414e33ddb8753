import type Database from 'better-sqlite3'
import type { Listeners } from '../../../data/changes.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { certainTime, keptFrom } from '../../../state/agreed-time.ts'
import { retentionRows, timeAtSql } from '../../../state/apply/messages.ts'
import { expiredUndelivered } from '../../../state/apply/undelivered.ts'
import type { RowReader } from '../../../state/authors.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { retentionDaysOf } from '../../../state/facility-settings.ts'
import { filesKeptFrom } from '../../../state/file-rules.ts'
import { messageKey } from '../../../state/keys.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { expiredOrphans } from '../../../state/references/orphans.ts'
import { sessionLife } from '../../../state/session-life.ts'

const sweepEveryMs = 60_000

/**
 * Lets each channel forget messages and files that are older than its policy says, a bounded number of entries at a time, by the time that most
 * nodes are certain of.
 */
export class Retention {
  readonly name = 'retention'
  private readonly directory: Directory
  private readonly proposer: Proposer
  private readonly rows: RowReader
  private readonly timeAt: Database.Statement
  private readonly oldestWithFiles: Database.Statement
  readonly #sweepJob = new Job({
    name: 'retention',
    everyMs: sweepEveryMs,
    leaderOnly: true,
    stalledAfterMs: Infinity,
    run: () => this.sweep(),
  })
  /** A message becomes due when the agreed time or the policy changes. */
  readonly committed: Listeners = {
    setting: (keys) => {
      if (keys.includes('time') || keys.includes('policy')) this.#sweepJob.wake()
    },
  }
  readonly jobs = [this.#sweepJob]

  constructor(options: { directory: Directory; proposer: Proposer; db: Database.Database }) {
    this.directory = options.directory
    this.proposer = options.proposer
    this.rows = { all: <T>(sql: string) => options.db.prepare(sql).all() as T[] }
    this.timeAt = options.db.prepare(timeAtSql).pluck()
    this.oldestWithFiles = options.db
      .prepare('SELECT at FROM message WHERE key = (SELECT min(key) FROM file_use WHERE key > ? AND key < ?)')
      .pluck()
  }

  /** Expires what is due in every channel. */
  async sweep(): Promise<void> {
    const certain = certainTime(this.directory)
    if (certain === null) return
    for (const { id } of [...this.directory.channels.values()]) {
      await this.expire(id, certain)
      await this.expireFiles(id)
    }
    while (expiredUndelivered(this.directory, this.rows).length > 0)
      if ((await this.proposer.propose('message.expireUndelivered', systemActor, {})) === 0) break
    while (expiredOrphans(this.directory, this.rows).length > 0)
      if ((await this.proposer.propose('message.expireOrphans', systemActor, {})) === 0) break
    await this.sweepSessions(certain)
  }

  private async expire(id: string, certain: number): Promise<void> {
    for (;;) {
      const channel = this.directory.channels.get(id)
      const retentionDays = channel && retentionDaysOf(this.directory, channel)
      if (!retentionDays) return
      const floor = keptFrom(
        { ...channel, retentionDays },
        certain,
        (key) => this.timeAt.get(key) as number | undefined,
      )
      if (floor <= channel.floor) return
      const removed = await this.proposer.propose('channel.expire', systemActor, { id, floor })
      if (removed === 0 || floor - channel.floor <= retentionRows) return
    }
  }

  private async expireFiles(id: string): Promise<void> {
    for (;;) {
      const channel = this.directory.channels.get(id)
      if (channel === undefined) return
      const range = [messageKey(channel.no, 0), messageKey(channel.no + 1, 0)]
      const oldestAt = this.oldestWithFiles.get(...range) as number | undefined
      if (oldestAt === undefined || oldestAt >= filesKeptFrom(this.directory, channel)) return
      await this.proposer.propose('file.expire', systemActor, { channel: id })
    }
  }

  private async sweepSessions(certain: number): Promise<void> {
    // A program's expired token is kept, because it distinguishes an expiry from a revocation.
    const kept = lastIssuedTokens(this.directory)
    const ids = [...this.directory.sessions.values()]
      .filter((session) => kept.get(session.personId) !== session)
      .filter((session) => sessionLife(this.directory, session).expiresAt <= certain)
      .map((session) => session.id)
    if (ids.length > 0)
      await this.proposer.propose('session.sweep', systemActor, { ids: ids.slice(0, retentionRows) })
  }
}
