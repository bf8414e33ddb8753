import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { ClusterNode } from '../../../cluster/cluster-node.ts'
import { memberCall } from '../../../data/calls/definition.ts'
import type { NodeCalls, NodeRef } from '../../../data/calls/node-calls.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Part } from '../../../data/part.ts'
import { PeerError } from '../../../peer/errors.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Directory } from '../../../state/directory.ts'
import {
  type Call,
  callKind,
  callLimits,
  callSchema,
  demandSize,
  notRunning,
  replyTo,
  unanswered,
  unreachable,
  valueIn,
} from './call-protocol.ts'
import type { EdgeCalls } from './edge-calls.ts'

interface Options {
  nodeCalls: NodeCalls
  edgeCalls: EdgeCalls
  folder: Pick<DataFolder, 'identity'>
  directory: Directory
  logger: Logger
}

type Cluster = Pick<ClusterNode, 'peers'>

/** `valueIn` validates the reply. */
const envelopeCall = memberCall(callKind, callSchema.extend({ node: z.string().max(40) }), z.unknown())

/** Carries node calls from a core node to members and edge nodes. List it after the parts that handle node calls. */
export class CoreTransport implements Part {
  readonly name = 'node-calls'
  readonly #o: Options
  readonly #cluster: Cluster | null
  #isRunning = false

  /** @param cluster null on a single node */
  constructor(options: Options, cluster: Cluster | null) {
    this.#o = options
    this.#cluster = cluster
    options.nodeCalls.use((node, operation, input, reachesRelays) =>
      this.#send(node, { operation, input }, reachesRelays),
    )
    options.nodeCalls.handle(envelopeCall, (call) => replyTo(() => this.#answer(call), options.logger))
  }

  start(): void {
    this.#isRunning = true
  }

  stop(): void {
    this.#isRunning = false
  }

  async #send(node: NodeRef, call: Call, reachesRelays: boolean): Promise<unknown> {
    const { directory, edgeCalls, folder } = this.#o
    demandSize(call.input, 'request')
    const edge = directory.edges.get(node.id)
    if (edge === undefined) return await this.#callMember(node.id, node, call)
    if (edge.isRelay && !reachesRelays)
      throw new HoldfastError(
        'conflict',
        `The node ${node.name} is a relay, which cannot be managed from another node. Configure it on its own machine.`,
      )
    if (edge.key === null) throw unreachable(node, 'it has not joined yet')
    if (edgeCalls.has(edge.id) || edge.node === null || edge.node === folder.identity.nodeId)
      return await edgeCalls.call(node, call)
    return await this.#callMember(edge.node, node, call)
  }

  /** @param target the member itself, or an edge node that follows it */
  async #callMember(memberId: string, target: NodeRef, call: Call): Promise<unknown> {
    const member = this.#o.directory.nodes.get(memberId)
    const isForwarded = memberId !== target.id
    const peer = this.#cluster?.peers().find(({ nodeId }) => nodeId === memberId)
    if (member === undefined || peer === undefined)
      throw unreachable(target, isForwarded ? 'its link is down' : 'its address is not known')
    const timeoutMs = callLimits.timeoutMs + (isForwarded ? callLimits.forwardMs : 0)
    try {
      const envelope = { node: target.id, ...call }
      return valueIn(await this.#o.nodeCalls.call({ ...envelopeCall, timeoutMs }, peer, envelope), target)
    } catch (error) {
      if (!(error instanceof PeerError)) throw error
      const subject = isForwarded ? `it follows ${member.name}, which` : 'it'
      if (error.fault === 'timeout') throw unanswered(target, `${subject} timed out`)
      if ((error.cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNRESET')
        throw unanswered(target, `${subject} closed the connection`)
      throw unreachable(
        target,
        error.fault === 'unreachable'
          ? `${subject} is offline`
          : `${subject} failed the peer connection check (${error.fault})`,
      )
    }
  }

  /** Another member's call. It is never forwarded to a third member, so it cannot loop. */
  async #answer({ node, ...call }: Call & { node: string }): Promise<unknown> {
    const { nodeCalls, edgeCalls, folder } = this.#o
    if (!this.#isRunning) throw notRunning()
    if (node === folder.identity.nodeId) return await nodeCalls.answer(call.operation, call.input)
    return await edgeCalls.call(nodeCalls.find(node), call)
  }
}
