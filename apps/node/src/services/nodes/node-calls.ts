import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ZodType } from 'zod'
import type { DataFolder } from '../../data/data-folder.ts'
import type { Directory } from '../../state/directory.ts'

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
      if (node.id === this.#folder.identity.nodeId) return await handler(input)
      if (this.#transport === null)
        throw new HoldfastError('busy', `The node ${node.name} cannot be reached from this node.`)
      return (await this.#transport(node, operation, input)) as Result
    }
  }

  /** @throws HoldfastError `not-found` */
  find(nameOrId: string | undefined): NodeRef {
    const { nodeId, nodeName } = this.#folder.identity
    const self = { id: nodeId, name: nodeName }
    if (nameOrId === undefined) return self
    const nodes = [self, ...this.#directory.nodes.values(), ...this.#directory.edges.values()]
    const node = nodes.find(({ id, name }) => id === nameOrId || name === nameOrId)
    if (node === undefined) throw new HoldfastError('not-found', `There is no node named ${nameOrId}.`)
    return { id: node.id, name: node.name }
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
