/** Alerts for the webhook posts of known programs that this node refuses. Most monitors do not retry a 4xx, so such a post is lost. */

import { isIP } from 'node:net'
import { type ErrorCode, errorStatus } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import { utcValue } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { addressesOf } from '../../../platform/networks.ts'
import type { Directory } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { hashToken, looksLikeProgramToken, verifierOf } from '../../../trust/tokens.ts'

export const refusedPostLimits = {
  checkMs: 5000,
  /** An accepted post clears the alert only this long after the last refusal, so that rules have time to send it. */
  minOpenMs: 5 * 60_000,
  expiredTokens: 1000,
  /** Senders of unknown tokens with their own alert. Each can ring, and anyone on the network can cause them. */
  unknownSenders: 5,
} as const

export type RefusalCode = ErrorCode | 'bad-method'

/** Fixed texts, because an error message may quote the post, and all staff read alerts. */
const reasons: Partial<Record<RefusalCode, NodeText>> = {
  'bad-method': msg`the method is not POST`,
  'bad-request': msg`the body or an option is invalid`,
  'channel-archived': msg`the channel is archived`,
  'disk-full': msg`the disk is full`,
  forbidden: msg`the program may not post in the channel or from its address`,
  'not-found': msg`the channel does not exist`,
  'not-member': msg`the program is not in the channel`,
  'rate-limited': msg`the rate limit is exceeded`,
  'session-ended': msg`the token has expired`,
  'too-large': msg`the body is too large`,
}

const isUnavailable = (code: RefusalCode): boolean => code !== 'bad-method' && errorStatus[code] >= 500

const codePrefix = 'webhook-refused:'
const expiredKey = 'tokens.expired'
const expiredSchema = z.array(z.tuple([z.string(), z.string()])).catch([])

interface Options {
  directory: Directory
  incidents: Pick<Incidents, 'report' | 'shorten' | 'clear'>
  clock: Pick<Clock, 'now'>
  values: Pick<NodeValues, 'read' | 'note'>
  isEdge?: boolean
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
  /** Program IDs by the token's verifier. The state forgets a rotated-out token, which a sender may still use. */
  #expired: Map<string, string>
  /** By address, the time of the latest post with an unknown token. */
  readonly #unknownSenders = new Map<string, number>()

  constructor(options: Options) {
    this.#o = options
    this.#expired = new Map(expiredSchema.parse(options.values.read(expiredKey)?.value))
  }

  refused(token: string, code: RefusalCode, address: string): void {
    if (isUnavailable(code)) this.unavailable(token, code, address)
    else this.#reportRefusal(token, code, address)
  }

  #reportRefusal(token: string, code: RefusalCode, address: string): void {
    const { clock, incidents } = this.#o
    const program = this.#programOf(token)
    if (program === undefined && looksLikeProgramToken(token)) this.#reportUnknownToken(address)
    if (!program?.can) return
    const reason = program.status === 'active' ? (reasons[code] ?? code) : msg`the program is suspended`
    incidents.report({
      level: 'alert',
      code: `${codePrefix}${program.name}`,
      message: (count) =>
        msg`Posts of the program ${program.name} were refused: ${count}. The latest, at ${utcValue(clock.now())}: ${reason}. Check the sender for lost alarms; the node's log has the details.`,
      keepMs: keptFor.day,
    })
  }

  /**
   * Reports a 5xx answer of an edge node, whose outage can outlast a sender's retries. A later post does not clear that alert, because
   * the core may not have seen it yet. A core node reports only a full disk, which also outlasts retries.
   */
  unavailable(token: string, code: RefusalCode, address: string): void {
    const { clock, incidents, isEdge } = this.#o
    if (!isEdge && code === 'disk-full') this.#reportRefusal(token, code, address)
    if (!isEdge || !isUnavailable(code) || code === 'shutting-down') return
    const program = this.#programOf(token)
    if (program?.can)
      incidents.report({
        level: 'alert',
        code: `webhook-outage:${program.name}`,
        message: (count) =>
          msg`Posts of the program ${program.name} could not be queued or forwarded to the core: ${count}. The latest came from ${address} at ${utcValue(clock.now())}. Check the sender for lost alarms.`,
        keepMs: keptFor.week,
      })
    else if (looksLikeProgramToken(token))
      incidents.report({
        level: 'warning',
        code: 'webhook-outage',
        message: (count) =>
          msg`Posts with a token that this site could not verify were refused: ${count}. The latest came from ${address} at ${utcValue(clock.now())}. Check the sender for lost alarms.`,
        keepMs: keptFor.week,
      })
  }

  accepted(programId: string): void {
    const { directory, incidents } = this.#o
    const program = directory.people.get(programId)
    if (program !== undefined) incidents.shorten(codePrefix + program.name, refusedPostLimits.minOpenMs)
  }

  /** 1 warning counts all senders. The first ones also have their own, so that an acknowledged alert does not hide the next sender. */
  #reportUnknownToken(address: string): void {
    const { clock, incidents } = this.#o
    const senders = this.#unknownSenders
    // An edge node names the client whose request it forwards.
    const [known, told = known] = addressesOf(address)
    const origin = isIP(told) ? told : known
    for (const [each, at] of senders) if (Math.abs(clock.now() - at) >= keptFor.day) senders.delete(each)
    const hasOwn = senders.has(origin) || senders.size < refusedPostLimits.unknownSenders
    if (hasOwn) senders.set(origin, clock.now())
    for (const code of [
      'webhook-unknown-token',
      `webhook-unknown-token:${hasOwn ? origin : 'others'}`,
    ] as const)
      incidents.report({
        level: 'warning',
        code,
        message: (count) =>
          msg`Posts with a revoked or unknown token were refused: ${count}. The latest came from ${address} at ${utcValue(clock.now())}. Give that sender a valid token, or stop it.`,
        keepMs: keptFor.day,
      })
  }

  #programOf(token: string) {
    const hash = hashToken(token)
    // An edge node may have only the verifier in place of the hash.
    return this.#o.directory.people.get(this.#ownerOf(hash) ?? this.#ownerOf(verifierOf(hash)) ?? '')
  }

  #ownerOf(hash: string): string | undefined {
    return this.#o.directory.sessionsByHash.get(hash)?.personId ?? this.#expired.get(verifierOf(hash))
  }

  #check(): void {
    const { directory, incidents } = this.#o
    const tokens = lastIssuedTokens(directory)
    const isRevoked = (name: string) => !tokens.has(directory.peopleByName.get(name)?.id ?? '')
    incidents.clear((code) => code.startsWith(codePrefix) && isRevoked(code.slice(codePrefix.length)))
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
