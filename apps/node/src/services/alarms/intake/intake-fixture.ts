import { setImmediate as nextTurn } from 'node:timers/promises'
import type { MessagePost } from '@holdfast/api/contract/messages'
import Database from 'better-sqlite3'
import { createLogger } from '../../../platform/logger.ts'
import { Metrics } from '../../../platform/metrics.ts'
import { messageKey, seqOf } from '../../../state/keys.ts'
import { Settings } from '../../../state/settings/settings.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Budgets } from '../../messaging/budgets/budgets.ts'
import type { Alarm, ProtocolName } from './alarm.ts'
import { Intake, type IntakeOptions } from './intake.ts'

export const address = '10.0.1.7'
export const tokenLifeMs = 3_600_000

/** One program in the given channels, and a log that stores each message id once. */
export class TestFacility {
  readonly clock = new TestClock()
  readonly log: (MessagePost & { key: number; at: number })[] = []
  readonly channels
  readonly nodes = new Map<number, null>()
  /** Throws to refuse a message. */
  check: (message: MessagePost) => void = () => {}
  readonly #program

  constructor({ networks = [address], channels = ['pumps'] } = {}) {
    this.#program = { id: 'p_1', no: 1, status: 'active', can: ['post', 'device'], networks }
    this.channels = channels.map((name) => {
      return { id: name, name, kind: 'group', archivedAt: null as number | null, members: new Map([[1, {}]]) }
    })
  }

  texts(channel = 'pumps'): string[] {
    return this.log.filter((message) => message.channel === channel).map(({ text }) => text)
  }

  /** A node, whose replica lags behind until it writes to the log itself or `catchUp` is called. */
  start({ no = 1, uploads = null }: { no?: number; uploads?: IntakeOptions['uploads'] } = {}) {
    const { clock, log } = this
    this.nodes.set(no, null)
    const db = new Database(':memory:')
    db.exec('CREATE TABLE message (key INTEGER PRIMARY KEY, sender, clientId, at, UNIQUE (sender, clientId))')
    const insert = db.prepare('INSERT OR IGNORE INTO message VALUES (?, 1, ?, ?)')
    const catchUp = () => {
      for (const { key, id, at } of log) insert.run(key, id, at)
    }
    catchUp()
    const post = async (message: MessagePost) => {
      await nextTurn()
      this.check(message)
      const earlier = log.find(({ id }) => id === message.id)
      const channelNo = this.channels.findIndex(({ id }) => id === message.channel) + 1
      const key = earlier?.key ?? messageKey(channelNo, this.texts(message.channel).length + 1)
      if (earlier === undefined) log.push({ ...message, key, at: clock.now() })
      catchUp()
      return { seq: seqOf(key), ...(earlier && { duplicate: true }) }
    }
    const token = { id: 't_1', personId: 'p_1', createdAt: 1, expiresAt: clock.now() + tokenLifeMs }
    const sessions = new Map([[token.id, token]])
    const used: string[] = []
    const logged: Record<string, unknown>[] = []
    const destination = { write: (line: string) => void logged.push(JSON.parse(line)) }
    const logger = createLogger({ level: 'info', readable: false, destination })
    const metrics = new Metrics()
    const intake = new Intake({
      ...{ clock, logger, db, metrics, uploads, messages: { post } },
      budgets: new Budgets({ clock, logger, factorOf: () => 1 }),
      directory: {
        ...{ sessions, nodes: this.nodes, people: new Map([['p_1', this.#program]]) },
        channelsOf: () => this.channels,
        settings: new Settings(),
      },
      use: { used: ({ id }: { id: string }) => used.push(id) },
      sleep: (ms: number) => nextTurn().then(() => clock.advance(ms)),
    } as unknown as IntakeOptions)
    const send = (text: string, more: Partial<Alarm> & { from?: string; protocol?: ProtocolName } = {}) => {
      const { from = address, protocol = 'syslog', ...alarm } = more
      return intake.forProtocol(protocol).take({ text, priority: 'normal', ...alarm }, from)
    }
    const dropped = (reason: string, protocol = 'syslog') =>
      metrics.droppedAlarms.get(`protocol="${protocol}",reason="${reason}"`)
    const revoke = () => {
      sessions.clear()
      intake.committed.session?.([token.id])
    }
    return { intake, send, dropped, logged, used, revoke, catchUp }
  }
}
