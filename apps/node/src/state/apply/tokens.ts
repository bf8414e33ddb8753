/**
 * Tokens of programs. A program is an account that has no password: its sessions are its tokens. What it may do stands on the
 * account, where it can do it is where the account is a member, and each token is one more key to the same.
 */

import { msg } from '@holdfast/api/contract/node-text'
import {
  addressesRefusal,
  rulesRefusal,
  setHeartbeatRefusal,
  snmpUserRefusal,
} from '@holdfast/api/contract/permissions/programs'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Ability, maySpeakForServices } from '@holdfast/api/contract/policy'
import { redactUrl } from '@holdfast/api/contract/redact-url'
import { type DeviceRule, maxTokens } from '@holdfast/api/contract/tokens'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { isBuiltIn } from '../built-in-programs.ts'
import type { Actor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import { endless } from '../session-life.ts'
import type { StoredSnmpUser } from '../source-table.ts'
import { snmpUserOf } from '../sources.ts'
import { storeSource } from '../store-setting.ts'
import { addMembers, groupLike, setMemberRole } from './channels.ts'
import { closeHistory } from './closed-history.ts'
import { demandManager } from './members.ts'
import { setOwner } from './ownership.ts'
import { addPerson, demandRank, personOf } from './people.ts'
import { removeSession } from './session-locations.ts'

interface NewToken {
  id: string
  /** SHA-256, hex. */
  hash: string
  /** Null: it is good until it is revoked. */
  lifeMs: number | null
}

export interface PushCa {
  pem: string
  /** SHA-256 of each certificate, for the audit log. */
  fingerprints: string[]
}

export function demandProgramManager(applying: Applying, actor: Actor): void {
  const by = applying.directory.people.get(actor.id)
  if (by === undefined || !maySpeakForServices(by.role))
    refuse('forbidden', 'Only owners and security officers can create tokens for programs.')
}

export function programOf(applying: Applying, id: string): PersonRecord {
  const person = personOf(applying, id)
  return person.can === null ? refuse('conflict', `${person.name} is not a program with tokens.`) : person
}

const tokensOf = ({ directory }: Applying, { id }: Pick<PersonRecord, 'id'>) => directory.sessionsOf(id)

/** @returns when it ends, ms since 1970; null: never */
function insertToken(applying: Applying, personId: string, { id, hash, lifeMs }: NewToken): number | null {
  if (lifeMs !== null && !(Number.isSafeInteger(lifeMs) && lifeMs > 0))
    refuse('bad-request', "A token's lifetime must be a positive number of ms, or unlimited.")
  const expiresAt = lifeMs === null ? null : applying.at + lifeMs
  applying.run(
    "INSERT INTO session (id, personId, tokenHash, userAgent, remote, createdAt, expiresAt) VALUES (?, ?, ?, '', '', ?, ?)",
    id,
    personId,
    hash,
    applying.at,
    expiresAt ?? endless,
  )
  applying.changed('session', id)
  return expiresAt
}

const create: Handler<{
  id: string
  name: string
  displayName: string
  /** Ids. */
  channels: string[]
  can: Ability[]
  networks: string[]
  pushTo?: string | undefined
  isLog?: boolean | undefined
  encoding?: string | undefined
  token: NewToken
}> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const { id, name, displayName, can, networks, pushTo = null } = p
  const channels = p.channels.map((channel) => groupLike(applying, channel))
  for (const channel of channels) demandManager(applying, channel, actor)
  const account = { id, name, displayName, role: 'member', kind: 'service' } as const
  addPerson(applying, { ...account, passwordHash: null, mustChange: false }, actor)
  // Before it is in a channel, which settles what it reads there.
  const facts = [can.join(' '), networks.join(' '), pushTo]
  applying.run('UPDATE person SET can = ?, networks = ?, pushTo = ? WHERE id = ?', ...facts, id)
  applying.changed('person', id)
  setOwner(applying, id, actor)
  const isDevice = can.includes('device')
  const isSupported = coreSupports(applying.directory, 'sourceWordings')
  const chosen = isSupported ? { isLog: p.isLog, encoding: p.encoding } : {}
  storeSource(applying, id, {
    channels: p.channels,
    ...chosen,
    ...(isDevice && { keysSpanTopics: false, version: 1 }),
    // A member of the previous release makes this device a log when it is updated, and all members must agree.
    ...(isDevice && !isSupported && { isLog: true }),
  })
  const expiresAt = insertToken(applying, id, p.token)
  for (const channel of channels) {
    addMembers(applying, { id: channel.id, members: [id], groups: [] }, actor)
    if (channel.kind === 'announcement' && can.includes('post'))
      setMemberRole(applying, { id: channel.id, person: id, role: 'poster' }, actor)
    if (pushTo !== null) deliverFromNow(applying, channel.id, id)
  }
  const shownUrl = pushTo && redactUrl(pushTo)
  applying.audit(actor, {
    action: 'token.created',
    target: id,
    detail: {
      name,
      token: p.token.id,
      can,
      channels: p.channels,
      networks,
      pushTo: shownUrl,
      expiresAt,
      ...(chosen.isLog !== undefined && { isLog: chosen.isLog }),
      ...(chosen.encoding !== undefined && { encoding: chosen.encoding }),
    },
  })
}

