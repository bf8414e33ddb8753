import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ZodType } from 'zod'
import type { Directory } from '../../state/directory.ts'
import type { DataFolder } from '../data-folder.ts'

export interface NodeRef {
  id: string
  name: string
}

/** Carries an operation to another node, which passes it to its `NodeCalls.answer`. */
export type NodeTransport = (node: NodeRef, operation: string, input: unknown) => Promise<unknown>

/** Runs an operation on the named node; without a name, on this one. */
export type NodeOperation<Input, Result> = (node: string | undefined, input: Input) => Promise<Result>

/**
 * Operations that run on a chosen node of the facility, such as reading its log. The node that receives the API call checks the
 * policy and writes the audit event; the target only does the work. Inputs and results are JSON.
 */
export class NodeCalls {
  readonly #folder: Pick<DataFolder, 'identity'>
  readonly #directory: Directory
  readonly #handlers = new Map<string, (input: unknown) => unknown>()
  #transport: NodeTransport | null = null
  #edgeId: string | null = null

  constructor({ folder, directory }: { folder: Pick<DataFolder, 'identity'>; directory: Directory }) {
    this.#folder = folder
    this.#directory = directory
  }

  /** Registers this node's side of an operation, and returns the function that calls it on any node. */
  define<Input, Result>(
    operation: string,
    schema: ZodType<Input>,
    handler: (input: Input) => Result | Promise<Result>,
  ): NodeOperation<Input, Result> {
    this.#handlers.set(operation, (input) => handler(schema.parse(input)))
    return async (name, input) => {
      const node = this.find(name)
      if (node.id === this.#self().id) return await handler(input)
      return (await this.call(node.id, operation, input)) as Result
    }
  }

  /** Runs an operation on another node, whether or not this one defines it. */
  async call(name: string, operation: string, input: unknown): Promise<unknown> {
    const node = this.find(name)
    if (this.#transport === null)
      throw new HoldfastError('busy', `The node ${node.name} cannot be reached from this node.`)
    return await this.#transport(node, operation, input)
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

  /** Runs an operation that another node has sent. */
  async answer(operation: string, input: unknown): Promise<unknown> {
    const handler = this.#handlers.get(operation)
    if (handler === undefined)
      throw new HoldfastError(
        'not-found',
        `The node ${this.#folder.identity.nodeName} does not support this.`,
      )
    return await handler(input)
  }
}
