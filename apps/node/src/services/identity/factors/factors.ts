import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type {
  AddCode,
  FactorProof,
  FactorsApi,
  FactorView,
  PasskeyProof,
} from '@holdfast/api/contract/factors'
import type {
  AddPasskey,
  PageInput,
  PasskeyCreation,
  PasskeyRequest,
  PasskeyResponse,
} from '@holdfast/api/contract/passkeys'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import { isWithoutMajority } from '../../../log/settle.ts'
import type { Clock } from '../../../platform/clock.ts'
import { newId, randomToken } from '../../../platform/random.ts'
import type { FactorRow, UsePayload } from '../../../state/apply/factors.ts'
import { type Actor, callerActor } from '../../../state/commands.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import type { KeyedCertificate } from '../../../trust/ca.ts'
import { matchCode } from '../../../trust/one-time-codes.ts'
import { hashRecoveryCode } from '../../../trust/recovery-codes.ts'
import { CodeMatcher, offsetWindow } from './code-matcher.ts'
import { FactorKey } from './factor-key.ts'
import type { Passkeys, StoredPasskey } from './passkeys.ts'

/** A session that was opened so recently with a factor shows it again, for example while a device is enrolled. */
const freshMs = 5 * 60_000
/** What tickets are sealed for; factors are sealed for their ids. */
const ticketPlace = 'ticket'

export interface FactorsOptions {
  directory: Directory
  /** Reads keys of factors, which memory does not hold. */
  db: Database.Database
  proposer: Proposer
  clock: Clock
  authorities: () => KeyedCertificate[]
  passkeys: Passkeys
  /** Resolves when this node is up to date, or cannot be. */
  newest: () => Promise<unknown>
}

type Ticket = [passkeyId: string, at: number, edgePage: string | null]

/** Showing a factor. */
interface Use {
  /** What counts once; null: it cannot be shown again anyway. */
  once: string | null
  /** As far as this node knows, when the log does not say it. */
  isKnown?: () => boolean
  store: () => Promise<unknown>
}

/** What people show beside their password. Signing in and whatever else wants a proof ask `prove`. */
export class FactorsService implements FactorsApi {
  private readonly o: FactorsOptions
  private readonly key: FactorKey
  private readonly codes = new CodeMatcher()
  private readonly passkeys: Passkeys
  private readonly rows: Database.Statement
  private readonly passkey: Database.Statement
  private readonly codesLeft: Database.Statement
  private readonly recoveryCode: Database.Statement
  /** Codes that were accepted and could not be stored; few, because each was a right one. */
  private readonly shownHere = new Set<string>()
  private readonly hasPassword: Database.Statement

  constructor(options: FactorsOptions) {
    this.o = options
    this.key = new FactorKey({ ...options, random: randomToken })
    this.rows = options.db.prepare('SELECT * FROM factor WHERE personId = ? ORDER BY createdAt, id')
    this.passkeys = options.passkeys
    this.hasPassword = options.db.prepare('SELECT passwordHash IS NOT NULL FROM person WHERE id = ?').pluck()
    this.passkey = options.db.prepare('SELECT * FROM factor WHERE credentialId = ?')
    this.recoveryCode = options.db
      .prepare('SELECT 1 FROM recovery_code WHERE personId = ? AND hash = ? AND usedAt IS NULL')
      .pluck()
    this.codesLeft = options.db
      .prepare('SELECT count(*) FROM recovery_code WHERE personId = ? AND usedAt IS NULL')
      .pluck()
  }

  mine({ personId }: Caller): ReturnType<FactorsApi['mine']> {
    return {
      factors: this.rowsOf(personId).map(view),
      recoveryCodesLeft: this.codesLeft.get(personId) as number,
      hasPassword: this.hasPassword.get(personId) === 1,
    }
  }

