/** Alerts for the webhook posts of known programs that this node refuses. Most monitors do not retry a 4xx, so such a post is lost. */
import { type ErrorCode, errorStatus } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import { AlertSet, type Alerts, utc } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { hashToken, verifierOf } from '../../../trust/tokens.ts'

export const refusedPostLimits = {
  checkMs: 5000,
  /** An accepted post clears the alert only this long after the last refusal, so that rules have time to send it. */
  minOpenMs: 5 * 60_000,
  maxOpenMs: 24 * 3_600_000,
  expiredTokens: 1000,
} as const

export type RefusalCode = ErrorCode | 'bad-method'

/** Fixed texts, because an error message may quote the post, and all staff read alerts. */
const reasons: Partial<Record<RefusalCode, string>> = {
  'bad-method': 'the method is not POST',
  'bad-request': 'the body or an option is invalid',
  'channel-archived': 'the channel is archived',
  forbidden: 'the program may not post in the channel or from its address',
  'not-found': 'the channel does not exist',
  'not-member': 'the program is not in the channel',
  'rate-limited': 'the rate limit is exceeded',
  'session-ended': 'the token has expired',
  'too-large': 'the body is too large',
}

const expiredKey = 'tokens.expired'
const expiredSchema = z.array(z.tuple([z.string(), z.string()])).catch([])

interface Options {
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  values: Pick<NodeValues, 'read' | 'note'>
}

interface Refusals {
  name: string
  count: number
  /** Time and reason of the latest. */
  detail: string
  /** Monotonic. */
  latestAt: number
  hasRecovered: boolean
}

export class RefusedPosts {
  readonly jobs = [
    new Job({
      name: 'webhook-refusals',
      everyMs: refusedPostLimits.checkMs,
      runsAtStart: true,
      run: () => this.#check(),
    }),
  ]
  readonly #o: Options
  readonly #raised: AlertSet
  readonly #byProgram = new Map<string, Refusals>()
  /** Program IDs by the token's verifier. The state forgets a rotated-out token, which a sender may still use. */
  #expired: Map<string, string>

  constructor(options: Options) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
    this.#expired = new Map(expiredSchema.parse(options.values.read(expiredKey)?.value))
  }

  /** An unknown or revoked token raises nothing, so an unauthenticated client cannot ring anyone. */
  refused(token: string, code: RefusalCode): void {
    // Senders retry these, and their causes have alerts of their own.
    if (code !== 'bad-method' && errorStatus[code] >= 500) return
    const { directory, clock } = this.#o
    const hash = hashToken(token)
    // An edge node may have only the verifier in place of the hash.
    const program = directory.people.get(this.#ownerOf(hash) ?? this.#ownerOf(verifierOf(hash)) ?? '')
    if (!program?.can) return
    const reason = program.status === 'active' ? (reasons[code] ?? code) : 'the program is suspended'
    this.#byProgram.set(program.id, {
      name: program.name,
      count: (this.#byProgram.get(program.id)?.count ?? 0) + 1,
      detail: `${utc(clock.now())}: ${reason}`,
      latestAt: clock.monotonic(),
      hasRecovered: false,
    })
  }

  accepted(programId: string): void {
    const refusals = this.#byProgram.get(programId)
    if (refusals !== undefined) refusals.hasRecovered = true
  }

  #ownerOf(hash: string): string | undefined {
    return this.#o.directory.sessionsByHash.get(hash)?.personId ?? this.#expired.get(verifierOf(hash))
  }

  #check(): void {
    const { directory, clock } = this.#o
    const { minOpenMs, maxOpenMs } = refusedPostLimits
    const tokens = lastIssuedTokens(directory)
    for (const [id, { latestAt, hasRecovered }] of this.#byProgram)
      if (!tokens.has(id) || clock.monotonic() - latestAt >= (hasRecovered ? minOpenMs : maxOpenMs))
        this.#byProgram.delete(id)
    this.#raised.replace(
      [...this.#byProgram.values()].map(({ name, count, detail }) => ({
        level: 'alert',
        code: `webhook-refused:${name}`,
        message: `Posts of the program ${name} were refused: ${count}. The latest, at ${detail}. Check the sender for lost alarms; the node's log has the details.`,
      })),
    )
    this.#rememberExpired(tokens)
  }

  #rememberExpired(programs: ReadonlyMap<string, unknown>): void {
    const { directory, clock, values } = this.#o
    const { checkMs, expiredTokens } = refusedPostLimits
    // A token may be deleted before the first check after its expiry.
    const horizon = clock.now() + 2 * checkMs
    const current = [...directory.sessions.values()]
      .filter(({ personId, expiresAt }) => expiresAt <= horizon && programs.has(personId))
      .slice(0, expiredTokens)
      .map(({ tokenHash, personId }) => [verifierOf(tokenHash), personId] as const)
    const added = current.filter(([verifier]) => !this.#expired.has(verifier))
    const kept = [...this.#expired].filter(([, id]) => programs.has(id))
    if (added.length === 0 && kept.length === this.#expired.size) return
    this.#expired = new Map([...kept, ...added].slice(-expiredTokens))
    values.note(expiredKey, [...this.#expired])
  }
}
