import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { priorities } from '@holdfast/api/contract/names'
import type { FaultData } from '@holdfast/api/contract/operations'
import type { SourceSettings } from '@holdfast/api/contract/source-rules'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import Database from 'better-sqlite3'
import { onTestFinished } from 'vitest'
import { Incidents } from '../../../data/incidents.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import { testValues } from '../../../data/node-values-fixture.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { IndexedMap } from '../../../platform/indexed-map.ts'
import { createLogger } from '../../../platform/logger.ts'
import { Metrics } from '../../../platform/metrics.ts'
import { isUnderKey, type Origin } from '../../../state/alarms/alarm.ts'
import { digestOf } from '../../../state/alarms/alarm-message.ts'
import { channelNoOf, messageKey, seqOf } from '../../../state/keys.ts'
import { defaultSource } from '../../../state/source-table.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Budgets } from '../../messaging/budgets/budgets.ts'
import { TimelineRecorder } from '../timeline/recorder.ts'
import type { Alarm, ProtocolName } from './alarm.ts'
import { Intake, type IntakeOptions } from './intake.ts'

export const address = '10.0.1.7'
export const tokenLifeMs = 365 * 86_400_000

/** One program in the given channels, and a log that stores each message id once. */
export class TestFacility {
  /** Each node's node.db. */
  readonly #values = new Map<number, NodeValues>()
  readonly clock = new TestClock()
  readonly log: (MessagePost & {
    id: string
    fault?: FaultData
    key: number
    at: number
    aheadMs: number
  })[] = []
  readonly channels
  readonly nodes = new Map<number, object>()
  /** Throws to refuse a message. */
  check: (message: MessagePost) => void = () => {}
  onSleep: (ms: number) => void = () => {}
  /** Numbers of the nodes that have no quorum. */
  readonly isolated = new Set<number>()
  readonly removed = new Set<number>()
  /** Until it resolves, requests to the log get no answer. */
  stall: Promise<void> | null = null
  /** Someone has acknowledged the alarms of the log's first messages, up to this many. */
  taken = 0
  /** Staff have confirmed every wording. */
  confirmsAll = false
  /** Each alarm has a row, from which a restarted node learns its fault, and belongs to its own channel. */
  storesAlarms = false
  source: SourceSettings = { rules: [], presets: [], keysSpanTopics: false }
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-intake-'))
  rule: DeviceRule | null = null
  readonly program

  constructor({ networks = [address], channels = ['pumps'] } = {}) {
    onTestFinished(() => rmSync(this.folder, { recursive: true, force: true }))
    this.program = { id: 'p_1', name: 'ups', no: 1, status: 'active', can: ['post', 'device'], networks }
    this.channels = channels.map((name, index) => {
      return {
        id: name,
        no: index + 1,
        name,
        kind: 'group',
        lastAt: 0,
        head: 0,
        archivedAt: null as number | null,
        members: new Map([[1, { role: 'member' }]]),
      }
    })
  }

  texts(channel = 'pumps'): string[] {
    return this.log.filter((message) => message.channel === channel).map(({ text }) => text)
  }

