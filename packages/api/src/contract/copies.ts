/** A second running copy of the node, or one that was restored from its backup: what the two tell each other, and what a person decides. */
import * as z from 'zod'
import type { Caller, Origin } from './calls.ts'

export const copyFactsInput = z.object({
  /** Random text of the asker, by which a node knows that it asks itself. */
  ask: z.string().min(16).max(64),
  /** The asker's HTTPS port, so that it is asked back. */
  port: z.int().min(1).max(65_535),
  /** As in CopyFacts: a newer decision than the one that is known here is not to wait. */
  claim: z.int().min(0).default(0),
  /** The asker's id. */
  nodeId: z.string().max(64),
})
export type CopyFactsInput = z.infer<typeof copyFactsInput>

/** What decides which of two copies goes on. */
export interface CopyFacts {
  nodeId: string
  /** It was restored from a backup of the asker, and so has taken its place. */
  replaces: boolean
  /** The question came from this very process. */
  isAsker: boolean
  /** How often a person has decided for this copy or one that it knew of. */
  claim: number
  /** Whether it takes no changes because of the other one. */
  held: boolean
  /** How long it has been running, by a clock that nobody sets. */
  upMs: number
  /** Random, for when nothing else tells them apart. */
  lot: string
  /**
   * Made of all this and of the question with the key of the facility's CA, which edge nodes do not have, and with that of the CA before
   * while its time is not over. Empty: the answerer has none either.
   */
  proofs: string[]
}

export interface CopyView {
  /** Where the other copy was reached last. */
  address: string
  port: number
  seenAt: number
  /** Whether this one takes no changes until a person decides. */
  held: boolean
}

export interface CopiesApi {
  facts(value: CopyFactsInput, origin: Origin): CopyFacts
  /** Null: no other copy is known. */
  get(): CopyView | null
  /** This copy is the real one; the other one takes no changes. */
  keep(caller: Caller): Promise<void>
  /** This copy gets an id and keys of its own and restarts; a member of a cluster has to join again. */
  renew(caller: Caller): Promise<void>
}
