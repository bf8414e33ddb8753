import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { redactUrl } from '@holdfast/api/contract/redact-url'
import type {
  NewToken,
  ProgramView,
  TokenCreate,
  TokenRevoke,
  TokenRotate,
  TokenSetAlarmRule,
  TokenSetHeartbeat,
  TokenSetNetworks,
  TokenSetPushCa,
  TokenSetSnmpUser,
  TokensApi,
} from '@holdfast/api/contract/tokens'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { isBuiltIn } from '../../../state/built-in-programs.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { ownedView, programResource } from '../../../state/ownership.ts'
import { assignedChannels, isUnassigned } from '../../../state/program-channels.ts'
import { endless } from '../../../state/session-life.ts'
import { demandSourceSupport, snmpUserOf, sourceOf } from '../../../state/sources.ts'
import { lookAlikesIn, refuseLookAlike } from '../../../trust/look-alikes.ts'
import { newProgramToken } from '../../../trust/tokens.ts'
import type { Heartbeats } from '../../alarms/heartbeats/heartbeats.ts'
import type { SessionUse } from '../../identity/auth/session-use.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import { parsePushCa } from './push-ca.ts'
import type { SnmpUsers } from './snmp-users.ts'
import { demandFreeAddresses } from './source-addresses.ts'

/** Programs and the tokens by which they come in. */
export class TokensService implements Part, TokensApi {
  readonly name = 'tokens'
  readonly service = 'identity'
  readonly api = { tokens: this }
  readonly #directory: Directory
  readonly #proposer: Proposer
  readonly #views: ChannelViews
  readonly #snmpUsers: SnmpUsers
  readonly #heartbeats: Pick<Heartbeats, 'view'>
  readonly #use: Pick<SessionUse, 'lastUse'>

  constructor(options: {
    directory: Directory
    proposer: Proposer
    views: ChannelViews
    snmpUsers: SnmpUsers
    heartbeats: Pick<Heartbeats, 'view'>
    use: Pick<SessionUse, 'lastUse'>
  }) {
    this.#directory = options.directory
    this.#proposer = options.proposer
    this.#views = options.views
    this.#snmpUsers = options.snmpUsers
    this.#heartbeats = options.heartbeats
    this.#use = options.use
  }

