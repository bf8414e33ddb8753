import { EventEmitter } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MessagesApi } from '@holdfast/api/contract/messages'
import { type InputKey, inputKeys, inputKinds } from '@holdfast/api/contract/node-config'
import { msg } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import { readEnvironment } from '../../../config/env.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { Part, Status } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { unmapped } from '../../../platform/address-scope.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Metrics } from '../../../platform/metrics.ts'
import { Networks } from '../../../platform/networks.ts'
import { bridgeFor, knownNames } from '../../../state/ca-change.ts'
import type { Directory, PersonRecord, SessionRecord } from '../../../state/directory.ts'
import { newestToken } from '../../../state/newest-token.ts'
import type { Trust } from '../../../trust/files.ts'
import type { SnmpCredentials } from '../../../trust/snmp-keys.ts'
import { type SpoolUpgradeOptions, upgradeSpool } from '../../../upgrade/spool.ts'
import type { SessionUse } from '../../identity/auth/session-use.ts'
import type { Budgets } from '../../messaging/budgets/budgets.ts'
import { InputLog } from '../rules/input-log.ts'
import { KnownFaults } from '../rules/known-faults.ts'
import { Activity } from './activity.ts'
import type { ProtocolName } from './alarm.ts'
import { AlarmPoster, type AlarmPosterOptions } from './alarm-poster.ts'
import { Drops } from './drops.ts'
import { reportOfExample } from './example-report.ts'
import { InputAlerts, type InputAlertsOptions } from './input-alerts.ts'
import { InputPorts, type InputPortsOptions } from './input-ports.ts'
import { MovedDevices } from './moved-devices.ts'
import { NodeFaults } from './node-faults.ts'
import type { Protocol, ProtocolIntake } from './protocol.ts'
import { restoredInputsCheck } from './restored-inputs.ts'
import { ClientAlarms, type ClientAlarmsOptions, storeInOwnSpool } from './spool/client-alarms.ts'
import { type TakeDelegated, takeDelegated } from './spool/delegated-spool.ts'
import { Dispatcher } from './spool/dispatcher.ts'
import { Spool } from './spool/spool.ts'
import { SpoolAnnouncer, type SpoolAnnouncerOptions } from './spool/spool-announcer.ts'
import { reportOfMessage } from './stored-report.ts'
import { Submitter, type SubmitterOptions } from './submit.ts'
import { UdpDrops } from './udp-drops.ts'

/** Time for storing the waiting alarms when the node stops. */
const drainMs = 3000

/** By the setting that names its port. Each is loaded where it is used: together they would make every start slower. */
const protocols = {
  syslogPort: async () => (await import('./syslog.ts')).takeSyslog,
  snmpPort: async () => (await import('./snmp.ts')).takeSnmp,
  smtpPort: async () => (await import('./mail.ts')).takeMail,
  mqttPort: async () => (await import('./mqtt.ts')).takeMqtt,
} satisfies Record<InputKey, () => Promise<Protocol>>

export interface IntakeOptions
  extends InputPortsOptions,
    Pick<AlarmPosterOptions, 'log' | 'liveAlarms' | 'roster' | 'alarmAges' | 'timeline' | 'proposer'>,
    Pick<SubmitterOptions, 'hasAbsentMember'>,
    Pick<SpoolAnnouncerOptions, 'disk' | 'unstored'> {
  standing: Pick<Standing, 'readOnly' | 'isRemoved'>
  folder: { readonly trust: Trust; readonly path: string } & AlarmPosterOptions['folder']
  conversations: AlarmPosterOptions['conversations'] & ClientAlarmsOptions['conversations']
  directory: Directory
  incidents: InputAlertsOptions['incidents'] & SpoolUpgradeOptions['incidents']
  db: Database.Database
  messages: Pick<MessagesApi, 'post'>
  uploads: AlarmPosterOptions['uploads']
  isEdge?: boolean
  metrics: Pick<Metrics, 'alarmsDropped'>
  budgets: Pick<Budgets, 'waitMs' | 'spend' | 'note'>
  /** Told that a program's token is in use. */
  use: Pick<SessionUse, 'used'>
  heartbeats: { heard(programId: string, address: string): void }
  snmpUsers: { of(programId: string): SnmpCredentials | null }
  clock: Pick<Clock, 'monotonic' | 'now'>
  logger: Logger
  /** Replaced in tests. */
  sleep?: (ms: number) => Promise<void>
}

interface DeviceProgram {
  program: PersonRecord
  networks: Networks
  /** Its newest token, which may have expired since. */
  token: SessionRecord | undefined
}

