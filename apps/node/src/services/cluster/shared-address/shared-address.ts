import { randomUUID } from 'node:crypto'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import { quorumOf } from '@holdfast/api/contract/quorum'
import {
  formatSharedAddress,
  type HandoverTest,
  isHostAddress,
  parseSharedAddress,
  type SharedAddress,
  type SharedAddressApi,
  type SharedAddressInput,
  type SharedAddressView,
  sharedAddressSchema,
} from '@holdfast/api/contract/shared-address'
import { withTexts } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import { readEnvironment } from '../../../config/env.ts'
import { memberCall, noResult } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { PeerError } from '../../../peer/errors.ts'
import type { PeerLinks } from '../../../peer/peer-links.ts'
import { httpsUrl } from '../../../platform/addresses.ts'
import { AlertSet, type Alerts } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { callerActor } from '../../../state/commands.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { candidatesFor, sharedAddressOf } from '../../../state/shared-address.ts'
import { permits, permittedNames } from '../../../trust/name-constraints.ts'
import { Keepalived } from './keepalived.ts'
import { Participant, type ParticipantOptions } from './participant.ts'
import { isInUse } from './probe.ts'
import { findingsOf, holdersOf, type Member, nodeView, type Report, reportSchema } from './reports.ts'

const reportKind = 'shared-address'
const tickMs = 200
/** Members report at every tick, but read keepalived's state less often. */
const refreshMs = 1000
/** Short enough for an isolated standby to withdraw before keepalived misses the holder. */
const isolatedMs = 500
/** A member without a report for this many election timeouts counts as unreachable. */
const silentElections = 4
/** A handover or the start of keepalived is over sooner, and raises no alert. */
const alertAfterMs = 15_000

const checkCall = memberCall(
  'shared-address.check',
  z.object({ shared: sharedAddressSchema, shouldProbe: z.boolean() }),
  z.object({
    obstacle: z.string().max(500).nullable(),
    obstacleText: optionalNodeText,
    isInUse: z.boolean(),
  }),
  { timeoutMs: 15_000 },
)
const testCall = memberCall('shared-address.test', z.object({ id: z.uuid() }), noResult)

interface Options
  extends Omit<ParticipantOptions, 'nodeId' | 'keepalived' | 'isOtherWritable' | 'isIsolated'> {
  folder: Pick<DataFolder, 'identity' | 'trust'>
  nodeCalls: NodeCalls
  proposer: Pick<Proposer, 'propose'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  leads: () => boolean
  peers: Pick<PeerLinks, 'send' | 'on'>
}

