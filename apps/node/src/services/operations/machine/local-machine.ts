import type { networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type CardSettings,
  confirmWithinMs,
  type MachinePlatform,
  type NetworkCard,
  type NetworkView,
  type TimeServersView,
} from '@holdfast/api/contract/machine'
import { timeServerState } from '../../../machine/machine-clock.ts'
import {
  hasMachineRequest,
  type MachineRequest,
  machineStatus,
  monotonicMs,
  requestMachine,
} from '../../../machine/machine-request.ts'
import { hostOf } from '../../../machine/network/addresses.ts'
import { networkCards } from '../../../machine/network/cards.ts'
import {
  dhcpSettings,
  lockOutFault,
  settingsFault,
  timeServersFault,
} from '../../../machine/network/check.ts'
import { defaultClientId } from '../../../machine/network/client-id.ts'
import { completeSettings } from '../../../machine/network/complete-settings.ts'
import {
  hasSharedAddress,
  networkVersion,
  savedSettings,
  savedTimeServers,
  versionOf,
} from '../../../machine/network/saved-network.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { readRelease, runningSlot } from '../../../machine/release.ts'
import type { RunTool } from '../../../machine/tools.ts'
import { isBeingInstalled } from '../../../machine/update/update-request.ts'
import { lanAddresses } from '../../../platform/addresses.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'

/** Below the 30 s of a node call. */
const defaultAnswerTimeoutMs = 20_000
/** Exceeds TimeoutStartSec of holdfast-request.service, after which no answer can come. */
const lastAnswerMs = 200_000
const toolTimeoutMs = 3000
const pollMs = 100
const addressPollMs = 500

export interface LocalMachineOptions {
  paths: AppliancePaths
  /** The addresses of the cards; by default the operating system's. */
  interfaces?: typeof networkInterfaces
  run: RunTool
  clock: Pick<Clock, 'now'>
  isKubernetes: boolean
  /** The address at which the other members reach this node; null: it is not in a cluster. */
  clusterAddress: () => string | null
  onNewAddresses: () => void
  /** For tests. */
  answerTimeoutMs?: number
}

