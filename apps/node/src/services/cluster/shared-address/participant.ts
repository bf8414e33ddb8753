import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { formatSharedAddress, type SharedAddress } from '@holdfast/api/contract/shared-address'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { Parts } from '../../../data/part.ts'
import { heldSharedAddress, ownInterfaces } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import { candidatesFor, sharedAddressOf } from '../../../state/shared-address.ts'
import { SharedConnections } from './connections.ts'
import { type Keepalived, uptimeSeconds } from './keepalived.ts'
import { holderPriority, priorityOf, withdrawn } from './priority.ts'
import { tryConnection } from './probe.ts'
import { Vacancy } from './vacancy.ts'

/** In election timeouts, which a site with slow machines raises. */
const patience = { heartbeat: 1.8, readOnly: 0.75 } as const
const wildcards = ['::', '0.0.0.0']
const takeoverMs = 5000
const probeMs = 100

export interface ParticipantOptions {
  nodeId: string
  directory: Directory
  config: Pick<Config, 'host' | 'raftElectionMs'>
  keepalived: Keepalived
  parts: Pick<Parts, 'status' | 'tell'>
  closed: () => Text | null
  httpsPort: () => number
  /** Null: no other candidate is heard. */
  isOtherWritable: () => boolean | null
  /** The members that this one does not hear could form a quorum. */
  isIsolated: () => boolean
  clock: Pick<Clock, 'monotonic'>
  logger: Logger
}

/** This member's part in the election of the holder. keepalived runs the election; this class sets the priority. */
export class Participant {
  #isHolder = false
  readonly #o: ParticipantOptions
  readonly #connections = new SharedConnections(() => this.#active?.address ?? null)
  readonly #vacancy: Vacancy
  /** The address for which keepalived is configured. */
  #active: SharedAddress | null = null
  #priority = withdrawn
  #writableAt = 0
  /** A change of priority that waits for connections to close. */
  #change: Promise<unknown> | null = null
  #isStopped = false

  constructor(options: ParticipantOptions) {
    this.#o = options
    this.#vacancy = new Vacancy(options.keepalived, uptimeSeconds)
  }

  get held(): string | undefined {
    return this.#isHolder ? this.#active?.address : undefined
  }

  get isWritable(): boolean {
    const { unready, readOnly } = this.#o.parts.status()
    return unready === null && readOnly === null
  }

  /** The reason why this member cannot hold the address, apart from keepalived's state; null: it can. */
  obstacle(shared: SharedAddress): NodeText | null {
    const { directory, nodeId, config, keepalived } = this.#o
    const own = candidatesFor(directory, shared).find(({ id }) => id === nodeId)?.address
    if (own === undefined)
      return msg`Its cluster address ${directory.nodes.get(nodeId)?.address ?? '?'} is not in the subnet of ${formatSharedAddress(shared)}.`
    if (!wildcards.includes(config.host))
      return msg`It listens only on ${config.host}. Remove the setting host.`
    const card = Object.values(ownInterfaces())
      .flat()
      .find((each) => each?.address === own)
    if (card !== undefined && card.cidr !== `${own}/${shared.prefix}`)
      return msg`Its address is ${card.cidr ?? own}; the shared address needs the same prefix length.`
    return (
      keepalived.unsupported ??
      (card === undefined ? msg`No network interface has its address ${own}.` : null)
    )
  }

  start(): void {
    this.#connections.start()
  }

