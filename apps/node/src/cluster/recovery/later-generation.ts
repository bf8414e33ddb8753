/**
 * After a recovery from lost quorum one survivor goes on as the next generation of the cluster, and the nodes that were given up
 * as lost may come back. They must not write beside it, and nobody may stop a node by telling it so:
 *
 * 1 Only an answer to this node's own question counts, of a member that has shown the key that its row pins, or the signature of
 *   a member, which clients carry (signed-generation.ts). What else comes in a request is never acted on.
 * 2 This node then takes no changes, and can still be read. A person decides which of the two is right.
 * 3 It takes changes again when the member that said so is removed here, or when this node itself is of that generation.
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
  /** This node's own. */
  generation: string
  /** The name of a member of today; null: it is none. */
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
   * A member that this node asked, and whose key it has checked, is of another generation; or its signature says so. Returns
   * whether that is news.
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

  /** Removing the member that said so decides against it, and is a change itself. */
  async whileRemoving<T>(nodeId: string, remove: () => Promise<T>): Promise<T> {
    this.#doubted = nodeId
    if (this.#claim?.nodeId === nodeId) this.#release()
    try {
      return await remove()
    } finally {
      // If it is still a member, its next answer counts again.
      this.#doubted = null
    }
  }

  #release(): void {
    this.#claim = null
    this.#o.values.forget(key)
    this.#o.holds.release(hold)
  }
}