/** The daemon's view of its own machine. It changes nothing itself, but sends requests to root. */
export class LocalMachine {
  readonly #o: LocalMachineOptions
  #isSubmitting = false
  #timeRequest: { id: string; deadlineMs: number } | null = null
  #watchUntilMs = 0
  #addresses = lanAddresses().join()
  readonly jobs = [new Job({ name: 'addresses', everyMs: addressPollMs, run: () => this.#watchAddresses() })]

  constructor(options: LocalMachineOptions) {
    this.#o = options
  }

  platform(): MachinePlatform {
    if (runningSlot(this.#o.paths) !== null) return 'appliance'
    const { kind } = readRelease(this.#o.paths)
    if (kind === 'container') return this.#o.isKubernetes ? 'kubernetes' : 'container'
    return kind === 'package' ? 'debian' : 'other'
  }

  network(): NetworkView {
    const { paths } = this.#o
    const platform = this.platform()
    if (platform !== 'appliance') {
      const cards = networkCards(paths, { withVirtual: true, interfaces: this.#o.interfaces?.() }).map(
        (card) => ({ ...card, settings: null }),
      )
      return { platform, cards, version: '', hasSharedAddress: false, change: null }
    }
    // Read first, so that a concurrent change makes the version outdated rather than the settings.
    const version = networkVersion(paths)
    const cards = networkCards(paths, { interfaces: this.#o.interfaces?.() })
    const change = machineStatus(paths).network
    const isPending = change?.state === 'pending'
    const settings = isPending ? change.cards : savedSettings(paths, cards)
    return {
      platform,
      cards: cards.map((card) => ({
        ...card,
        settings: settings.find(({ mac }) => mac === card.mac) ?? dhcpSettings(card.mac),
      })),
      version,
      hasSharedAddress: !isPending && hasSharedAddress(paths),
      defaultClientId: defaultClientId(paths),
      change: change
        ? {
            id: change.id,
            state: change.state,
            isApplied: change.isApplied === true,
            remainingMs: isPending ? Math.max(0, change.deadlineMs - monotonicMs()) : 0,
            problem: change.problem,
          }
        : null,
    }
  }

  async timeServers(): Promise<TimeServersView> {
    const { paths, run, clock } = this.#o
    const platform = this.platform()
    // Read first, so that a finished change is never shown with the previous servers.
    const change = this.#timeChange()
    const servers = platform === 'appliance' ? savedTimeServers(paths) : []
    const status = await timeServerState(run, clock.now())
    const query = ['show-timesync', '--property=ServerName', '--value']
    const current =
      status === 'none' ? '' : await run('timedatectl', query, { timeoutMs: toolTimeoutMs }).catch(() => '')
    return {
      platform,
      servers,
      version: versionOf(servers),
      current: current.trim() || null,
      status,
      clock: clock.now(),
      change,
    }
  }

  #timeChange(): TimeServersView['change'] {
    if (this.#timeRequest === null) return null
    const { answer } = machineStatus(this.#o.paths)
    if (answer?.id === this.#timeRequest.id) return { isPending: false, problem: answer.problem }
    return { isPending: monotonicMs() < this.#timeRequest.deadlineMs, problem: null }
  }

  /**
   * @param client the operator's IP address, if they are connected to this node
   * @throws HoldfastError with the reason why the request cannot be made
   */
  check(request: MachineRequest, client: string | null): void {
    const { paths } = this.#o
    const conflict = (message: string) => new HoldfastError('conflict', message)
    if (request.do === 'boot-loader' && this.platform() !== 'appliance')
      throw conflict('Only the appliance can update its boot loader. Use the host system.')
    if (this.platform() !== 'appliance')
      throw conflict(
        'Only the appliance can change its network, time servers and power state. Use the host system.',
      )
    if (this.#isSubmitting || hasMachineRequest(paths))
      throw new HoldfastError('busy', 'The machine is handling another request. Try again in a few seconds.')
    const change = machineStatus(paths).network
    const pendingId = change?.state === 'pending' ? change.id : null
    if ((request.do === 'confirm' || request.do === 'revert') && request.id !== pendingId)
      throw conflict('This network change is no longer pending. Check the current settings.')
    if (request.do === 'confirm' && change?.isApplied !== true)
      throw new HoldfastError('busy', 'The new settings are not in effect yet. Try again in a few seconds.')
    if ((request.do === 'power' || request.do === 'boot-loader') && isBeingInstalled(paths))
      throw conflict('An update is being installed. Wait until it has finished.')
    let fault: string | null = null
    if (request.do === 'time') {
      if (request.version !== versionOf(savedTimeServers(paths)))
        throw conflict('Another administrator has changed the time servers.')
      fault = timeServersFault(request.servers)
    }
    if (request.do === 'network') {
      if (pendingId !== null) throw conflict('Another network change is pending. Confirm or revert it first.')
      if (request.version !== networkVersion(paths))
        throw conflict('Another administrator has changed the network settings. Review them and try again.')
      const cards = networkCards(paths, { interfaces: this.#o.interfaces?.() })
      const settings = completeSettings(paths, request.cards)
      fault =
        settingsFault(settings, cards) ??
        lockOutFault(settings, cards, client) ??
        this.#clusterFault(settings, cards)
    }
    if (fault !== null) throw new HoldfastError('bad-request', fault)
  }

  /** Sends the request to root and waits for the result, unless the request may end the caller's connection. */
  async submit(request: MachineRequest, client: string | null): Promise<void> {
    this.check(request, client)
    this.#isSubmitting = true
    try {
      await requestMachine(this.#o.paths, request)
      if (request.do === 'time')
        this.#timeRequest = { id: request.id, deadlineMs: monotonicMs() + lastAnswerMs }
      if (request.do === 'network') this.#watchUntilMs = monotonicMs() + 2 * confirmWithinMs
      else if (request.do !== 'revert') await this.#result(request)
    } finally {
      this.#isSubmitting = false
    }
  }

  async #result({ id, do: kind }: MachineRequest): Promise<void> {
    const { answerTimeoutMs = defaultAnswerTimeoutMs } = this.#o
    for (
      const deadlineMs = monotonicMs() + answerTimeoutMs;
      monotonicMs() < deadlineMs;
      await sleep(pollMs)
    ) {
      const { network, answer } = machineStatus(this.#o.paths)
      if (kind === 'confirm' && network?.id === id && network.state !== 'pending') {
        if (network.state === 'confirmed') return
        const reason = network.problem ?? 'The confirmation came too late.'
        throw new HoldfastError('conflict', `The network change was reverted. ${reason}`)
      }
      if (answer?.id !== id) continue
      if (answer.problem === null) return
      throw new HoldfastError('conflict', answer.problem)
    }
    // Root still applies the change, and `timeServers` reports it as pending.
    if (kind === 'time') return
    throw new HoldfastError('busy', 'The machine has not answered yet. Check the result in 1 minute.')
  }

  /** A member that loses its cluster address loses quorum, and could not record the confirmation. */
  #clusterFault(settings: readonly CardSettings[], cards: readonly NetworkCard[]): string | null {
    const address = this.#o.clusterAddress()
    const holder = cards.find(({ addresses }) => addresses.some((each) => hostOf(each) === address))
    const next = settings.find(({ mac }) => mac === holder?.mac)
    const isKept = settings.some(({ addresses }) => addresses.some((each) => hostOf(each) === address))
    if (next === undefined || next.mode === 'dhcp' || isKept) return null
    return `The cluster reaches this node at ${address}. Add the new address beside it, change the node's cluster address, then remove the old one.`
  }

  /** The regular certificate check runs once a minute, which is too slow for a confirmation at the new address. */
  #watchAddresses(): void {
    if (monotonicMs() > this.#watchUntilMs) return
    const previous = this.#addresses
    this.#addresses = lanAddresses().join()
    if (this.#addresses !== previous) this.#o.onNewAddresses()
  }
}
