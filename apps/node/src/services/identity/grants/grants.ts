import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { isScope } from '@holdfast/api/contract/grant-scopes'
import {
  type GrantCreate,
  type GrantPurpose,
  type GrantsApi,
  type GrantUse,
  type GrantView,
  grantPurpose,
} from '@holdfast/api/contract/grants'
import { roleTitles } from '@holdfast/api/contract/policy'
import type Database from 'better-sqlite3'
import { encodeGrantCode, type FacilityCode, newSecret, secretHash } from '../../../cluster/join/join-code.ts'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { newId } from '../../../platform/random.ts'
import { type GrantRow, openInvitationsSql } from '../../../state/apply/grants.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { demandMatchingRequest, requestedCall } from './requests.ts'

const dayMs = 24 * 60 * 60_000

export interface GrantsOptions {
  db: Database.Database
  directory: Directory
  proposer: Proposer
  clock: Pick<Clock, 'now'>
  /** Resolves when this node knows what every node had acknowledged before the call. */
  requireNewest: () => Promise<void>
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
    if (call.action === 'scope.retention')
      for (const id of call.input.channels ?? [])
        if (!this.o.directory.channels.get(id)?.name)
          throw new HoldfastError(
            'not-found',
            `There is no channel with the ID ${id}, or it is a direct conversation.`,
          )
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

  /** @throws HoldfastError `wrong-code`, `forbidden`, `bad-request`, `not-found` */
  async use({ secret, request }: GrantUse, { remote }: Origin): ReturnType<GrantsApi['use']> {
    const row = await this.find(secretHash(secret))
    const giver = this.o.directory.people.get(row?.createdBy ?? '')
    // A wrong code is refused from memory: guessing writes nothing into the log.
    if (row === undefined || giver === undefined)
      throw new HoldfastError(
        'wrong-code',
        'There is no such script approval (grant); it may have been revoked.',
      )
    const purpose = purposeOf(row)
    demandMatchingRequest(purpose, request)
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
    await this.o.proposer.propose('grant.use', callerActor(caller), {
      id: row.id,
    })
    // Names are looked up after the use is counted, so an expired code cannot probe for them.
    return { caller, call: isScope(purpose) ? requestedCall(request!, this.o.directory) : purpose }
  }

  /** One that another node has just made may not be known here yet. */
  private async find(hash: string): Promise<GrantRow | undefined> {
    const known = this.byHash.get(hash) as GrantRow | undefined
    if (known !== undefined) return known
    await this.o.requireNewest()
    return this.byHash.get(hash) as GrantRow | undefined
  }

  private view(row: GrantRow, invitations: number): GrantView {
    const { id, createdAt, expiresAt, uses, used, usedAt } = row
    const call = purposeOf(row)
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

const purposeOf = ({ action, input }: GrantRow): GrantPurpose =>
  grantPurpose.parse({ action, input: JSON.parse(input) })

function titleOf({ action, input }: GrantPurpose, { people, nodes, channels }: Directory): string {
  const person = (id: string) => people.get(id)?.name ?? id
  switch (action) {
    case 'cluster.invite':
      return 'Create an invitation for a new node'
    case 'cluster.remove':
      return `Remove the node ${nodes.get(input.nodeId)?.name ?? input.nodeId}`
    case 'cluster.renewKeys':
      return 'Rotate the keys between nodes'
    case 'edges.invite':
      return `Allow ${input.isNumbered ? 'gateways' : 'an edge node'} to join as ${input.name}`
    case 'people.setRole':
      return `Give ${person(input.id)} the role ${roleTitles[input.role]}`
    case 'people.erase':
      return `Erase ${person(input.id)}`
    case 'scope.settings':
      return `Change settings: ${input.keys.join(', ')}`
    case 'scope.staff':
      return `Add people and change roles: ${[...input.roles, 'member' as const].map((role) => roleTitles[role]).join(', ')}`
    case 'scope.retention': {
      const names = input.channels?.map((id) => channels.get(id)?.name ?? id).join(', ') ?? 'any channel'
      return `Set the retention of ${names} to at least ${input.minDays} ${input.minDays === 1 ? 'day' : 'days'}`
    }
  }
}
