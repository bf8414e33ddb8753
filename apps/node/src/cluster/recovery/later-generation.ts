/**
 * After a recovery from lost quorum, one survivor continues as the cluster's next generation, and the abandoned nodes may return. They
 * must not accept writes (split brain), but an unauthenticated claim must not be able to stop a node either:
 *
 * 1. A node believes only 2 sources: the response to its own request from a member with a pinned key, and a member's signature that a
 *    client presents (signed-generation.ts). It never acts on any other claim in an incoming request.
 * 2. The node then becomes read-only, and an operator decides which side is right.
 * 3. It becomes writable again when the reporting member is removed here, or when the node itself has reached that generation.
 */

import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { Holds } from '../../data/holds.ts'
import { generationCount } from '../../data/membership.ts'
import type { NodeValues } from '../../data/node-values.ts'
import type { Logger } from '../../platform/logger.ts'

const hold = 'generation'
/** Row of node_setting. */
const key = 'cluster.later-generation'
const claimSchema = z.object({ nodeId: z.string(), generation: z.string() })
type Claim = z.output<typeof claimSchema>

export interface LaterGenerationOptions {
  /** This node's generation. */
  generation: string
  /** The name of a current member, or null if the node is not one. */
  nameOf: (nodeId: string) => string | null
  holds: Holds
  values: NodeValues
  logger: Logger
}

export class LaterGeneration {
  readonly #o: LaterGenerationOptions
  #claim: Claim | null
  /** The member that is being removed. */
  #doubted: string | null = null

  constructor(options: LaterGenerationOptions) {
    this.#o = options
    this.#claim = claimSchema.safeParse(options.values.read(key)?.value).data ?? null
  }

  /**
   * Handles a member's claim of another generation, made in an authenticated response or proven by its signature. Returns whether this
   * node has newly learned of a later generation.
   */
  heard(generation: string, nodeId: string): boolean {
    const { holds, values, logger, nameOf } = this.#o
    const name = nameOf(nodeId)
    const isLater = generationCount(generation) > generationCount(this.#o.generation)
    if (!isLater || name === null || nodeId === this.#doubted || this.#claim !== null) return false
    this.#claim = { nodeId, generation }
    values.note(key, this.#claim)
    const reason = msg`${name} reports that the cluster was recovered without this node, so writes here would be lost. Stop this node and join it again (holdfast cluster join); messages that only it holds return to their senders as undelivered. If ${name} was recovered by mistake, run holdfast cluster remove ${name} here.`
    logger.error({ nodeId, generation }, inEnglish(reason))
    holds.set(hold, reason)
    return true
  }

  /** To be called when the members have changed, and at the start. */
  look(): void {
    const claim = this.#claim
    if (claim === null) return
    const isOver = generationCount(this.#o.generation) >= generationCount(claim.generation)
    if (isOver || this.#o.nameOf(claim.nodeId) === null) this.#release()
  }

  /**
   * Lifts the hold during the removal of the member that reported the later generation. The removal overrules it, and is itself a
   * write.
   */
  async whileRemoving<T>(nodeId: string, remove: () => Promise<T>): Promise<T> {
    this.#doubted = nodeId
    if (this.#claim?.nodeId === nodeId) this.#release()
    try {
      return await remove()
    } finally {
      // If the removal failed, the member's next response counts again.
      this.#doubted = null
    }
  }

  #release(): void {
    this.#claim = null
    this.#o.values.forget(key)
    this.#o.holds.release(hold)
  }
}
