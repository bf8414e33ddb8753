import { setTimeout as sleep } from 'node:timers/promises'
import type { MessagesApi } from '@holdfast/api/contract/messages'
import { type InputKey, inputKinds } from '@holdfast/api/contract/node-config'
import type Database from 'better-sqlite3'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Metrics } from '../../../platform/metrics.ts'
import { Networks } from '../../../platform/networks.ts'
import { bridgeFor, knownNames } from '../../../state/ca-change.ts'
import type { Directory, PersonRecord, SessionRecord } from '../../../state/directory.ts'
import { newestToken } from '../../../state/newest-token.ts'
import type { Trust } from '../../../trust/files.ts'
import type { SnmpCredentials } from '../../../trust/snmp-keys.ts'
import type { FileUploads } from '../../files/upload/file-uploads.ts'
import type { SessionUse } from '../../identity/auth/session-use.ts'
import type { Budgets } from '../../messaging/budgets/budgets.ts'
import { Activity } from './activity.ts'
import { type ProtocolName, receive } from './alarm.ts'
import { AlarmPoster } from './alarm-poster.ts'
import { AlarmQueue, type AlarmQueueOptions } from './alarm-queue.ts'
import { Drops } from './drops.ts'
import { InputPorts, type InputPortsOptions } from './input-ports.ts'
import type { Protocol, ProtocolIntake } from './protocol.ts'

/** Time for storing the waiting alarms when the node stops. */
const drainMs = 3000

/** By the setting that names its port. Each is loaded where it is used: together they would make every start slower. */
const protocols = {
  syslogPort: async () => (await import('./syslog.ts')).takeSyslog,
  snmpPort: async () => (await import('./snmp.ts')).takeSnmp,
  smtpPort: async () => (await import('./mail.ts')).takeMail,
  mqttPort: async () => (await import('./mqtt.ts')).takeMqtt,
} satisfies Record<InputKey, () => Promise<Protocol>>

export interface IntakeOptions extends InputPortsOptions {
  folder: { readonly trust: Trust }
  directory: Directory
  db: Database.Database
  messages: Pick<MessagesApi, 'post'>
  /** Null at an edge node, and where the files service runs in another process. */
  uploads: Pick<FileUploads, 'begin'> | null
  isEdge?: boolean
  metrics: Pick<Metrics, 'alarmsDropped'>
  budgets: Pick<Budgets, 'waitMs' | 'spend' | 'note'>
  /** Told that a program's token is in use. */
  use: Pick<SessionUse, 'used'>
  snmpUsers: { of(programId: string): SnmpCredentials | null }
  clock: Pick<Clock, 'monotonic' | 'now'>
  logger: Logger
  /** Replaced in tests. */
  sleep?: (ms: number) => Promise<void>
}

/** Posts what devices say that know no tokens: 1. the address says which program it is · 2. repetitions are left out · 3. it is posted. */
export class Intake implements Part {
  readonly name = 'intake'
  readonly committed: Listeners = {
    person: () => this.#forget(),
    session: () => this.#forget(),
  }
  readonly jobs: readonly Job[]
  readonly ports: InputPorts
  readonly activity: Activity
  readonly #o: IntakeOptions
  #programs: { program: PersonRecord; networks: Networks; token: SessionRecord }[] | null = null
  readonly #drops: Drops
  readonly #queueOptions: AlarmQueueOptions
  /** By program id. */
  readonly #queues = new Map<string, AlarmQueue>()

  constructor(options: IntakeOptions) {
    this.#o = options
    this.activity = new Activity(options.clock)
    this.#drops = new Drops(options, this.activity)
    this.jobs = this.#drops.jobs
    this.ports = new InputPorts(options, async (key, host, port) => {
      const listen = await protocols[key]()
      const intake = this.forProtocol(inputKinds[key].protocol)
      return await listen({ port, host, intake, logger: options.logger, trust: () => this.#trust() })
    })
    const shared = { sleep: (ms: number) => sleep(ms), isEdge: false, ...options, drops: this.#drops }
    this.#queueOptions = { ...shared, poster: new AlarmPoster(shared) }
  }

  start(): Promise<void> {
    return this.ports.start()
  }

  async stop(): Promise<void> {
    this.ports.stop()
    const queues = [...this.#queues.values()]
    await Promise.race([
      Promise.all(queues.map((queue) => queue.close())),
      sleep(drainMs, null, { ref: false }),
    ])
    for (const queue of queues) queue.abandon()
    this.#drops.flush()
  }

  forProtocol(protocol: ProtocolName): ProtocolIntake {
    this.#drops.announce(protocol)
    const drop: ProtocolIntake['drop'] = (address, reason, detail) =>
      this.#drops.add({ address: plain(address), protocol }, reason, detail)
    const identify = (address: string) => {
      const entry = this.#entryAt(address)
      if (entry === undefined) drop(address, 'unknown-sender', '')
      return entry
    }
    const take: ProtocolIntake['take'] = async (alarm, address) => {
      const entry = identify(address)
      if (entry === undefined) return false
      const { program, token } = entry
      this.#o.use.used(token)
      const receivedAt = this.#o.clock.monotonic()
      const rule = this.#o.directory.settings.get(`alarms.rule.${program.id}`)
      const received = receive(alarm, { address: plain(address), protocol, program, receivedAt }, rule)
      this.activity.received(received, program.name)
      if (received.text !== '') return await this.#queueOf(program).add(received)
      drop(address, 'empty', 'the alarm has no text')
      return false
    }
    const snmpUserAt: ProtocolIntake['snmpUserAt'] = (address) => {
      const entry = this.#entryAt(address)
      return entry === undefined ? null : this.#o.snmpUsers.of(entry.program.id)
    }
    return { knows: (address) => identify(address) !== undefined, take, drop, snmpUserAt }
  }

  #queueOf({ id }: PersonRecord): AlarmQueue {
    const queue = this.#queues.get(id) ?? new AlarmQueue(this.#queueOptions)
    this.#queues.set(id, queue)
    return queue
  }

  /** The address stands for the program's token: one that was revoked or has ended is heard no more. */
  #entryAt(address: string) {
    const { directory, clock } = this.#o
    const now = clock.now()
    this.#programs ??= [...directory.people.values()]
      .filter(({ can, status }) => status === 'active' && can?.includes('device'))
      .flatMap((program) => {
        const token = newestToken(directory.sessions, program.id, now)
        return token ? [{ program, token, networks: new Networks(program.networks) }] : []
      })
    return this.#programs.find(({ networks, token }) => token.expiresAt > now && networks.has(plain(address)))
  }

  #trust(): Pick<Trust, 'node' | 'domain'> {
    const { folder, directory, clock } = this.#o
    const { key, certificate } = folder.trust.node
    const bridge = bridgeFor(certificate, knownNames(directory, clock.now()))
    const { domain } = folder.trust
    return {
      node: { key, certificate: certificate + bridge },
      domain: domain && { key: domain.key, certificate: domain.certificate + bridge },
    }
  }

  #forget(): void {
    this.#programs = null
  }
}

/** IPv4 in its own notation. */
const plain = (address: string): string => address.replace(/^::ffff:/, '')
