import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { Authority } from '../../../data/authority.ts'
import { actorSchema } from '../../../data/calls/definition.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Actor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'

/** Row of node_setting. */
const key = 'audit.deferred'
const againMs = 2000
/** The first ones are kept, so that repeated requests cannot displace the one that matters. */
const maxRequests = 1000

const requestSchema = z.object({
  node: z.string(),
  name: z.string(),
  action: z.enum(['restart', 'reboot', 'shutdown']),
  force: z.boolean(),
})
const queueSchema = z.array(requestSchema.extend({ actor: actorSchema, requestedAt: z.number() })).catch([])
export type PowerRequest = z.output<typeof requestSchema>

interface Options extends Pick<Authority, 'values' | 'directory' | 'logger'> {
  proposer: Pick<Authority['proposer'], 'propose'>
  clock: Pick<Authority['clock'], 'now'>
}

const hasCode = (error: unknown, code: string): boolean =>
  error instanceof HoldfastError && error.code === code

/**
 * Audits restarts, reboots and shutdowns. They may be the remedy for a lost quorum, or its last step, so they must not depend on one:
 * the event then waits in node.db until the log is writable.
 */
export class PowerAudit implements Part {
  readonly name = 'power-audit'
  readonly jobs = [new Job({ name: 'deferred-audit', everyMs: againMs, run: () => this.#store() })]
  readonly #o: Options

  constructor(options: Options) {
    this.#o = options
  }

  /** @throws HoldfastError any refusal of the log, except `no-quorum` for a forced request */
  async record(request: PowerRequest, actor: Actor): Promise<void> {
    const { values, clock, logger } = this.#o
    const requestedAt = clock.now()
    try {
      await this.#propose(request, actor)
    } catch (error) {
      if (!request.force || !hasCode(error, 'no-quorum')) throw error
      values.note(key, [...this.#queue(), { ...request, actor, requestedAt }].slice(0, maxRequests))
      logger.warn({ ...request, by: actor.id }, 'the audit event of this request waits for a quorum')
    }
  }

  #queue(): z.output<typeof queueSchema> {
    return queueSchema.parse(this.#o.values.read(key)?.value)
  }

  #propose(
    { node, name, action, force }: PowerRequest,
    actor: Actor,
    requestedAt?: number,
  ): Promise<unknown> {
    const { proposer, directory } = this.#o
    const late = requestedAt !== undefined && coreSupports(directory, 'lostChanges') && { requestedAt }
    return action === 'restart'
      ? proposer.propose('node.restart', actor, { node, name, force, ...late })
      : proposer.propose('node.power', actor, { node, name, action, ...late })
  }

  async #store(): Promise<void> {
    const { values, logger } = this.#o
    for (const { actor, requestedAt, ...request } of this.#queue()) {
      await this.#propose(request, actor, requestedAt).catch((error: unknown) => {
        // The cluster was recovered without this person's account.
        if (!hasCode(error, 'forbidden')) throw error
        logger.warn({ err: error, ...request, by: actor.id }, 'a deferred audit event was refused')
      })
      const rest = this.#queue().slice(1)
      if (rest.length > 0) values.note(key, rest)
      else values.forget(key)
    }
  }
}

/** An edge node answers a restart itself only during an outage. It cannot write audit events, then or later, so it logs the request. */
export const edgePowerAudit = ({ proposer, logger }: Options): Pick<PowerAudit, 'record'> => ({
  record: async ({ node, name, force }, actor) => {
    await proposer.propose('node.restart', actor, { node, name, force }).catch((error: unknown) => {
      if (!force || !hasCode(error, 'no-quorum')) throw error
      logger.warn({ by: actor.id }, 'restarting without an audit event, because the link to the core is down')
    })
  },
})
