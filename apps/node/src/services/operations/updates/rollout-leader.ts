/**
 * What the leader does for an update of the whole cluster, once a second:
 *
 *   1 every node that waits gets the bundle · 2 when all have it, and the cluster can spare one, the next one is asked; a
 *   leader whose turn it is hands over first · 3 the one that was asked is looked at until it is updated or has failed
 *
 * Each step is in the log before it is taken, and asking twice does nothing twice: another leader goes on from there.
 */

import { rolloutPatienceMinutes } from '@holdfast/api/contract/updates'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { isUnderWay, type Rollout, type RolloutEvent, type RolloutNode } from '../../../state/rollout.ts'
import { askCall, fetchCall, type MemberState, stateCall } from './rollout-member.ts'

const tickMs = 1_000
/** Time for one node to install, try and, if it must, roll back on a slow machine. A new leader starts counting again. */
const nodePatienceMs = 45 * 60_000
/** Until every node answers and the cluster can spare one, counted from the end of the bundle transfers. A new leader starts counting again. */
const waitPatienceMs = rolloutPatienceMinutes * 60_000
/** Limits a wait that bundle transfers prolong. A member fails a stalled transfer itself. */
const maxWaitMs = 120 * 60_000
/** A shorter wait needs no attention, and no entry in the log. */
const tellAfterMs = 5_000
const noMember = 'it is not a member of the cluster any more'

export interface RolloutLeaderOptions {
  nodeId: string
  directory: Pick<Directory, 'settings' | 'nodes'>
  proposer: Pick<Proposer, 'propose'>
  leads: () => boolean
  /** Makes another node the leader. */
  handOver: () => Promise<void>
  nodeCalls: Pick<NodeCalls, 'call'>
  /** Why the cluster cannot spare a node now; null: it can. */
  whyNotSpare: (nodeId: string, allowPause: boolean) => string | null
  monotonic: () => number
  logger: Pick<Logger, 'debug' | 'info' | 'warn'>
  waitPatienceMs?: number
}

export class RolloutLeader {
  readonly #o: RolloutLeaderOptions
  readonly jobs = [
    new Job({
      name: 'cluster-update',
      everyMs: tickMs,
      stalledAfterMs: nodePatienceMs,
      run: () => this.tick(),
    }),
  ]
  /** Since when this node, as the leader, has waited for what it waits for now. */
  #waiting: { what: string; since: number } | null = null
  /** When a member last reported that it was fetching or verifying the bundle. */
  #transferSeenAt = Number.NEGATIVE_INFINITY

  constructor(options: RolloutLeaderOptions) {
    this.#o = options
  }

  /** A failed step is repeated by the next tick, or by another leader. */
  async tick(): Promise<void> {
    const rollout = this.#o.directory.settings.get('rollout')
    if (!this.#o.leads() || !isUnderWay(rollout)) {
      this.#waiting = null
      return
    }
    const asked = rollout.nodes.find(({ state }) => state === 'asked')
    if (asked !== undefined) await this.#look(rollout, asked)
    else await this.#next(rollout)
  }

  /** 3 */
  async #look(rollout: Rollout, asked: RolloutNode): Promise<void> {
    if (!this.#isMember(asked)) return await this.#step(rollout, asked, 'fail', noMember)
    const state = await this.#stateOf(rollout, asked)
    if (state?.run.state === 'updated') return await this.#step(rollout, asked, 'confirm')
    if (state?.run.state === 'failed') return await this.#step(rollout, asked, 'fail', state.run.reason)
    if (this.#waitedMs(`${rollout.id} ${asked.id}`) > nodePatienceMs)
      return await this.#step(
        rollout,
        asked,
        'fail',
        `it did not come to an end in ${nodePatienceMs / 60_000} minutes`,
      )
    if (state?.run.state !== 'none') return
    // The former leader recorded the request but never sent it, or the answer was lost.
    if (state.bundle.state === 'ready') await this.#ask(rollout, asked)
    else await this.#give(rollout, asked, state)
  }