/** Runs the device ports, whose input an address identifies, and the spool behind `submitter`. */
export class Intake implements Part {
  readonly name = 'intake'
  readonly committed: Listeners = {
    person: () => this.#forget(),
    session: () => this.#forget(),
  }
  readonly hears = {
    // A node without a facility knows no sender. Closed ports make equipment retry, or use another node.
    setUp: () => this.ports.open(),
    sharedAddressAcquired: () => void this.#sharedAddress?.emit('acquired'),
    sharedAddressStranding: () => this.#announcer.announceNow(),
  }
  readonly jobs: Job[]
  readonly ports: InputPorts
  readonly spool: Spool
  readonly activity: Activity
  readonly inputs = new InputLog()
  readonly known: KnownFaults
  readonly reportOfExample = reportOfExample
  readonly submitter: Submitter
  readonly clients: ClientAlarms
  readonly faults: NodeFaults
  readonly #o: IntakeOptions
  /** By program ID. */
  #programs: Map<string, DeviceProgram> | null = null
  readonly #drops: Drops
  readonly #moved: MovedDevices
  readonly #alerts: InputAlerts
  readonly takeDelegated: TakeDelegated
  readonly #dispatcher: Dispatcher
  readonly #returns: AlarmPoster['returns']
  readonly #announcer: SpoolAnnouncer
  readonly #checkRestored: (ports: Record<string, number>) => void
  readonly #udpDrops = new UdpDrops()
  readonly #sharedAddress = existsSync(appliancePaths(readEnvironment().machineRoot).sharedAddress)
    ? new EventEmitter<{ acquired: [] }>()
    : undefined

