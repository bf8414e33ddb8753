import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { MessagesApi } from '@holdfast/api/contract/messages'
import { findByName } from '@holdfast/api/contract/name-text'
import type { Priority } from '@holdfast/api/contract/names'
import type { SnmpUser } from '@holdfast/api/contract/snmp-users'
import type { Config } from '../../config/config.ts'
import type { Listeners } from '../../data/changes.ts'
import type { Part } from '../../data/part.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { Networks } from '../../platform/networks.ts'
import { bridgeFor, knownNames } from '../../state/ca-change.ts'
import type { Directory, PersonRecord, SessionRecord } from '../../state/directory.ts'
import type { Trust } from '../../trust/files.ts'
import type { SessionUse } from '../auth/session-use.ts'
import type { Budgets } from '../budgets/budgets.ts'
import { newestToken } from '../tokens/newest-token.ts'
import type { SnmpUsers } from '../tokens/snmp-users.ts'
import { toLine } from './line.ts'

const bounds = {
  /** Alarms that wait until the facility can store them, and for how long. */
  waiting: 1000,
  waitMs: 120_000,
  againMs: 1000,
  /** The same text of a device is posted once in this time. */
  repeatMs: 60_000,
  remembered: 2000,
  /** Addresses that no program has and that the log names, each once. */
  strangers: 100,
} as const

export interface Alarm {
  text: string
  priority: Priority
  /** What the device calls its addressees. Where its program is in a channel of such a name, the alarm goes there alone. */
  to?: readonly string[]
  /** The originator as the protocol names it, which keeps devices behind one relay apart. */
  device?: string
  /** The device waits for a confirmation. */
  awaitsConfirmation?: boolean
}

/** Why a protocol refused a device's input before it became an alarm. */
export type DropReason = 'malformed' | 'unauthenticated' | 'too-large' | 'severity'

export interface ProtocolOptions {
  port: number
  host: string
  intake: Pick<Intake, 'knows' | 'take' | 'drop' | 'snmpUserAt'>
  /** The node's certificate, as it is now. */
  trust: () => Pick<Trust, 'node'>
  logger: Logger
}

/** One way in which devices speak: listens, and returns what ends it. */
export type Protocol = (options: ProtocolOptions) => Promise<() => void>

/** By the setting that names its port. Each is loaded where it is used: together they would make every start slower. */
const protocols = {
  syslogPort: async () => (await import('./syslog.ts')).takeSyslog,
  snmpPort: async () => (await import('./snmp.ts')).takeSnmp,
  smtpPort: async () => (await import('./mail.ts')).takeMail,
  mqttPort: async () => (await import('./mqtt.ts')).takeMqtt,
} satisfies Record<string, () => Promise<Protocol>>
type PortName = keyof typeof protocols

export interface IntakeOptions {
  config: Pick<Config, 'host' | PortName>
  folder: { readonly trust: Trust }
  directory: Directory
  messages: Pick<MessagesApi, 'post'>
  budgets: Pick<Budgets, 'waitMs' | 'spend' | 'note'>
  /** Told that a program's token is in use. */
  use: Pick<SessionUse, 'used'>
  snmpUsers: Pick<SnmpUsers, 'of'>
  clock: Pick<Clock, 'monotonic' | 'now'>
  logger: Logger
}

/** Posts what devices say that know no tokens: 1. the address says which program it is · 2. repetitions are left out · 3. it is posted. */
export class Intake implements Part {
  readonly name = 'intake'
  readonly committed: Listeners = {
    person: () => this.#forget(),
    session: () => this.#forget(),
  }
  readonly #o: IntakeOptions
  readonly #ends: (() => void)[] = []
  #programs: { program: PersonRecord; networks: Networks; token: SessionRecord }[] | null = null
  /** When a text came and whether it was stored, by program and text, the oldest first. */
  readonly #taken = new Map<string, { at: number; stored: Promise<boolean> }>()
  /** Alarms over the budget since the last one that was posted, by program. */
  readonly #leftOut = new Map<string, number>()
  readonly #strangers = new Set<string>()
  #waiting = 0

  constructor(options: IntakeOptions) {
    this.#o = options
  }