  /** @throws HoldfastError `wrong-code`, `too-many` */
  async addCode({ name, secret, code }: AddCode, caller: Caller): Promise<FactorView> {
    const { clock } = this.o
    const matched = matchCode(secret, code, { at: clock.now(), window: offsetWindow })
    if (matched === null)
      throw new HoldfastError(
        'wrong-code',
        `The code is wrong. Compare your authenticator app's clock with the node's time, ${time(clock.now())}.`,
      )
    const id = newId('fa')
    const key = await this.key.seal(secret, id)
    const { counter, ahead: drift } = matched
    return this.add(
      { id, kind: 'code', name, key, credentialId: null, relyingParty: null, counter, drift },
      caller,
    )
  }

  newPasskey(page: PageInput, caller: Caller): PasskeyCreation {
    return this.passkeys.creation(page, { id: caller.personId, ...caller }, this.rowsOf(caller.personId))
  }

  /** @throws HoldfastError `proof-invalid`, `too-many` */
  async addPasskey({ name, passkey }: AddPasskey, caller: Caller): Promise<FactorView> {
    return this.add(
      { ...(await this.passkeys.created(passkey, caller.personId)), kind: 'passkey', name, drift: 0 },
      caller,
    )
  }

  /** What a browser needs to ask for a passkey; whose it is, the answer tells. */
  passkeyRequest(page: PageInput): PasskeyRequest {
    return this.passkeys.request(page)
  }

  async dropPassword({ sessionId, ...caller }: Caller): Promise<void> {
    await this.o.proposer.propose('factor.dropPassword', callerActor(caller), { keepSession: sessionId })
  }

  async remove(value: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('factor.remove', callerActor(caller), value)
  }

  /**
   * Whether the person is who they say; what was shown is used up.
   * @param accepts whose word counts that it was not used before: the log's, or without a majority this node's own
   */
  async prove(
    person: PersonRecord,
    proof: FactorProof,
    { remote }: Pick<Origin, 'remote'>,
    accepts: 'log' | 'log-or-node' = 'log',
  ): Promise<boolean> {
    const actor: Actor = { id: person.id, name: person.name, remote }
    if (proof.kind === 'ticket') {
      const ticket = this.ticket(proof.ticket)
      if (ticket?.personId !== person.id) return false
      this.passkeys.checkPage(ticket.page, remote)
      return true
    }
    if (proof.kind === 'passkey') {
      if ((await this.ownerOf(proof))?.id !== person.id) return false
      this.passkeys.checkPage(this.passkeys.edgePageOf(proof.passkey), remote)
    }
    const use = await this.useOf(actor, proof)
    return use !== null && this.accepted(use, accepts)
  }

  /** What showing it changes, or null when it is wrong. */
  private async useOf(actor: Actor, proof: Exclude<FactorProof, { kind: 'ticket' }>): Promise<Use | null> {
    const { proposer } = this.o
    if (proof.kind === 'code') {
      const shown = await this.asOfNow(() => this.shownBy(actor.id, proof.code))
      if (shown === undefined) return null
      return {
        once: `${shown.id} ${shown.counter}`,
        store: () => proposer.propose('factor.use', actor, shown),
      }
    }
    if (proof.kind === 'recovery-code') {
      const codeHash = hashRecoveryCode(proof.code)
      if (codeHash === null) return null
      return {
        once: codeHash,
        isKnown: () => this.recoveryCode.get(actor.id, codeHash) === 1,
        store: () => proposer.propose('factor.useRecoveryCode', actor, { codeHash }),
      }
    }
    const { id, ...stored } = this.passkey.get(proof.passkey.id) as FactorRow & StoredPasskey
    const counter = await this.passkeys.proven(proof.passkey, stored)
    // Its challenge was used up already.
    return { once: null, store: () => proposer.propose('factor.use', actor, { id, counter, ahead: 0 }) }
  }