  /** 1 and 2 */
  async #next(rollout: Rollout): Promise<void> {
    const waiting = rollout.nodes.filter(({ state }) => state === 'waiting')
    const next = waiting[0]
    if (next === undefined) return
    let whyNot: string | null = null
    for (const node of waiting) {
      if (!this.#isMember(node)) return await this.#step(rollout, node, 'fail', noMember)
      const state = await this.#stateOf(rollout, node)
      if (state?.bundle.state === 'fetching') this.#transferSeenAt = this.#o.monotonic()
      if (state === null) whyNot ??= `${node.name} does not answer`
      else if (state.version === rollout.version) return await this.#step(rollout, node, 'confirm')
      else if (!state.installs)
        return await this.#step(
          rollout,
          node,
          'fail',
          'it cannot install a bundle by itself: update it as it was installed',
        )
      else if (state.bundle.state === 'failed')
        return await this.#step(rollout, node, 'fail', `it did not get the bundle: ${state.bundle.reason}`)
      else if (state.bundle.state !== 'ready') {
        await this.#give(rollout, node, state)
        whyNot ??= `${node.name} does not have the whole bundle`
      }
    }
    whyNot ??= this.#o.whyNotSpare(next.id, rollout.allowPause)
    if (whyNot !== null) return await this.#wait(rollout, whyNot)
    if (next.id === this.#o.nodeId) return await this.#handOver(rollout, next)
    await this.#step(rollout, next, 'ask')
    await this.#ask(rollout, next)
  }

  #isMember({ id }: RolloutNode): boolean {
    return this.#o.directory.nodes.has(id)
  }

  async #wait(rollout: Rollout, what: string): Promise<void> {
    const { proposer } = this.#o
    const { id } = rollout
    // The time is not reset when the reason changes, so that it cannot wait forever.
    const waitedMs = this.#waitedMs(id)
    const idleMs = Math.min(waitedMs, this.#o.monotonic() - this.#transferSeenAt)
    if (idleMs >= (this.#o.waitPatienceMs ?? waitPatienceMs) || waitedMs >= maxWaitMs) {
      await proposer.propose('rollout.stop', systemActor, { id, reason: what })
    } else if (waitedMs >= tellAfterMs && rollout.waits !== what)
      await proposer.propose('rollout.wait', systemActor, { id, waits: what })
  }

  #waitedMs(what: string): number {
    const now = this.#o.monotonic()
    if (this.#waiting?.what !== what) this.#waiting = { what, since: now }
    return now - this.#waiting.since
  }

  async #handOver(rollout: Rollout, { name }: RolloutNode): Promise<void> {
    try {
      this.#o.logger.info('this node is the leader and is next to be updated; transferring leadership')
      await this.#o.handOver()
    } catch (error) {
      this.#o.logger.warn({ err: error }, 'leadership transfer failed; retrying')
      await this.#wait(rollout, `${name} leads, and nobody takes over from it`)
    }
  }

  async #step(
    rollout: Rollout,
    node: RolloutNode,
    event: RolloutEvent,
    reason: string | null = null,
  ): Promise<void> {
    const payload = { id: rollout.id, node: node.id, event, reason }
    await this.#o.proposer.propose('rollout.step', systemActor, payload)
    this.#o.logger.info({ node: node.name, event, reason }, 'cluster update step')
  }

  async #ask(rollout: Rollout, { id: nodeId }: RolloutNode): Promise<void> {
    const { id, bundle, by, again, allowPause } = rollout
    await this.#o.nodeCalls.call(askCall, nodeId, { id, bundle, by, again, allowPause })
  }

  async #give(rollout: Rollout, node: RolloutNode, state: MemberState): Promise<void> {
    if (state.bundle.state === 'fetching') return
    const { id, bundle, bytes } = rollout
    const from = await this.#holder(rollout, node)
    await this.#o.nodeCalls.call(fetchCall, node.id, { id, bundle, bytes, from })
  }

  /** A node that has the bundle. The one it was uploaded to may only have to look at its disk, after a start. */
  async #holder(rollout: Rollout, but: RolloutNode): Promise<string> {
    for (const node of rollout.nodes) {
      if (node.id === but.id) continue
      const state = await this.#stateOf(rollout, node)
      if (state?.bundle.state === 'ready') return node.id
    }
    return rollout.source
  }

  async #stateOf({ id, bundle }: Rollout, node: RolloutNode): Promise<MemberState | null> {
    try {
      return await this.#o.nodeCalls.call(stateCall, node.id, { id, bundle })
    } catch (error) {
      this.#o.logger.debug({ err: error, node: node.name }, 'a node did not report its update status')
      return null
    }
  }
}