  constructor(options: IntakeOptions) {
    this.#o = options
    this.#checkRestored = restoredInputsCheck(options)
    this.activity = new Activity(options.clock)
    const spool = new Spool(join(options.folder.path, 'spool'), options.clock)
    this.spool = spool
    const hasProgram = (address: string) => this.#entryAt(address) !== undefined
    this.#alerts = new InputAlerts({ ...options, spool, hasProgram })
    this.#drops = new Drops(options, this.activity, this.#alerts)
    this.jobs = [
      ...this.#drops.jobs,
      new Job({ name: 'input-spool', everyMs: 1000, run: () => this.checkSpool() }),
      new Job({ name: 'input-spool-compaction', everyMs: 30_000, run: () => spool.journal.compact() }),
      new Job({ name: 'input-udp-drops', everyMs: 10_000, run: () => this.#checkUdp() }),
    ]
    this.ports = new InputPorts(options, async (key, host, port) => {
      const listen = await protocols[key]()
      const intake = this.forProtocol(inputKinds[key].protocol)
      const trust = () => this.#trust()
      return await listen({
        port,
        host,
        intake,
        logger: options.logger,
        trust,
        sharedAddress: this.#sharedAddress,
      })
    })
    const shared = {
      sleep: (ms: number) => sleep(ms),
      isEdge: false,
      ...options,
      drops: this.#drops,
      listeningSince: options.clock.monotonic(),
    }
    const poster = new AlarmPoster({ ...shared, journal: spool.journal })
    const hasToken = (id: string) => this.#hasToken(this.#devicePrograms().get(id))
    this.#returns = poster.returns
    this.#dispatcher = new Dispatcher({ ...shared, spool, poster, hasToken })
    this.known = new KnownFaults({ ...options, reportOf: reportOfMessage })
    this.submitter = new Submitter({
      ...shared,
      spool,
      poster,
      dispatcher: this.#dispatcher,
      inputs: this.inputs,
      known: this.known,
    })
    this.clients = new ClientAlarms({
      ...shared,
      store: storeInOwnSpool({ ...shared, spool, dispatcher: this.#dispatcher }),
    })
    this.takeDelegated = takeDelegated(this.clients, shared)
    this.#moved = new MovedDevices({
      journal: spool.journal,
      clock: options.clock,
      rings: (id) =>
        options.directory.people.get(id)?.status === 'active' && this.submitter.traitsOf(id).rings,
      ring: (id, alarm, sender) => {
        const program = options.directory.people.get(id)
        if (program !== undefined)
          this.submitter
            .fromDevice(alarm, program, sender)
            .catch((err) =>
              options.logger.error({ err }, 'the new address of a device could not be reported'),
            )
      },
    })
    this.faults = new NodeFaults({ ...shared, spool, submitter: this.submitter })
    this.#announcer = new SpoolAnnouncer({ ...shared, spool, poster, hasToken })
    this.jobs.push(this.#announcer.job)
  }

  async start(): Promise<void> {
    const damaged = await this.spool.load((changes) => upgradeSpool(changes, this.#o))
    if (damaged > 0) this.#alerts.dropped(null, 'alert', msg`The spool file is damaged.`, damaged)
    if (this.#o.isEdge || this.#o.directory.people.size > 0) await this.ports.start()
    this.#dispatcher.start()
  }

  async stop(): Promise<void> {
    this.ports.stop()
    await this.#dispatcher.stop(sleep(drainMs, null, { ref: false }))
    this.#drops.flush()
    await this.spool.journal
      .flush()
      .catch((err) => this.#o.logger.error({ err }, 'the alarm spool could not be written'))
  }

  status(): Pick<Status, 'inputPorts'> {
    const portOf = (key: InputKey) => {
      const { state, port } = this.ports.stateOf(key)
      return state === 'listening' ? port : 0
    }
    return { inputPorts: Object.fromEntries(inputKeys.map((key) => [key, portOf(key)])) }
  }

  /** Confirms delayed alarms to their senders, and updates the alerts. @throws if the spool cannot be written */
  async checkSpool(): Promise<void> {
    // Syslog has no refusal, but its senders notice a closed port. An edge node may be accepted again.
    if (this.#o.standing.isRemoved() && !this.#o.isEdge) this.ports.stop()
    this.#dispatcher.confirmOverdue()
    for (const alarm of this.#returns.takeOvertaken()) void this.#dispatcher.add(alarm, null)
    this.#alerts.update()
    this.#checkRestored(this.status().inputPorts)
    await this.spool.journal.flush()
  }

  forProtocol(protocol: ProtocolName): ProtocolIntake {
    this.#drops.announce(protocol)
    const senderAt = (address: string) => ({ address: unmapped(address), protocol })
    const drop: ProtocolIntake['drop'] = (address, reason, detail) =>
      this.#drops.add(
        { ...senderAt(address), programId: this.#heardFrom(address)?.program.id },
        reason,
        detail,
      )
    const identify = (address: string, isWill = false) => {
      const entry = isWill ? this.#entryAt(address) : this.#heardFrom(address)
      if (entry?.program.status === 'active') return entry
      if (entry === undefined) this.#drops.add(senderAt(address), 'unknown-sender', '')
      else drop(address, 'not-stored', msg`The program is suspended.`)
      return undefined
    }
    const take: ProtocolIntake['take'] = async (alarm, address) => {
      const entry = identify(address, alarm.isWill)
      if (entry === undefined) return false
      const { program } = entry
      this.activity.received(senderAt(address), program.name)
      return await this.submitter.fromDevice(alarm, program, senderAt(address))
    }
    const snmpUserAt: ProtocolIntake['snmpUserAt'] = (address) => {
      const entry = this.#entryAt(address)
      return entry === undefined ? null : this.#o.snmpUsers.of(entry.program.id)
    }
    const programAt = (address: string) => this.#entryAt(address)?.program.id
    return {
      ...{ take, drop, snmpUserAt },
      knows: (address) => identify(address) !== undefined,
      traitsAt: (address) => {
        const id = programAt(address)
        return id === undefined ? { rings: false } : this.submitter.traitsOf(id)
      },
      heardName: (address, name) => {
        const id = programAt(address)
        if (id !== undefined && name !== '') this.#moved.heard(id, senderAt(address), name)
      },
      wantsName: (address) => this.#moved.knowsNames(protocol) && programAt(address) === undefined,
      refusedName: (address, name) => this.#moved.refused(senderAt(address), name),
    }
  }

  async #checkUdp(): Promise<void> {
    const inputs = [this.ports.stateOf('syslogPort'), this.ports.stateOf('snmpPort')]
    const lost = await this.#udpDrops.read(
      inputs.flatMap(({ state, port }) => (state === 'listening' ? port : [])),
    )
    if (lost > 0)
      this.#alerts.dropped(
        null,
        'alert',
        msg`The UDP receive buffer overflowed. Use TCP, or raise net.core.rmem_max.`,
        lost,
      )
  }

  /** Any input is a beat and a use of the token, even if it is not posted. Without a valid token, the device's alarms would not arrive either. */
  #heardFrom(address: string): DeviceProgram | undefined {
    const entry = this.#entryAt(address)
    if (entry?.token && this.#hasToken(entry)) {
      this.#o.heartbeats.heard(entry.program.id, address)
      this.#o.use.used(entry.token)
    }
    return entry
  }

  /** If several programs have the address, one that can post takes precedence. */
  #entryAt(address: string): DeviceProgram | undefined {
    let found: DeviceProgram | undefined
    for (const entry of this.#devicePrograms().values()) {
      if (!entry.networks.has(unmapped(address))) continue
      if (entry.program.status === 'active' && this.#hasToken(entry)) return entry
      if (found?.program.status !== 'active') found = entry
    }
    return found
  }

  #hasToken(entry: DeviceProgram | undefined): boolean {
    return (entry?.token?.expiresAt ?? 0) > this.#o.clock.now()
  }

  #devicePrograms(): Map<string, DeviceProgram> {
    const { directory, clock } = this.#o
    this.#programs ??= new Map(
      directory
        .programs()
        .filter(({ can, status }) => status !== 'erased' && can?.includes('device'))
        .map((program) => {
          const token = newestToken(directory.sessions, program.id, clock.now())
          return [program.id, { program, token, networks: new Networks(program.networks) }]
        }),
    )
    return this.#programs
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