  /** Runs several times a second. It never waits, because it also renews the heartbeat. */
  tick(): void {
    const { directory, nodeId, config, keepalived, clock } = this.#o
    const setting = sharedAddressOf(directory)
    const candidates = setting === null ? [] : candidatesFor(directory, setting)
    const own = candidates.find(({ id }) => id === nodeId)
    const wanted = own !== undefined && keepalived.unsupported === null ? setting : null
    if (wanted === null && this.#active === null) return void keepalived.request(null)
    if (wanted?.address !== this.#active?.address) this.#vacancy.reset()
    keepalived.heartbeat(patience.heartbeat * config.raftElectionMs)
    if (this.#change !== null || this.#isStopped) return
    this.#observe()
    if (this.#active !== null && this.#active.address !== wanted?.address && this.#priority !== withdrawn)
      return void this.#setPriority(withdrawn)
    this.#active = wanted
    if (wanted === null || own === undefined) return void keepalived.request(null)
    const { isWritable } = this
    const isHolder = this.#isHolder
    if (isWritable) this.#writableAt = clock.monotonic()
    const isLastingReadOnly = clock.monotonic() - this.#writableAt > patience.readOnly * config.raftElectionMs
    const isIsolated = this.#o.isIsolated()
    if (!isIsolated) this.#vacancy.reset()
    const rank = candidates.indexOf(own)
    const isYielding =
      isIsolated && !this.#vacancy.check({ isHolder, rank }) && (!isHolder || isLastingReadOnly)
    this.#setPriority(
      priorityOf({
        isWithdrawn: isYielding || this.#o.closed() !== null || !wildcards.includes(config.host),
        isHolder,
        isWritable,
        isLastingReadOnly,
        isOtherWritable: this.#o.isOtherWritable(),
        rank,
      }),
    )
    const peers = candidates.filter((each) => each !== own).map(({ address }) => address)
    keepalived.request({ ...wanted, own: own.address, peers })
  }

  /** Gives the address to another member. @returns the time until it accepted connections there; null: no member took it */
  async handOver(): Promise<number | null> {
    while (this.#change !== null) await this.#change
    return await this.#exclusively(async () => {
      const { clock, httpsPort, isOtherWritable } = this.#o
      const address = this.#active?.address
      if (address === undefined) return null
      const isHeld = () => heldSharedAddress() === address
      const wasHolder = isHeld()
      if (wasHolder) await this.#release(withdrawn)
      else this.#write(withdrawn)
      if (!wasHolder || isOtherWritable() === null) return null
      const startedAt = clock.monotonic()
      while (clock.monotonic() - startedAt < takeoverMs) {
        if (!isHeld() && (await tryConnection(address, httpsPort(), probeMs)) === 'connected')
          return Math.round(clock.monotonic() - startedAt)
        await sleep(probeMs / 5)
      }
      return null
    })
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    try {
      await this.handOver()
      if (this.#active !== null) this.#vacancy.reset()
    } catch (error) {
      // keepalived gives up the address when the heartbeat expires.
      this.#o.logger.error({ err: error }, 'the shared address could not be handed over')
    }
    this.#connections.stop()
  }

  #observe(): void {
    const { parts, logger } = this.#o
    const address = this.#active?.address
    const isHolder = address !== undefined && heldSharedAddress() === address
    if (isHolder === this.#isHolder) return
    this.#isHolder = isHolder
    logger.info({ address }, `this node ${isHolder ? 'holds' : 'no longer holds'} the shared address`)
    if (isHolder) void parts.tell('sharedAddressAcquired')
  }

  /** A holder closes its connections before it lets another member take the address. */
  #setPriority(priority: number): void {
    const isReleasing =
      this.#isHolder &&
      priority < this.#priority &&
      (this.#priority >= holderPriority || priority === withdrawn)
    if (!isReleasing || priority >= holderPriority) return void this.#write(priority)
    this.#exclusively(() => this.#release(priority)).catch((err) =>
      this.#o.logger.error({ err }, 'the shared address could not be released'),
    )
  }

  /** The last 3 steps must not yield: clients return at once, and would connect to this node again. */
  async #release(priority: number): Promise<void> {
    await this.#connections.untilQuiet()
    if (!this.isWritable) {
      void this.#o.parts.tell('sharedAddressStranding')
      await nextTurn()
    }
    void this.#o.parts.tell('sharedAddressLeaving')
    this.#connections.close()
    this.#write(priority)
  }

  #write(priority: number): void {
    this.#o.keepalived.setPriority(priority)
    this.#priority = priority
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = work().finally(() => {
      this.#change = null
    })
    this.#change = result.catch(() => {})
    return result
  }
}