  /** Whose passkey or ticket it claims to be; `prove` tells whether it is. */
  async ownerOf(proof: PasskeyProof): Promise<PersonRecord | undefined> {
    const { people } = this.o.directory
    if (proof.kind === 'ticket') return people.get(this.ticket(proof.ticket)?.personId ?? '')
    const row = await this.asOfNow(() => this.passkey.get(proof.passkey.id) as FactorRow | undefined)
    return row && people.get(row.personId)
  }

  /** Called now and then: the facility's authority may be another one. */
  followAuthority(): Promise<void> {
    return this.key.follow()
  }

  /** Until it has followed, the secrets of apps would be lost with the key of the authority before. */
  needsFormerAuthority(): boolean {
    return this.key.needsFormer()
  }

  /** Stands for a passkey that was just shown, at every node, for a few minutes, and as long as its owner has it. */
  ticketFor(passkey: PasskeyResponse): Promise<string> {
    const stated: Ticket = [passkey.id, this.o.clock.now(), this.passkeys.edgePageOf(passkey)]
    return this.key.seal(JSON.stringify(stated), ticketPlace)
  }

  private ticket(sealed: string): { personId: string; page: string | null } | null {
    try {
      const [passkeyId, at, page] = JSON.parse(this.key.unseal(sealed, ticketPlace)) as Ticket
      if (Math.abs(this.o.clock.now() - at) >= freshMs) return null
      const row = this.passkey.get(passkeyId) as FactorRow | undefined
      return row === undefined ? null : { personId: row.personId, page }
    } catch {
      return null
    }
  }

  /** What another node has stored a moment ago may not be known here yet: the newest is waited for before refusing. */
  private async asOfNow<T>(find: () => T | undefined): Promise<T | undefined> {
    const found = find()
    if (found !== undefined) return found
    await this.o.newest()
    return find()
  }

  /** Whether the caller has shown a factor of this person a moment ago. */
  hasJustProven(caller: Caller | null, person: PersonRecord): boolean {
    const session = caller === null ? undefined : this.o.directory.sessions.get(caller.sessionId)
    const shownAt = session && (session.provenAt ?? session.createdAt)
    return session?.personId === person.id && this.o.clock.now() - (shownAt ?? 0) < freshMs
  }

  /** The person's app that shows this code now. */
  private shownBy(personId: string, code: string): UsePayload | undefined {
    for (const row of this.rowsOf(personId)) {
      if (row.kind !== 'code') continue
      const use = this.codes.match(row, this.key.unseal(row.key, row.id), code, this.o.clock.now())
      if (use !== null) return use
    }
    return undefined
  }

  /** The log decides: the same code may be on its way through another node. */
  private async accepted({ once, isKnown, store }: Use, accepts: 'log' | 'log-or-node'): Promise<boolean> {
    if (once !== null && this.shownHere.has(once)) return false
    try {
      await store()
      return true
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'wrong-credentials') return false
      if (accepts === 'log' || !isWithoutMajority(error)) throw error
      if (isKnown?.() === false) return false
      if (once !== null) this.shownHere.add(once)
      return true
    }
  }

  private async add(
    factor: Omit<FactorRow, 'id' | 'personId' | 'spent' | 'createdAt' | 'usedAt'> & { id?: string },
    caller: Caller,
  ): Promise<FactorView> {
    const id = factor.id ?? newId('fa')
    const { sessionId: keepSession } = caller
    await this.o.proposer.propose('factor.add', callerActor(caller), { ...factor, id, keepSession })
    const added = this.mine(caller).factors.find((each) => each.id === id)
    if (added === undefined) throw new HoldfastError('not-found', 'This second factor has been removed.')
    return added
  }

  private rowsOf(personId: string): FactorRow[] {
    return this.rows.all(personId) as FactorRow[]
  }
}

function view({ id, kind, name, relyingParty, createdAt, usedAt }: FactorRow): FactorView {
  return { id, kind, name, site: relyingParty, createdAt, usedAt }
}

/** For people who compare it with a clock. */
export const time = (at: number): string => `${new Date(at).toISOString().slice(11, 19)} UTC`
