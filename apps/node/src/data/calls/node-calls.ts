import type { CarriedOut } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import { peerBounds } from '../../peer/bounds.ts'
import type { PeerAddress, PeerClient } from '../../peer/peer-client.ts'
import type { PeerCall, PeerCaller } from '../../peer/peer-server.ts'
import type { Directory, NodeRecord } from '../../state/directory.ts'
import type { DataFolder } from '../data-folder.ts'
import type { NodeCall } from './definition.ts'
import { leaderOperation } from './leader-operation.ts'

export interface NodeRef {
  id: string
  name: string
}

/** Carries a node call to another node, which passes it to its `NodeCalls.answer`. */
export type NodeTransport = (
  node: NodeRef,
  operation: string,
  input: unknown,
  reachesRelays: boolean,
) => Promise<unknown>

/** Runs a call on the named node; without a name, on this one. */
export type NodeOperation<Input, Result> = (node: string | undefined, input: Input) => Promise<Result>

interface Cluster {
  peers(): readonly PeerAddress[]
  leader(): NodeRecord | null
  clientOf(member: PeerAddress): PeerClient
  log: { reason: Text | null }
}

type AnyCall<I, R> = NodeCall<I, R, 'node' | 'member' | 'leader'>
type Answer<R> = NoInfer<R> | Promise<NoInfer<R>>
type Handler<I, R> = (input: I, from: PeerCaller) => Answer<R>

/** Sends and answers the calls of definition.ts. It validates every input and result that comes from another node. */
export class NodeCalls {
  /** Member and leader calls. Only the peer server may serve these, because it admits only cluster members. */
  readonly forMembers: Record<string, PeerCall> = {}
  readonly #folder: Pick<DataFolder, 'identity'>
  readonly #directory: Directory
  readonly #forNodes = new Map<string, (input: unknown) => Promise<unknown>>()
  readonly #local = new Map<string, (input: never, from: PeerCaller) => Promise<unknown>>()
  #cluster: Cluster | null = null
  #transport: NodeTransport | null = null
  #edgeId: string | null = null

  constructor({ folder, directory }: { folder: Pick<DataFolder, 'identity'>; directory: Directory }) {
    this.#folder = folder
    this.#directory = directory
  }