/** What is sent to another server begins with the next message. */
function deliverFromNow(applying: Applying, channelId: string, personId: string): void {
  const { channels, people } = applying.directory
  const [channel, person] = [channels.get(channelId), people.get(personId)]
  applying.run(
    'INSERT INTO mark (channelNo, personNo, delivered) VALUES (?, ?, ?) ON CONFLICT DO NOTHING',
    channel?.no,
    person?.no,
    channel?.head,
  )
}

const rotate: Handler<{ program: string; token: NewToken; overlapMs: number }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const program = programOf(applying, p.program)
  if (program.isPaused && p.overlapMs > 0)
    refuse(
      'conflict',
      msg`The previous owner of ${program.name} could read with its token during an overlap. Let the previous tokens expire immediately.`,
    )
  closeHistory(applying, program, actor)
  const until = applying.at + Math.max(0, p.overlapMs)
  for (const { id, expiresAt } of tokensOf(applying, program)) {
    if (until <= applying.at) removeSession(applying, id)
    else if (expiresAt > until) {
      applying.run('UPDATE session SET expiresAt = ? WHERE id = ?', until, id)
      applying.changed('session', id)
    }
  }
  if (tokensOf(applying, program).length >= maxTokens)
    refuse('too-many', `${program.name} has ${maxTokens} tokens; revoke one first.`)
  const expiresAt = insertToken(applying, program.id, p.token)
  // The actor is the person who knows the new token.
  setOwner(applying, program.id, actor)
  applying.audit(actor, {
    action: 'token.rotated',
    target: program.id,
    detail: { name: program.name, token: p.token.id, expiresAt, othersUntil: until },
  })
}

const revoke: Handler<{ program: string; token?: string | undefined }> = (applying, p, actor) => {
  const program = programOf(applying, p.program)
  demandRank(applying, actor, program)
  const ended = tokensOf(applying, program).filter(({ id }) => p.token === undefined || id === p.token)
  if (ended.length === 0) refuse('not-found', `${program.name} has no such token.`)
  for (const { id } of ended) removeSession(applying, id)
  applying.audit(actor, {
    action: 'token.revoked',
    target: program.id,
    detail: { name: program.name, tokens: ended.map(({ id }) => id) },
  })
}

const setPushCa: Handler<{ program: string; pushCa: PushCa | null }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const { id, name, pushTo } = programOf(applying, p.program)
  if (pushTo === null) refuse('conflict', `${name} is not an outgoing webhook.`)
  applying.run('UPDATE person SET pushCa = ? WHERE id = ?', p.pushCa?.pem ?? null, id)
  applying.changed('person', id)
  applying.audit(actor, {
    action: 'token.ca-changed',
    target: id,
    detail: { name, fingerprints: p.pushCa?.fingerprints ?? [] },
  })
}

const createWithPushCa: Handler<Parameters<typeof create>[1] & { pushTo: string; pushCa: PushCa }> = (
  applying,
  p,
  actor,
) => {
  create(applying, p, actor)
  setPushCa(applying, { program: p.id, pushCa: p.pushCa }, actor)
}