  async start(): Promise<void> {
    const { config, logger } = this.#o
    for (const name of Object.keys(protocols) as PortName[]) {
      const port = config[name]
      if (port === 0) continue
      const protocol = await protocols[name]()
      const listen = (host: string) =>
        protocol({ port, host, logger, intake: this, trust: () => this.#trust() })
      // A machine whose kernel has no IPv6 has every IPv4 address.
      this.#ends.push(
        await listen(config.host).catch((error) =>
          config.host === '::' ? listen('0.0.0.0') : Promise.reject(error),
        ),
      )
    }
  }

  stop(): void {
    for (const end of this.#ends) end()
  }

  /** Whether a device with this address may send. */
  knows(address: string): boolean {
    const isKnown = this.#entryAt(address) !== undefined
    if (!isKnown && this.#strangers.size < bounds.strangers && !this.#strangers.has(address)) {
      this.#strangers.add(address)
      this.#o.logger.warn({ address: plain(address) }, 'alarms come from an address that no program has')
    }
    return isKnown
  }

  /** The SNMPv3 user of the program with this address. */
  snmpUserAt(address: string): SnmpUser | null {
    const entry = this.#entryAt(address)
    return entry === undefined ? null : this.#o.snmpUsers.of(entry.program.id)
  }

  /** Records input that is refused. `detail` is logged and must not contain a secret. */
  drop(address: string, reason: DropReason, detail: string): void {
    this.#o.logger.warn({ address: plain(address), reason, detail }, 'input from a device was dropped')
  }

  /** @returns whether the alarm is stored, now or since it came before; one that says nothing needs no storing */
  take({ text, priority, to = [] }: Alarm, address: string): Promise<boolean> {
    const known = this.#entryAt(address)
    const said = toLine(text)
    if (known === undefined || said === '') return Promise.resolve(known !== undefined)
    const { program, token } = known
    this.#o.use.used(token)
    const now = this.#o.clock.monotonic()
    const key = JSON.stringify([program.id, said, to])
    const before = this.#taken.get(key)
    if (before !== undefined && now - before.at < bounds.repeatMs) return before.stored
    if (this.#isOverBudget(program)) return Promise.resolve(false)
    const stored = this.#post({ text: said, priority, to }, program, plain(address))
    this.#taken.delete(key)
    this.#taken.set(key, { at: now, stored })
    const [oldest] = this.#taken.keys()
    if (this.#taken.size > bounds.remembered && oldest !== undefined) this.#taken.delete(oldest)
    // The device may send it again.
    void stored.then((isStored) => isStored || this.#taken.delete(key))
    return stored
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

  #trust(): Pick<Trust, 'node'> {
    const { folder, directory, clock } = this.#o
    const { key, certificate } = folder.trust.node
    const bridge = bridgeFor(certificate, knownNames(directory, clock.now()))
    return { node: { key, certificate: certificate + bridge } }
  }

  #forget(): void {
    this.#programs = null
  }

  /** People read what devices say: a flood is counted, and the next alarm that is posted tells of it. */
  #isOverBudget({ id }: PersonRecord): boolean {
    const { budgets } = this.#o
    if (budgets.waitMs('alarms', id) === 0) {
      budgets.spend('alarms', id)
      return false
    }
    budgets.note('alarms', id)
    this.#leftOut.set(id, (this.#leftOut.get(id) ?? 0) + 1)
    return true
  }

  /** Into the channels of the program that the device names, or else into each of them. */
  async #post(
    { text, priority, to }: Required<Pick<Alarm, 'text' | 'priority' | 'to'>>,
    program: PersonRecord,
    remote: string,
  ): Promise<boolean> {
    const { directory, logger, clock } = this.#o
    if (this.#waiting >= bounds.waiting) return false
    this.#waiting += 1
    const leftOut = this.#leftOut.get(program.id)
    this.#leftOut.delete(program.id)
    const said =
      leftOut === undefined ? text : `${text} (${leftOut} before it were too many and are left out)`
    const minute = Math.floor(clock.now() / bounds.repeatMs)
    const caller: Caller = {
      sessionId: '',
      personId: program.id,
      name: program.name,
      displayName: program.displayName,
      role: program.role,
      deviceId: null,
      remote,
    }
    try {
      const all = [...directory.channelsOf(program.no)]
      const named = [...new Set(to.flatMap((name) => findByName(all, name) ?? []))]
      const channels = named.length > 0 ? named : all
      await Promise.any(
        channels.map(({ id: channel }) =>
          this.#store({ channel, text: said, priority, id: idOf([channel, minute, text]) }, caller),
        ),
      )
      return true
    } catch (error) {
      logger.warn({ err: error, program: caller.name }, 'an alarm of a device could not be posted')
      if (leftOut !== undefined) this.#leftOut.set(program.id, leftOut + (this.#leftOut.get(program.id) ?? 0))
      return false
    } finally {
      this.#waiting -= 1
    }
  }

  /** Patient for the device, which may send only once. */
  async #store(message: Parameters<MessagesApi['post']>[0], caller: Caller): Promise<void> {
    const { messages, clock } = this.#o
    const until = clock.monotonic() + bounds.waitMs
    for (;;) {
      try {
        await messages.post(message, caller)
        return
      } catch (error) {
        const isWorthWaiting = error instanceof HoldfastError && isTransient(error.code)
        if (!isWorthWaiting || clock.monotonic() >= until) throw error
        await sleep(bounds.againMs)
      }
    }
  }
}

/** The same on each node and after a restart, so that what a device tells twice in a minute is stored once. */
const idOf = (parts: readonly (string | number)[]): string =>
  `in_${createHash('sha256').update(parts.join(' ')).digest('base64url')}`

/** IPv4 in its own notation. */
const plain = (address: string): string => address.replace(/^::ffff:/, '')
