import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type GrantCreate,
  type GrantedCall,
  type GrantsApi,
  type GrantUse,
  type GrantView,
  grantedCall,
} from '@holdfast/api/contract/grants'
import { roleTitles } from '@holdfast/api/contract/policy'
import type Database from 'better-sqlite3'
import { encodeGrantCode, type FacilityCode, newSecret, secretHash } from '../../cluster/join-code.ts'
import type { Part } from '../../data/part.ts'
import type { Proposer } from '../../log/proposer.ts'
import type { Clock } from '../../platform/clock.ts'
import { newId } from '../../platform/random.ts'
import { type GrantRow, openInvitationsSql } from '../../state/apply/grants.ts'
import { callerActor } from '../../state/commands.ts'
import type { Directory } from '../../state/directory.ts'

const dayMs = 24 * 60 * 60_000

export interface GrantsOptions {
  db: Database.Database
  directory: Directory
  proposer: Proposer
  clock: Pick<Clock, 'now'>
  /** Resolves when this node knows what every node had acknowledged before the call. */
  newest: () => Promise<boolean>
  /** Where scripts reach the facility, and by what they know it. */
  facility: () => Omit<FacilityCode, 'secret'>
}

export class GrantsService implements Part, GrantsApi {
  readonly name = 'grants'
  readonly api = { grants: this }
  private readonly o: GrantsOptions
  private readonly all: Database.Statement
  private readonly byHash: Database.Statement

  constructor(options: GrantsOptions) {
    this.o = options
    this.all = options.db.prepare(
      `SELECT *, ${openInvitationsSql} AS invitations FROM "grant" ORDER BY createdAt DESC, id`,
    )
    this.byHash = options.db.prepare('SELECT * FROM "grant" WHERE hash = ?')
  }

  list(): GrantView[] {
    const rows = this.all.all({ at: this.o.clock.now() }) as (GrantRow & { invitations: number })[]
    return rows.map((row) => this.view(row, row.invitations))
  }

  async create(
    { call, uses, days }: GrantCreate,
    caller: Caller,
  ): Promise<{ grant: GrantView; code: string }> {
    const secret = newSecret()
    const hash = secretHash(secret)
    await this.o.proposer.propose('grant.create', callerActor(caller), {
      id: newId('gr'),
      hash,
      ...call,
      uses,
      lifeMs: days * dayMs,
    })
    const row = this.byHash.get(hash) as GrantRow
    return { grant: this.view(row, 0), code: encodeGrantCode({ ...this.o.facility(), secret }) }
  }

  async revoke({ id }: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('grant.revoke', callerActor(caller), { id })
  }

  /** @throws HoldfastError `wrong-code`, `forbidden` */
  async use({ secret }: GrantUse, { remote }: Origin): Promise<{ caller: Caller; call: GrantedCall }> {
    const row = await this.find(secretHash(secret))
    const giver = this.o.directory.people.get(row?.createdBy ?? '')
    // A wrong code is refused from memory: guessing writes nothing into the log.
    if (row === undefined || giver === undefined)
      throw new HoldfastError('wrong-code', 'There is no such grant; it may have been revoked.')
    const { id: personId, name, displayName, role } = giver
    const caller: Caller = {
      personId,
      name,
      displayName,
      role,
      remote,
      sessionId: '',
      deviceId: null,
      isProven: true,
      grant: row.id,
    }
    await this.o.proposer.propose('grant.use', callerActor(caller), { id: row.id })
    return { caller, call: callOf(row) }
  }

  /** One that another node has just made may not be known here yet. */
  private async find(hash: string): Promise<GrantRow | undefined> {
    const known = this.byHash.get(hash) as GrantRow | undefined
    if (known !== undefined) return known
    await this.o.newest()
    return this.byHash.get(hash) as GrantRow | undefined
  }

  private view(row: GrantRow, invitations: number): GrantView {
    const { id, createdAt, expiresAt, uses, used, usedAt } = row
    const call = callOf(row)
    const createdBy = this.o.directory.people.get(row.createdBy)?.name ?? ''
    const title = titleOf(call, this.o.directory)
    return {
      id,
      action: call.action,
      title,
      createdBy,
      createdAt,
      expiresAt,
      uses,
      used,
      usedAt,
      invitations,
    }
  }
}

const callOf = ({ action, input }: GrantRow): GrantedCall =>
  grantedCall.parse({ action, input: JSON.parse(input) })

function titleOf({ action, input }: GrantedCall, { people, nodes }: Directory): string {
  const person = (id: string) => people.get(id)?.name ?? id
  switch (action) {
    case 'cluster.invite':
      return 'Make a code for a new node'
    case 'cluster.remove':
      return `Remove the node ${nodes.get(input.nodeId)?.name ?? input.nodeId}`
    case 'cluster.renewKeys':
      return 'Replace the keys between the nodes'
    case 'edges.invite':
      return `Let ${input.isNumbered ? 'gateways' : 'an edge node'} join as ${input.name}`
    case 'people.setRole':
      return `Give ${person(input.id)} the role ${roleTitles[input.role]}`
    case 'people.erase':
      return `Erase ${person(input.id)}`
  }
}