const setSnmpUser: Handler<{ program: string; user: StoredSnmpUser | null }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const { id, name, can } = programOf(applying, p.program)
  demand(snmpUserRefusal({ name, can }))
  const user =
    p.user ?? snmpUserOf(applying.directory, id) ?? refuse('not-found', `${name} has no SNMPv3 user.`)
  storeSource(applying, id, { snmpUser: p.user })
  applying.audit(actor, {
    action: p.user === null ? 'token.snmp-user-removed' : 'token.snmp-user-set',
    target: id,
    detail: { name, user: user.view.name, auth: user.view.auth, priv: user.view.priv },
  })
}

const setAlarmRule: Handler<{ program: string; alarmRule: DeviceRule | null }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const program = programOf(applying, p.program)
  demand(rulesRefusal(program))
  const { alarmRule: rule } = p
  storeSource(applying, program.id, { alarmRule: rule })
  applying.audit(actor, {
    action: rule === null ? 'token.alarm-rule-removed' : 'token.alarm-rule-set',
    target: program.id,
    detail: {
      name: program.name,
      ...(rule && { ...rule.ack, minPriority: rule.minPriority }),
      ...(rule?.keepsPriority && { keepsPriority: true }),
    },
  })
}

const createWithAlarmRule: Handler<Parameters<typeof create>[1] & { alarmRule: DeviceRule }> = (
  applying,
  p,
  actor,
) => {
  demand(rulesRefusal(p))
  create(applying, p, actor)
  setAlarmRule(applying, { program: p.id, alarmRule: p.alarmRule }, actor)
}

const setHeartbeat: Handler<{ program: string; expectEveryMs: number | null }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const { id, name, can } = programOf(applying, p.program)
  demand(setHeartbeatRefusal({ name, can, isBuiltIn: isBuiltIn(applying.directory, id) }))
  const { expectEveryMs: everyMs } = p
  storeSource(applying, id, { heartbeatEveryMs: everyMs, heartbeatSetAt: applying.at })
  applying.audit(actor, {
    action: everyMs === null ? 'token.heartbeat-removed' : 'token.heartbeat-set',
    target: id,
    detail: { name, ...(everyMs !== null && { expectEveryMs: everyMs }) },
  })
}

const createWithHeartbeat: Handler<
  Parameters<typeof create>[1] & { expectEveryMs: number; alarmRule?: DeviceRule | undefined }
> = (applying, { alarmRule, expectEveryMs, ...p }, actor) => {
  demand(setHeartbeatRefusal(p))
  if (alarmRule) createWithAlarmRule(applying, { ...p, alarmRule }, actor)
  else create(applying, p, actor)
  setHeartbeat(applying, { program: p.id, expectEveryMs }, actor)
}

const setNetworks: Handler<{ program: string; networks: string[] }> = (applying, p, actor) => {
  demandProgramManager(applying, actor)
  const { id, name, can, networks: previous } = programOf(applying, p.program)
  demand(addressesRefusal({ name, can }))
  applying.run('UPDATE person SET networks = ? WHERE id = ?', p.networks.join(' '), id)
  applying.changed('person', id)
  applying.audit(actor, {
    action: 'token.networks-set',
    target: id,
    detail: { name, networks: p.networks, previous },
  })
}

export const tokenHandlers = {
  'token.create': { apply: create, by: 'person' },
  'token.rotate': { apply: rotate, by: 'person' },
  'token.revoke': { apply: revoke, by: 'person' },
  'token.createWithPushCa': { apply: createWithPushCa, by: 'person' },
  'token.setPushCa': { apply: setPushCa, by: 'person' },
  'token.setSnmpUser': { apply: setSnmpUser, by: 'person' },
  'token.createWithAlarmRule': { apply: createWithAlarmRule, by: 'person' },
  'token.setAlarmRule': { apply: setAlarmRule, by: 'person' },
  'token.createWithHeartbeat': { apply: createWithHeartbeat, by: 'person' },
  'token.setHeartbeat': { apply: setHeartbeat, by: 'person' },
  'token.setNetworks': { apply: setNetworks, by: 'person' },
} satisfies Handlers