  list(): ProgramView[] {
    return this.#directory
      .programs()
      .flatMap((person) => (person.status === 'erased' ? [] : (this.#view(person) ?? [])))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  async create(value: TokenCreate, caller: Caller): Promise<NewToken> {
    const { name, displayName = name, can, networks, lifeMs, pushTo, alarmRule, expectEveryMs } = value
    if (pushTo !== undefined && can.join() !== 'read')
      throw new HoldfastError(
        'bad-request',
        'A program with an outgoing webhook may have only the read permission.',
      )
    if (can.includes('device') && networks.length === 0)
      throw new HoldfastError(
        'bad-request',
        "Specify the device's addresses. Nodes identify a device by its address.",
      )
    const { isLog, encoding } = value
    // Until every member is updated, each new device is a log.
    demandSourceSupport(this.#directory, { isLog: isLog ? undefined : isLog, encoding })
    const pushCa = value.pushCa === undefined ? null : parsePushCa(value.pushCa, pushTo ?? null)
    await refuseLookAlike(name, await lookAlikesIn(this.#directory.people, name))
    const channels = new Set(value.channels.map((reference) => this.#channelId(reference)))
    const id = newId('p')
    if (can.includes('device'))
      demandFreeAddresses(this.#directory, { id, networks, channels: [...channels] })
    const { token, hash } = newProgramToken()
    const program = {
      id,
      name,
      displayName,
      networks,
      pushTo,
      isLog,
      encoding,
      channels: [...channels],
      can: [...new Set(can)],
      token: { id: newId('t'), hash, lifeMs },
    }
    const actor = callerActor(caller)
    if (expectEveryMs !== undefined)
      await this.#proposer.propose('token.createWithHeartbeat', actor, {
        ...program,
        alarmRule,
        expectEveryMs,
      })
    else if (alarmRule)
      await this.#proposer.propose('token.createWithAlarmRule', actor, { ...program, alarmRule })
    else if (pushTo === undefined || pushCa === null)
      await this.#proposer.propose('token.create', actor, program)
    else await this.#proposer.propose('token.createWithPushCa', actor, { ...program, pushTo, pushCa })
    return { token, program: this.#program(id) }
  }

  async setPushCa(value: TokenSetPushCa, caller: Caller): Promise<ProgramView> {
    const { id, pushTo } = this.#program(value.program)
    const pushCa = value.pushCa === null ? null : parsePushCa(value.pushCa, pushTo)
    await this.#proposer.propose('token.setPushCa', callerActor(caller), { program: id, pushCa })
    return this.#program(id)
  }

  async rotate({ program, lifeMs, overlapMs }: TokenRotate, caller: Caller): Promise<NewToken> {
    const { id } = this.#program(program)
    const { token, hash } = newProgramToken()
    await this.#proposer.propose('token.rotate', callerActor(caller), {
      program: id,
      token: { id: newId('t'), hash, lifeMs },
      overlapMs,
    })
    return { token, program: this.#program(id) }
  }

  async revoke({ program, token }: TokenRevoke, caller: Caller): Promise<ProgramView> {
    const { id } = this.#program(program)
    await this.#proposer.propose('token.revoke', callerActor(caller), { program: id, token })
    return this.#program(id)
  }

  async setAlarmRule({ program, alarmRule }: TokenSetAlarmRule, caller: Caller): Promise<ProgramView> {
    const { id } = this.#program(program)
    await this.#proposer.propose('token.setAlarmRule', callerActor(caller), { program: id, alarmRule })
    return this.#program(id)
  }

  async setHeartbeat({ program, expectEveryMs }: TokenSetHeartbeat, caller: Caller): Promise<ProgramView> {
    const { id } = this.#program(program)
    await this.#proposer.propose('token.setHeartbeat', callerActor(caller), { program: id, expectEveryMs })
    return this.#program(id)
  }

  async setNetworks({ program, networks }: TokenSetNetworks, caller: Caller): Promise<ProgramView> {
    const { id, can, channels } = this.#program(program)
    if (can.includes('device'))
      demandFreeAddresses(this.#directory, { id, networks, channels: channels.map((each) => each.id) })
    await this.#proposer.propose('token.setNetworks', callerActor(caller), { program: id, networks })
    return this.#program(id)
  }

  async setSnmpUser({ program, user }: TokenSetSnmpUser, caller: Caller): Promise<ProgramView> {
    const { id } = this.#program(program)
    await this.#proposer.propose('token.setSnmpUser', callerActor(caller), {
      program: id,
      user: user && (await this.#snmpUsers.seal(id, user)),
    })
    return this.#program(id)
  }

  #channelId(reference: string): string {
    const channel = this.#directory.findChannel(reference)
    if (channel === undefined) throw new HoldfastError('not-found', `There is no channel ${reference}.`)
    return channel.id
  }

  /** @param reference id or name */
  #program(reference: string): ProgramView {
    const person = this.#directory.findPerson(reference)
    const program = person && this.#view(person)
    if (program == null) throw new HoldfastError('not-found', `There is no program ${reference} with tokens.`)
    return program
  }

  #view(program: PersonRecord): ProgramView | null {
    const { id, no, name, displayName, status, can, networks, pushTo, pushCa } = program
    if (can === null) return null
    const waiting = assignedChannels(this.#directory, program).reduce(
      (sum, channel) => (pushTo === null ? 0 : sum + this.#views.backlog(channel, no)),
      0,
    )
    const channels = [...this.#directory.channelsOf(no)].flatMap((channel): ProgramView['channels'] => {
      if (channel.name === null) return []
      const mark = isUnassigned(this.#directory, program, channel) && { isUnassigned: true as const }
      return [{ id: channel.id, name: channel.name, ...mark }]
    })
    const tokens = this.#directory
      .sessionsOf(id)
      .sort((a, b) => b.createdAt - a.createdAt)
      .map((token) => ({
        id: token.id,
        createdAt: token.createdAt,
        expiresAt: token.expiresAt === endless ? null : token.expiresAt,
        usedAt: this.#use.lastUse(token),
      }))
    const heartbeat = this.#heartbeats.view(id)
    const snmpUser = snmpUserOf(this.#directory, id)?.view ?? null
    return {
      id,
      name,
      displayName,
      status,
      ...(isBuiltIn(this.#directory, id) && { isBuiltIn: true }),
      ...ownedView(this.#directory, programResource(program)),
      can,
      networks,
      channels,
      pushTo: pushTo && redactUrl(pushTo),
      pushCa,
      waiting,
      snmpUser,
      alarmRule: sourceOf(this.#directory, id).alarmRule,
      ...(heartbeat && { heartbeat }),
      tokens,
    }
  }
}