  /** A node, whose replica lags behind until it writes to the log itself or `catchUp` is called. */
  start({
    no = 1,
    uploads,
    isEdge = false,
    aheadMs = 0,
    sleepsTakeTime = true,
  }: {
    no?: number
    isEdge?: boolean
    /** The error of its clock. Like the facility's time, it is never behind an applied message. */
    aheadMs?: number
    sleepsTakeTime?: boolean
    uploads?: IntakeOptions['uploads']
  } = {}) {
    const { log } = this
    const clock = { now: () => this.clock.now() + aheadMs, monotonic: () => this.clock.monotonic() }
    this.nodes.set(no, {})
    const db = new Database(':memory:')
    db.exec(
      'CREATE TABLE message (key INTEGER PRIMARY KEY, sender, clientId, at, data, body, kind, revision, UNIQUE (sender, clientId))',
    )
    db.exec('CREATE TABLE alarm (id, channelNo, seq, senderNo, alarmKey, fault)')
    const insert = db.prepare('INSERT OR IGNORE INTO message VALUES (?, 1, ?, ?, ?, ?, 0, NULL)')
    const insertAlarm = db.prepare('INSERT INTO alarm VALUES (?, ?, ?, 1, ?, ?)')
    let applied = 0
    const catchUp = () => {
      for (const { key, id, at, text, ...data } of log.slice(applied)) {
        insert.run(key, id, at, JSON.stringify(data), text)
        if (this.storesAlarms && data.ack)
          insertAlarm.run(
            `p_1 ${id}`,
            channelNoOf(key),
            seqOf(key),
            data.alarmKey,
            JSON.stringify(data.fault),
          )
        aheadMs = Math.max(aheadMs, data.aheadMs)
      }
      applied = log.length
    }
    if (!this.isolated.has(no)) catchUp()
    const reachQuorum = async () => {
      await (this.stall ?? nextTurn())
      if (this.isolated.has(no)) throw new HoldfastError('no-quorum', 'There is no quorum.')
    }
    const post = async ({ id = `m${log.length}`, ...fields }: MessagePost) => {
      const message = { ...fields, id }
      await reachQuorum()
      this.check(message)
      const earlier = log.find((each) => each.id === id)
      const channelNo = this.channels.findIndex(({ id }) => id === message.channel) + 1
      const key = earlier?.key ?? messageKey(channelNo, this.texts(message.channel).length + 1)
      if (earlier === undefined) log.push({ ...message, key, at: clock.now(), aheadMs })
      catchUp()
      return { id, seq: seqOf(key), ...(earlier && { duplicate: true }) }
    }
    /** The state of the latest alarm that matches, as far as this node has applied the log. */
    const latest = (matches: (message: (typeof log)[number], digest: string) => boolean) => {
      const digests = log.map((message) => digestOf({ body: message.text }, message))
      const index = log.slice(0, applied).findLastIndex((message, n) => matches(message, digests[n] ?? ''))
      const message = log[index]
      if (message === undefined) return undefined
      const { id, at, ack = { withinMs: 1000, from: 'any' }, occurrence, fault } = message
      const state = message.allClear ? 'ended' : index < this.taken ? 'taken' : 'ringing'
      const members = fault?.members ?? (occurrence === undefined ? [] : [['', occurrence]])
      return {
        ...{
          id: `p_1 ${id}`,
          state,
          digest: digests[index],
          ack,
          reportedAt: at,
          clearedAt: message.allClear ? at : null,
        },
        ...{ priority: priorities.indexOf(message.priority ?? 'normal'), fault: { ...fault, members } },
        ...{ closed: state === 'ringing' ? null : { at }, taken: state === 'taken' ? { at } : null },
      }
    }
    const latestWithKey = ({ channelNo }: Origin, key: string) =>
      latest((each) => each.alarmKey === key && (!this.storesAlarms || channelNoOf(each.key) === channelNo))
    const openWithDigest = (_: unknown, wanted: string) => latest((_, digest) => digest === wanted)
    const unclearedWithKey = (origin: Origin, key: string) =>
      log.flatMap(
        ({ alarmKey }) => (alarmKey && isUnderKey(alarmKey, key) && latestWithKey(origin, alarmKey)) || [],
      )
    const token = { id: 't_1', personId: 'p_1', createdAt: 1, expiresAt: clock.now() + tokenLifeMs }
    const sessions = new IndexedMap<typeof token>().set(token.id, token)
    const used: string[] = []
    const logged: Record<string, unknown>[] = []
    const destination = { write: (line: string) => void logged.push(JSON.parse(line)) }
    const logger = createLogger({ level: 'info', readable: false, destination })
    const metrics = new Metrics()
    const alerts = new Alerts(clock)
    const path = join(this.folder, String(no))
    const values = this.#values.get(no) ?? testValues(clock)
    this.#values.set(no, values)
    const incidents = new Incidents({ alerts, clock, values })
    incidents.sync()
    const intake = new Intake({
      heartbeats: { heard: () => {} },
      standing: {
        isRemoved: () => this.removed.has(no),
        readOnly: () => (this.isolated.has(no) ? 'There is no quorum.' : null),
      },
      ...{
        alerts,
        incidents,
        isEdge,
        folder: { path },
        log: { admit() {}, readIndex: () => reachQuorum().then(catchUp) },
      },
      config: { syslogPort: 0, snmpPort: 0, smtpPort: 0, mqttPort: 0 },
      liveAlarms: { overlay: { latestWithKey, openWithDigest, unclearedWithKey, ofRef: () => undefined } },
      hasAbsentMember: () => this.isolated.size > 0,
      roster: { silences: () => [] },
      timeline: new TimelineRecorder(clock),
      alarmAges: { has: () => false },
      ...{ clock, logger, db, metrics, uploads, messages: { post } },
      budgets: new Budgets({ clock, logger, factorOf: () => 1 }),
      directory: {
        wordings: { has: () => this.confirmsAll },
        ...{ sessions, nodes: this.nodes, people: new Map([['p_1', this.program]]) },
        programs: () => [this.program],
        channelsOf: () => this.channels,
        channels: new Map(this.channels.map((channel) => [channel.id, channel])),
        findChannel: (name: string) => this.channels.find(({ id }) => id === name),
        settings: { get: () => null },
        sources: { get: () => ({ ...defaultSource, ...this.source, alarmRule: this.rule }) },
      },
      use: { used: ({ id }: { id: string }) => used.push(id) },
      sleep: async (ms: number) => {
        this.onSleep(ms)
        await (ms >= 1000 ? sleep(5) : nextTurn())
        if (sleepsTakeTime) this.clock.advance(ms)
      },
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
    const rotate = () => {
      sessions.set(token.id, { ...token, expiresAt: Infinity })
      intake.committed.session?.([token.id])
    }
    const drained = async () => {
      while (intake.spool.lanes().length > 0) await nextTurn()
    }
    const raised = async () => {
      await intake.checkSpool()
      incidents.sync()
      return alerts
        .list()
        .map(({ level, code, message }) => `${level} ${code} ${message}`)
        .join('\n')
    }
    onTestFinished(() => intake.stop())
    return { intake, path, rotate, drained, raised, send, dropped, logged, used, revoke, catchUp }
  }
}