/** Must be a role's last part, so that it hands the address over before anything else stops. */
export class SharedAddressService implements Part, SharedAddressApi {
  readonly name = 'shared-address'
  readonly api = { sharedAddress: this }
  readonly jobs = [
    new Job({ name: 'shared-address', everyMs: tickMs, alertLevel: 'alert', run: () => this.#tick() }),
  ]
  readonly #o: Options
  readonly #keepalived = new Keepalived(appliancePaths(readEnvironment().machineRoot))
  readonly #participant: Participant
  readonly #alerts: AlertSet
  /** By node ID, including this node's. Times are monotonic. */
  readonly #reports = new Map<string, { report: Report; at: number }>()
  /** The start of each current finding, by alert code. */
  #foundAt = new Map<string, number>()
  #test: HandoverTest | null = null

  constructor(options: Options) {
    this.#o = options
    const { nodeCalls, peers, clock } = options
    const { nodeId } = options.folder.identity
    const isOtherWritable = () => {
      const heard = this.#members().filter((each) => each.id !== nodeId && each.isCandidate && each.report)
      return heard.length === 0 ? null : heard.some((each) => canTakeOver(each))
    }
    this.#participant = new Participant({
      ...options,
      nodeId,
      keepalived: this.#keepalived,
      isOtherWritable,
      isIsolated: () => this.#isIsolated(),
    })
    this.#alerts = new AlertSet(options.alerts)
    peers.on(reportKind, (payload, from) => {
      const report = reportSchema.safeParse(payload).data
      if (report !== undefined) this.#reports.set(from, { report, at: clock.monotonic() })
    })
    nodeCalls.handle(checkCall, async ({ shared, shouldProbe }) => {
      const obstacle = this.#participant.obstacle(shared)
      return {
        obstacle: obstacle && inEnglish(obstacle),
        obstacleText: obstacle ?? undefined,
        isInUse: obstacle === null && shouldProbe && (await isInUse(shared.address)),
      }
    })
    nodeCalls.handle(testCall, ({ id }) => void this.#runTest(id))
  }

  start(): void {
    this.#participant.start()
  }

  stop(): Promise<void> {
    return this.#participant.stop()
  }

  get(): SharedAddressView {
    const shared = sharedAddressOf(this.#o.directory)
    if (shared === null) return { address: null, url: null, holders: [], nodes: [], problems: [], tests: [] }
    const members = this.#members()
    return {
      address: formatSharedAddress(shared),
      url: new URL(httpsUrl(shared.address, this.#o.httpsPort())).origin,
      holders: holdersOf(members).map(({ name }) => name),
      nodes: members.map(nodeView),
      ...withTexts({ problems: findingsOf(shared.address, members).map(({ message }) => message) }),
      tests: members.flatMap(({ report }) => report?.test ?? []),
    }
  }

  async set(input: SharedAddressInput, caller: Caller): Promise<void> {
    const { directory, folder, proposer } = this.#o
    const shared = parseSharedAddress(input.address)
    const nodes = [...directory.nodes.values()]
    if (shared === null || !isHostAddress(shared))
      return refuse(`${input.address} is the subnet's own or broadcast address. Choose a host address.`)
    if (isRestoreDrill(directory)) refuse(msg`A restore drill cannot have a shared address.`)
    const owner = nodes.find(({ address }) => address === shared.address)
    if (owner) refuse(`${shared.address} is the address of ${owner.name}. Choose an unused address.`)
    if (candidatesFor(directory, shared).length < Math.min(2, nodes.length))
      refuse(
        `${formatSharedAddress(shared)} is outside the nodes' subnet. At least 2 nodes need a cluster address in it: ${nodes.map(({ name, address }) => `${name} has ${address}`).join(', ')}.`,
      )
    if (!permits(permittedNames(folder.trust.authority.certificate), shared.address))
      refuse(msg`The facility's CA does not permit ${shared.address}. Replace the CA with one that does.`)
    await this.#checkMembers(shared)
    await proposer.propose('sharedAddress.set', callerActor(caller), { shared })
  }

  async clear(caller: Caller): Promise<void> {
    if (this.#o.directory.settings.get('cluster.shared-address') !== null)
      await this.#o.proposer.propose('sharedAddress.set', callerActor(caller), { shared: null })
  }

  async test(caller: Caller): Promise<{ id: string; from: string }> {
    const { directory, proposer, nodeCalls } = this.#o
    if (sharedAddressOf(directory) === null) conflict(msg`The cluster has no shared address.`)
    const members = this.#members()
    const [holder, ...others] = holdersOf(members)
    if (holder === undefined || others.length > 0)
      return conflict(msg`A handover needs exactly 1 node that holds the shared address.`)
    if (!members.some((each) => each !== holder && canTakeOver(each)))
      conflict(msg`No other node can take over the shared address now.`)
    const id = randomUUID()
    await proposer.propose('sharedAddress.test', callerActor(caller), { node: holder.name })
    await nodeCalls.call(testCall, holder.id, { id }).catch((error) => {
      if (!(error instanceof PeerError)) throw error
      conflict(
        `${holder.name} did not confirm the handover. Check which node holds the address, and try again.`,
      )
    })
    return { id, from: holder.name }
  }

  /** A member that does not answer is skipped, and raises an alert later if it cannot take part. */
  async #checkMembers(shared: SharedAddress): Promise<void> {
    const { directory, nodeCalls } = this.#o
    const shouldProbe = sharedAddressOf(directory)?.address !== shared.address
    const answers = await Promise.all(
      candidatesFor(directory, shared).map(async ({ id }) => {
        const answer = await nodeCalls.call(checkCall, id, { shared, shouldProbe }).catch((error) => {
          if (error instanceof HoldfastError && error.code === 'conflict') throw error
        })
        return answer ? [{ ...answer, name: directory.nodes.get(id)?.name ?? id }] : []
      }),
    ).then((lists) => lists.flat())
    if (answers.length === 0) conflict(msg`No node in that subnet responded.`)
    for (const { name, obstacle, obstacleText } of answers)
      if (obstacle !== null) refuse(msg`${name} cannot hold this address. ${obstacleText ?? obstacle}`)
    if (answers.some((answer) => answer.isInUse))
      refuse(msg`Another device uses ${shared.address}. Choose an unused address outside the DHCP range.`)
  }

  async #runTest(id: string): Promise<void> {
    const pauseMs = await this.#participant.handOver().catch(() => null)
    this.#test = { id, from: this.#o.folder.identity.nodeName, pauseMs }
  }

  #tick(): void {
    const { directory, folder, clock, peers, httpsPort, parts } = this.#o
    const participant = this.#participant
    participant.tick()
    const shared = sharedAddressOf(directory)
    if (shared === null) {
      this.#reports.clear()
      this.#updateAlerts(null)
      return
    }
    const { isWritable } = participant
    const isHolder = participant.held === shared.address
    const at = clock.monotonic()
    const last = this.#reports.get(folder.identity.nodeId)
    const isSame = last?.report.isHolder === isHolder && last.report.isWritable === isWritable
    if (
      isSame &&
      last.report.address === shared.address &&
      last.report.test === this.#test &&
      at - last.at < refreshMs
    )
      return void peers.send(reportKind, last.report)
    const problem = participant.obstacle(shared) ?? this.#keepalived.problem
    const report = {
      address: shared.address,
      isHolder,
      isWritable,
      problem: problem && inEnglish(problem),
      problemText: problem ?? undefined,
      httpsPort: httpsPort(),
      inputs: parts.status().inputPorts,
      test: this.#test,
    }
    this.#reports.set(folder.identity.nodeId, { report, at })
    peers.send(reportKind, report)
    this.#updateAlerts(shared)
  }

  #updateAlerts(shared: SharedAddress | null): void {
    const now = this.#o.clock.monotonic()
    const findings = shared === null ? [] : findingsOf(shared.address, this.#members())
    this.#foundAt = new Map(findings.map(({ code }) => [code, this.#foundAt.get(code) ?? now]))
    const lasting = findings.filter(({ code }) => now - (this.#foundAt.get(code) ?? now) >= alertAfterMs)
    this.#alerts.replace(this.#o.leads() ? lasting : [])
  }

  #isIsolated(): boolean {
    const { directory, folder, clock } = this.#o
    const silent = [...directory.nodes.keys()].filter(
      (id) =>
        id !== folder.identity.nodeId &&
        clock.monotonic() - (this.#reports.get(id)?.at ?? -Infinity) > isolatedMs,
    )
    return silent.length >= quorumOf(directory.nodes.size)
  }

  #members(): Member[] {
    const { directory, clock, config } = this.#o
    const silentMs = silentElections * config.raftElectionMs
    const shared = sharedAddressOf(directory)
    const candidates = shared === null ? [] : candidatesFor(directory, shared)
    return [...directory.nodes.values()]
      .map(({ id, name }) => {
        const last = this.#reports.get(id)
        const isCurrent =
          last?.report.address === shared?.address && clock.monotonic() - (last?.at ?? 0) < silentMs
        const report = (isCurrent && last?.report) || null
        return { id, name, isCandidate: candidates.some((each) => each.id === id), report }
      })
      .sort((a, b) => a.name.localeCompare(b.name))
  }
}

const canTakeOver = ({ report }: Member): boolean => report?.isWritable === true && report.problem === null

function refuse(message: string | NodeText): never {
  throw new HoldfastError('bad-request', message)
}

function conflict(message: string | NodeText): never {
  throw new HoldfastError('conflict', message)
}
