import { createHmac } from 'node:crypto'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import type { CopiesApi, CopyFacts, CopyFactsInput, CopyView } from '@holdfast/api/contract/copies'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { Authority } from '../../../data/authority.ts'
import { copyHold as code } from '../../../data/holds.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { randomToken } from '../../../platform/random.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import { sealingKeyOf } from '../../../trust/sealed.ts'
import { askCopy } from './ask-copy.ts'
import { givesWay } from './order.ts'

const checkEveryMs = 10_000
/** Hints may be forged; so often they cost a connection. */
const hintEveryMs = 2000
/** A copy that has not answered for so long is gone. */
const goneMs = 10 * 60_000

const knownSchema = z.object({
  address: z.string(),
  port: z.number(),
  seenAt: z.number(),
  claim: z.number(),
})
type Known = z.output<typeof knownSchema>
type Facts = Omit<CopyFacts, 'proofs'>
type Rank = 'above' | 'equal' | 'below'

export interface CopiesOptions {
  core: Authority
  httpsPort: () => number
  /** Keys of the facility's CA, and of the one before while its time is not over; empty on a node that has not voted yet. */
  keys: () => readonly string[]
  /** Ids of the nodes from whose backups this one comes. */
  restoredFrom: ReadonlySet<string>
  /** Where the other members of a cluster reach this node: a copy on another machine finds the original there. */
  place?: () => { address: string; port: number } | null
  /** Whether this copy makes itself known to clients. */
  announce: (announced: boolean) => void
  /** Restarts a member of a cluster, which takes part in it only while it gives way to no copy; null: it is alone. */
  leave: ((reason: string) => void) | null
  /** Gives this node an identity of its own; it restarts. */
  renew: (by: string) => void
  ask?: typeof askCopy
}

/**
 * Finds out that a second copy of this node runs, as after a virtual machine was cloned, or a machine is switched on again whose
 * backup was restored on another one. 1. A beacon, or the other one's question, says where to look; it proves nothing · 2. who
 * answers there over TLS with a node's certificate of this facility, as this node or as one that was restored from it or it from,
 * and has not asked itself, is a copy · 3. both decide by the same facts
 * which one goes on (order.ts) · 4. the other one takes no changes and is not announced, until a person decides.
 */
