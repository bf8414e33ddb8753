import type { Caller } from '@holdfast/api/contract/calls'
import type { NoticesApi, NoticeView } from '@holdfast/api/contract/notices'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { callerActor } from '../../../state/commands.ts'

/** Shown at once; older ones are of no more use. */
const shownNotices = 50

type Row = Omit<NoticeView, 'detail' | 'isSeen'> & { detail: string; isSeen: number }

/** What people are told about their own account. The state machine writes it (state/notices.ts). */
export class NoticesService implements Part, NoticesApi {
  readonly name = 'notices'
  readonly api = { notices: this }
  private readonly newest: Database.Statement
  private readonly proposer: Proposer

  constructor({ db, proposer }: { db: Database.Database; proposer: Proposer }) {
    this.proposer = proposer
    this.newest = db.prepare(
      `SELECT id, at, kind, detail, isSeen FROM notice WHERE personId = ? ORDER BY id DESC LIMIT ${shownNotices}`,
    )
  }

  list({ personId }: Caller): NoticeView[] {
    return (this.newest.all(personId) as Row[]).map(
      (row) => ({ ...row, detail: JSON.parse(row.detail), isSeen: row.isSeen === 1 }) as NoticeView,
    )
  }

  async seen(value: { upTo: number }, caller: Caller): Promise<void> {
    await this.proposer.propose('notice.seen', callerActor(caller), value)
  }
}