  /** Registers this node's handler. For a node call, it returns the function that runs it on any node. */
  handle<I, R>(call: NodeCall<I, R, 'node'>, handler: (input: I) => Answer<R>): NodeOperation<I, R>
  handle<I, R>(call: NodeCall<I, R, 'member' | 'leader'>, handler: Handler<I, R>): void
  handle<I, R>(call: AnyCall<I, R>, handler: Handler<I, R>): NodeOperation<I, R> {
    const run = async (input: I, from: PeerCaller) =>
      call.target === 'leader'
        ? await leaderOperation(this.#self().name, async () => await handler(input, from))
        : await handler(input, from)
    const answer = async (payload: unknown, from = this.#asCaller()) => {
      const input = call.input.safeParse(payload)
      if (!input.success) throw new HoldfastError('bad-request', z.prettifyError(input.error))
      return (await run(input.data, from)) ?? null
    }
    this.#local.set(call.name, run)
    if (call.target === 'node') this.#forNodes.set(call.name, answer)
    else this.forMembers[call.name] = answer
    return async (node, input) => await this.#send(call, this.find(node), input)
  }

  /**
   * @param to a node's id or name, or the address of a member, which the local state need not know yet
   * @throws HoldfastError, or PeerError if a member call gets no answer
   */
  async call<I, R>(call: NodeCall<I, R>, to: string | PeerAddress, input: NoInfer<I>): Promise<R> {
    if (typeof to === 'string') return await this.#send(call, this.find(to), input)
    return await this.#send(call, { id: to.nodeId, name: to.nodeId }, input, to)
  }

  /** @throws HoldfastError `no-quorum` if the leader is unknown or does not confirm the call */
  async callLeader<I, R>(
    call: NodeCall<I, R, 'leader'>,
    input: NoInfer<I>,
  ): Promise<{ result: R; by: CarriedOut }> {
    const noQuorum = (message: Text) => new HoldfastError('no-quorum', message, { retryAfterMs: 1000 })
    const leader = this.#cluster?.leader()
    if (!leader)
      throw noQuorum(this.#cluster?.log.reason ?? 'The cluster has no leader now; try again in a moment.')
    const { id: nodeId, name, address, peerPort, peerKey } = leader
    const by = { nodeId, nodeName: name, forwarded: nodeId !== this.#self().id }
    const peer = address === null || peerPort === null ? undefined : { nodeId, address, peerPort, peerKey }
    if (by.forwarded && !peer)
      throw noQuorum(`The address of ${name} is not known yet; try again in a moment.`)
    return { result: await leaderOperation(name, () => this.#send(call, leader, input, peer)), by }
  }

  async #send<I, R>(call: AnyCall<I, R>, node: NodeRef, input: I, peer?: PeerAddress): Promise<R> {
    if (node.id === this.#self().id) {
      // `handle` has checked the handler's types against this definition.
      const run = (this.#local.get(call.name) ?? this.#unsupported()) as Handler<I, R>
      return await run(input, this.#asCaller())
    }
    const { success, data, error } = call.result.safeParse(await this.#transmit(call, node, input, peer))
    if (success) return data
    throw new HoldfastError('internal', `The node ${node.name} sent an invalid reply to ${call.name}.`, {
      cause: error,
    })
  }

  async #transmit<I, R>(call: AnyCall<I, R>, node: NodeRef, input: I, peer?: PeerAddress): Promise<unknown> {
    if (call.target === 'node' && this.#transport !== null)
      return await this.#transport(node, call.name, input, call.reachesRelays === true)
    const member = peer ?? this.#cluster?.peers().find(({ nodeId }) => nodeId === node.id)
    if (call.target === 'node' || this.#cluster === null || member === undefined)
      throw new HoldfastError('busy', `The node ${node.name} cannot be reached from this node.`)
    using client = this.#cluster.clientOf(member)
    return await client.call(call.name, input, { timeoutMs: call.timeoutMs ?? peerBounds.callMs })
  }

  /** @throws HoldfastError `not-found`, or `conflict` for a name that a member and an edge node share */
  find(nameOrId: string | undefined): NodeRef {
    const self = this.#self()
    if (nameOrId === undefined) return self
    const nodes = [self, ...this.#directory.nodes.values(), ...this.#directory.edges.values()]
    const [node, ...others] = nodes.filter(({ id, name }) => id === nameOrId || name === nameOrId)
    const namesake = others.find(({ id }) => id !== node?.id)
    if (namesake !== undefined)
      throw new HoldfastError(
        'conflict',
        `2 nodes are named ${nameOrId}. Use the command line with --node ${node?.id} or --node ${namesake.id}.`,
      )
    if (node !== undefined) return { id: node.id, name: node.name }
    const { nodeId, nodeName } = this.#folder.identity
    if (nameOrId === nodeId || nameOrId === nodeName) return self
    throw new HoldfastError('not-found', `There is no node named ${nameOrId}.`)
  }

  /** The facility knows an edge node by its directory entry, not by the id and name in its data folder. */
  identifyAsEdge(edgeId: string): void {
    this.#edgeId = edgeId
  }

  #self(): NodeRef {
    const { nodeId, nodeName } = this.#folder.identity
    if (this.#edgeId === null) return { id: nodeId, name: nodeName }
    return { id: this.#edgeId, name: this.#directory.edges.get(this.#edgeId)?.name ?? nodeName }
  }

  use(transport: NodeTransport): void {
    this.#transport = transport
  }

  useCluster(cluster: Cluster): void {
    this.#cluster = cluster
  }

  /** Answers a node call that a transport has received. */
  async answer(name: string, input: unknown): Promise<unknown> {
    return await (this.#forNodes.get(name) ?? this.#unsupported())(input)
  }

  #asCaller(): PeerCaller {
    const { id, name } = this.#self()
    return { nodeId: id, name }
  }

  #unsupported(): never {
    throw new HoldfastError('not-found', `The node ${this.#folder.identity.nodeName} does not support this.`)
  }
}