export class Copies implements CopiesApi, Part {
  readonly name = 'copies'
  readonly api = { copies: this }
  readonly #o: CopiesOptions
  readonly #asked = new Set<string>()
  readonly #startedMs: number
  #lot = randomToken(12)
  #known: Known | null
  readonly #job = new Job({
    name: 'clone-detection',
    everyMs: checkEveryMs,
    runsAtStart: true,
    run: () => this.#look(),
  })
  readonly jobs = [this.#job]
  /** The address of the current or next check. */
  #suspected: { address: string; port: number } | null = null
  #hintMs = Number.NEGATIVE_INFINITY
  /** From the decision for a new identity to the restart: what it finds out under its old id would be held against the new one. */
  #isRenewed = false

  constructor(options: CopiesOptions) {
    this.#o = options
    this.#startedMs = options.core.clock.monotonic()
    const stored = knownSchema.safeParse(options.core.values.read(code)?.value)
    this.#known = stored.success ? stored.data : null
  }

  start(): void {
    if (this.#held) this.#o.announce(false)
    this.#suspected = this.#known ?? this.#o.place?.() ?? null
  }

  async stop(): Promise<void> {
    await this.#job.stop()
  }

  /** Somebody there may be a copy of this node. */
  suspect(address: string, port: number): void {
    const now = this.#o.core.clock.monotonic()
    if (this.#suspected !== null || now - this.#hintMs < hintEveryMs) return
    this.#hintMs = now
    this.#suspected = { address, port }
    void this.#job.runNow()
  }

  facts({ ask, port, claim, nodeId }: CopyFactsInput, { remote }: Origin): CopyFacts {
    const isAsker = this.#asked.has(ask)
    if (claim > this.#facts.claim) this.#hintMs = Number.NEGATIVE_INFINITY
    if (!isAsker) this.suspect(remote, port)
    const facts = { ...this.#facts, isAsker, replaces: this.#o.restoredFrom.has(nodeId) }
    return { ...facts, proofs: this.#proofsOf(ask, facts) }
  }

  get(): CopyView | null {
    if (this.#known === null) return null
    const { address, port, seenAt } = this.#known
    return { address, port, seenAt, held: this.#held }
  }

  async keep(caller: Caller): Promise<void> {
    const { core } = this.#o
    const known = this.#copy()
    if (this.#isLeftBehind)
      throw new HoldfastError(
        'conflict',
        msg`The cluster continued with the other copy, so this copy's data is out of date. Give it a new identity, then join it to the cluster again.`,
      )
    this.#remember({ ...known, claim: known.claim + 1 })
    this.#goOn(known)
    core.logger.warn(
      { by: caller.name, address: known.address },
      'this copy of the node was kept as the active node',
    )
    await core.proposer.propose('copy.noted', callerActor(caller), { action: 'kept', address: known.address })
    void this.#job.runNow()
  }

  /** Until it restarts it stays what it was, for clients and for the other copy: one that gave way still takes no changes. */
  async renew(caller: Caller): Promise<void> {
    const { core, renew } = this.#o
    const { address } = this.#copy()
    const otherReason = core.holds.reasonBesides(code)
    if (otherReason !== null) throw new HoldfastError('read-only', otherReason)
    core.logger.warn({ by: caller.name, address }, 'this copy of the node is getting a new identity')
    // Together, or a crash would leave a copy that has forgotten to give way.
    core.folder.nodeDb.transaction(() => {
      renew(caller.name)
      core.values.remove(code)
      core.holds.releaseAtRestart(code)
    })()
    this.#isRenewed = true
  }

  get #held(): boolean {
    return this.#o.core.holds.has(code)
  }

  /** A member that gave way must not vote again: its etcd lacks what it may have confirmed since, as the other copy. */
  get #isLeftBehind(): boolean {
    return this.#held && this.#o.leave !== null
  }

  get #facts(): Facts {
    return {
      nodeId: this.#o.core.folder.identity.nodeId,
      replaces: false,
      isAsker: false,
      claim: this.#known?.claim ?? 0,
      held: this.#held,
      upMs: this.#o.core.clock.monotonic() - this.#startedMs,
      lot: this.#lot,
    }
  }

  /**
   * Whether the other one can decide anything here. An edge node has a certificate of the CA too, and could say that it is this node; its
   * key is only with nodes that vote. A copy from the time before this one voted has no key, and gives way.
   */
  #rankOf(other: CopyFacts, question: string): Rank {
    const proofs = this.#proofsOf(question, other)
    if (proofs.length === 0) return other.proofs.length === 0 ? 'equal' : 'above'
    return proofs.some((proof) => other.proofs.includes(proof)) ? 'equal' : 'below'
  }

  #proofsOf(ask: string, { nodeId, replaces, isAsker, claim, held, upMs, lot }: Facts): string[] {
    const signedData = JSON.stringify([ask, nodeId, replaces, isAsker, claim, held, upMs, lot])
    return this.#o
      .keys()
      .map((key) => createHmac('sha256', sealingKeyOf(key, 'copies')).update(signedData).digest('base64url'))
  }

  #copy(): Known {
    if (this.#isRenewed)
      throw new HoldfastError('conflict', msg`This copy has a new identity and is restarting.`)
    if (this.#known === null)
      throw new HoldfastError('conflict', msg`No other copy of this node has been detected.`)
    return this.#known
  }

  #remember(known: Known): void {
    this.#known = known
    this.#o.core.values.note(code, known)
  }

  async #look(): Promise<void> {
    this.#suspected ??= this.#known
    try {
      if (this.#suspected !== null) await this.#ask(this.#suspected)
    } finally {
      this.#suspected = null
    }
  }

  async #ask({ address, port }: { address: string; port: number }): Promise<void> {
    const { core, httpsPort, restoredFrom, ask = askCopy } = this.#o
    const question = randomToken(18)
    this.#asked.add(question)
    const ca = core.folder.trust.authority.certificate
    const { nodeId } = core.folder.identity
    const input = { ask: question, port: httpsPort(), claim: this.#facts.claim, nodeId }
    const other = await ask({ address, port, ca }, input).finally(() => this.#asked.delete(question))
    if (this.#isRenewed) return
    const isCopy =
      other !== null &&
      !other.isAsker &&
      (other.nodeId === nodeId || other.replaces || restoredFrom.has(other.nodeId))
    if (isCopy) await this.#found(other, { address, port, rank: this.#rankOf(other, question) })
    else if (this.#known?.address === address && this.#known.port === port) this.#missed(other)
  }

  async #found(
    other: CopyFacts,
    { address, port, rank }: { address: string; port: number; rank: Rank },
  ): Promise<void> {
    const { core, announce } = this.#o
    if (rank === 'below' && this.#held) return
    // Copied with its memory: neither has a lot of its own.
    if (other.lot === this.#lot) this.#lot = randomToken(12)
    const own = this.#facts
    const isNews = this.#known === null
    const known = { address, port, seenAt: core.clock.now(), claim: own.claim }
    const isSecond = rank === 'equal' && (this.#isLeftBehind || givesWay(own, other))
    if (isSecond || rank === 'above') {
      this.#remember({ ...known, claim: Math.max(own.claim, other.claim) })
      if (own.held) return
      core.logger.error({ address, port }, 'another copy of this node is running; this node is read-only')
      core.alerts.clear(code)
      core.holds.set(
        code,
        this.#o.leave === null
          ? msg`Another copy of this node is active at ${address}. This copy is read-only until you choose which copy to keep, here or with "holdfast copy".`
          : msg`Another copy of this node is active at ${address}. This copy is read-only: shut it down, or give it a new identity, here or with "holdfast copy renew".`,
      )
      announce(false)
      this.#o.leave?.('another copy of this node is active')
      return
    }
    this.#remember(known)
    this.#goOn(known)
    if (!isNews && !own.held) return
    core.logger.error({ address, port }, 'another copy of this node is running; this node stays active')
    await core.proposer.propose('copy.noted', systemActor, { action: 'found', address })
  }

  /** This copy takes changes. */
  #goOn({ address }: Known): void {
    const { core, announce } = this.#o
    if (this.#held) {
      core.holds.release(code)
      announce(true)
    }
    core.alerts.raise(
      'alert',
      code,
      this.#o.leave === null
        ? msg`A copy of this node is running at ${address}. The copy is read-only, and this node stays active. Stop the copy, or give it a new identity there. To keep the copy instead, confirm that on the copy.`
        : msg`A copy of this node is running at ${address}. The copy is read-only, and this node stays active. Stop the copy, or give it a new identity there.`,
    )
  }

  /** Nobody answers there as this node: the copy is off, or has an identity of its own now. A hold stays for a person to end. */
  #missed(other: CopyFacts | null): void {
    const { core } = this.#o
    const known = this.#copy()
    const isGone = other !== null || core.clock.now() - known.seenAt > goneMs
    if (this.#held || !isGone) return
    this.#known = null
    core.values.forget(code)
    core.alerts.clear(code)
  }
}
