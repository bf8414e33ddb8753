/** A local log with its writer, on a temporary database, and the memory that follows it. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { createLogger } from '../platform/logger.ts'
import { type Actor, commandTypes, systemActor } from '../state/commands.ts'
import { writeEmptyDatabase } from '../state/database-fixture.ts'
import { Directory } from '../state/directory.ts'
import { handlers } from '../state/handlers.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { FacilityTime } from './facility-time.ts'
import { LocalLog } from './local-log.ts'
import type { Commit } from './log.ts'
import { Proposer } from './proposer.ts'
import { writersInThisThread } from './writer-fixture.ts'

export class TestLog implements AsyncDisposable {
  readonly clock = new TestClock()
  readonly logger = createLogger({ level: 'silent' })
  readonly time = new FacilityTime({ clock: this.clock, logger: this.logger })
  readonly databaseFile: string
  readonly commits: Commit[] = []
  readonly failures: string[] = []
  /** Why it takes no changes. */
  held: string | null = null
  readonly log: LocalLog
  readonly proposer: Proposer
  readonly db: Database.Database
  readonly directory: Directory
  readonly #folder: string

  private constructor(folder: string, isSetUp: boolean) {
    this.#folder = folder
    this.databaseFile = join(folder, 'cluster.db')
    writeEmptyDatabase(this.databaseFile)
    const writer = openDatabase(this.databaseFile, { role: 'writer' })
    writer.exec(insertPerson)
    if (isSetUp)
      writer.exec(
        "INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES ('n1', 'node1', 'ff', 'pem', 0)",
      )
    writer.close()
    this.log = new LocalLog({
      databaseFile: this.databaseFile,
      held: () => this.held,
      nodeId: 'n1',
      clock: this.time,
      logger: this.logger,
      onFailure: (code) => {
        this.failures.push(code)
      },
    })
    this.proposer = new Proposer(this.log)
    this.db = openDatabase(this.databaseFile, { role: 'reader' })
    this.directory = new Directory(this.db)
  }

  /**
   * @param isSetUp whether the state knows the node, n1
   * @param hasThread whether the writer gets a worker thread, as in the product
   */
  static async start({ isSetUp = false, hasThread = false } = {}): Promise<TestLog> {
    const test = new TestLog(mkdtempSync(join(tmpdir(), 'holdfast-log-')), isSetUp)
    test.log.onCommit((commit) => {
      test.commits.push(commit)
      for (const effect of commit.effects)
        if (effect.e === 'changed') test.directory.refresh(effect.kind, effect.id)
        else if (effect.e === 'entries') {
          const channel = test.directory.channelsByNo.get(effect.channelNo)
          if (channel) channel.head = Math.max(channel.head, effect.head)
        }
    })
    using _ = hasThread ? null : writersInThisThread()
    await test.log.start()
    test.directory.load()
    return test
  }

  /** Proposes one control command; any payload, as a test may be wrong on purpose. */
  control(name: string, payload: unknown, actor = proposerOf(name)): Promise<unknown> {
    return this.proposer.proposeEncoded(JSON.stringify([commandTypes.control, name, actor, payload]))
  }

  send(channelNo: number, personNo: number, id: string, body = id, files?: string[]): Promise<unknown> {
    const command = [commandTypes.message, channelNo, personNo, id, body, 0, null]
    return this.proposer.proposeEncoded(JSON.stringify(files === undefined ? command : [...command, files]))
  }

  /** The node looks at its clock and tells what it says, as its timer does. */
  async look(): Promise<void> {
    this.time.look()
    const [now, certain] = [this.time.now(), this.time.certain()]
    await this.control('time.tell', { node: 'n1', now, certain })
  }

  /** A channel with the person alone; it gets the number 1 when it is the first. */
  async populate(retentionDays: number | null = null, { id = channelId, name = 'ops' } = {}): Promise<void> {
    await this.control('channel.create', {
      id,
      kind: 'group',
      name,
      topic: '',
      directKey: null,
      retentionDays,
      members: [personId],
      groups: [],
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.log.stop()
    this.db.close()
    rmSync(this.#folder, { recursive: true })
  }
}

/** A node where it has a reason, and the person otherwise. */
export const proposerOf = (name: string): Actor =>
  handlers[name]?.by === 'node' ? systemActor : { id: personId, name: 'anna', remote: '' }

export const personId = 'p_00000000000000000001'
export const channelId = 'c_00000000000000000001'
/** An owner, with the number 1. */
export const insertPerson = `INSERT INTO person (id, no, name, displayName, role, createdAt, updatedAt)
  VALUES ('${personId}', 1, 'anna', 'Anna', 'owner', 0, 0)`
