/** Commands for property tests: mostly sensible ones over few names, so that they meet, and some that make no sense. */

import { memberRoles } from '@holdfast/api/contract/names'
import * as fc from 'fast-check'
import type { RepairName } from '../upgrade/repairs/repairs.ts'
import { alarmPolicyPayloads } from './alarm-policy-command-fixture.ts'
import { spanOf } from './alarms/timeline-spans.ts'
import { alertPayloads } from './alert-command-fixture.ts'
import { auditPayloads } from './audit/command-fixture.ts'
import { auditForwardingPayloads } from './audit/forwarding-fixture.ts'
import { backupPayloads } from './backup-command-fixture.ts'
import { certificatePayloads } from './certificate-command-fixture.ts'
import { clusterPayloads, rolloutPayloads } from './cluster-command-fixture.ts'
import { type Actor, type commandTypes, systemActor } from './commands.ts'
import { edgePayloads, orThroughEdge } from './edges-fixture.ts'
import type { ControlName as StateName } from './handlers.ts'
import { providerPayloads } from './identities/command-fixture.ts'
import { importPayloads } from './imports/import-fixture.ts'
import { owner } from './machine-fixture.ts'
import { profilePayloads } from './profile-command-fixture.ts'
import { siteUpdatePayloads } from './site-update-fixture.ts'
import { tokenPayloads } from './token-command-fixture.ts'
import { authority, byId, channelId, channels, hash, line, pick, retentionMs } from './value-fixture.ts'

const people = 6
const groups = 3

const personId = pick('p', people)
const groupId = pick('g', groups)
const deviceId = pick('d', 3)
const sessionId = pick('s', 4)
const factorId = pick('fa', 3)
const fileId = pick('f', 3)
const name = fc.constantFrom('olga', 'anna', 'ben', 'cara', 'dora', 'eva')
const members = fc.uniqueArray(personId, { maxLength: 3 })
const actor: fc.Arbitrary<Actor> = fc.oneof(
  { weight: 7, arbitrary: fc.constant(owner) },
  { weight: 1, arbitrary: fc.constant(systemActor) },
  { weight: 3, arbitrary: personId.map((id) => ({ id, name: id, remote: '10.0.0.1' })) },
)
const role = fc.constantFrom('owner', 'security', 'operator', 'helpdesk', 'auditor', 'member')

const session = fc.record(
  {
    id: sessionId,
    personId,
    tokenHash: hash,
    deviceId: fc.option(deviceId),
    userAgent: line,
    remote: line,
    expiresAt: fc.integer({ min: 0, max: retentionMs }),
    browser: fc.constantFrom('b1', 'b2'),
    origin: line,
    shownOn: deviceId,
  },
  { requiredKeys: ['id', 'personId', 'tokenHash', 'deviceId', 'userAgent', 'remote', 'expiresAt'] },
)
const certificate = fc.record({ pem: line, serial: hash, expiresAt: fc.nat() })
const membership = {
  id: channelId,
  members,
  groups: fc.uniqueArray(groupId, { maxLength: 2 }),
}

type ControlName = StateName | RepairName

/** A payload for every control command; the type makes sure that none is forgotten. */
const payloads: Record<ControlName, fc.Arbitrary<unknown>> = {
  'person.add': fc.record({
    id: personId,
    name,
    displayName: line,
    role,
    kind: fc.constantFrom('person', 'service'),
    passwordHash: fc.option(hash),
    mustChange: fc.boolean(),
  }),
  'person.update': fc.record({ id: personId, displayName: line }),
  'person.setRole': fc.record({ id: personId, role }),
  'person.suspend': byId(personId),
  'person.resume': byId(personId),
  'person.unlock': byId(personId),
  'person.eraseAndKeepName': byId(personId),
  'person.resumeBuiltIn': fc.constant({}),
  'channel.reviewMemberships': fc.constant({}),
  'ownership.record': fc.constant({}),
  'person.scrubErased': fc.constant({}),
  'person.endSessions': byId(personId),
  'person.setPassword': fc.record({
    id: personId,
    passwordHash: hash,
    mustChange: fc.boolean(),
    keepSession: fc.option(sessionId),
  }),
  'person.changePassword': fc.record({
    passwordHash: hash,
    session: sessionId,
    keep: fc.option(fc.constant([])),
  }),
  'person.confirm': fc.record({ id: personId, updatedAt: fc.integer({ min: 1000, max: 1030 }) }),
  ...tokenPayloads,
  ...profilePayloads,
  'group.create': fc.record({ id: groupId, name, description: line, members }),
  'group.update': fc.record({ id: groupId, name }, { requiredKeys: ['id'] }),
  'group.remove': byId(groupId),
  'group.addMembers': fc.record({ id: groupId, members }),
  'group.removeMembers': fc.record({ id: groupId, members }),
  'channel.create': fc.record({
    id: channelId,
    kind: fc.constantFrom('group', 'open', 'announcement'),
    name,
    topic: line,
    directKey: fc.constant(null),
    retentionDays: fc.option(fc.integer({ min: 1, max: 30 })),
    members,
    groups: fc.uniqueArray(groupId, { maxLength: 2 }),
  }),
  'channel.direct': fc.record({
    id: channelId,
    people: fc.tuple(personId, personId),
    retentionDays: fc.constant(null),
  }),
  'channel.update': fc.record(
    {
      id: channelId,
      name,
      topic: line,
      fileRetentionDays: fc.option(fc.integer({ min: 1, max: 30 })),
    },
    { requiredKeys: ['id'] },
  ),
  'channel.archive': fc.record({ id: channelId, archived: fc.boolean() }),
  'channel.addMembers': fc.record(membership),
  'channel.removeMembers': fc.record(membership),
  'channel.setMemberRole': fc.record({
    id: channelId,
    person: personId,
    role: fc.constantFrom(...memberRoles),
  }),
  'channel.join': byId(channelId),
  'channel.leave': byId(channelId),
  'message.pin': fc.record({
    channel: channelId,
    seq: fc.integer({ min: 0, max: 10 }),
    pinned: fc.boolean(),
  }),
  'message.setAside': fc.record({
    node: line,
    messages: fc.array(
      fc.record({
        from: personId,
        channel: channelId,
        id: hash,
        body: line,
        priority: fc.nat(2),
        at: fc.nat(),
      }),
      { maxLength: 3 },
    ),
  }),
  'file.key': fc.record({ secret: line, recipient: fc.constantFrom('age1a', 'age1b') }),
  'file.seal-key': fc.record({ secret: line, recipient: fc.constantFrom('age1a', 'age1b') }),
  'file.renew-key': fc.record({ secret: line, recipient: fc.constantFrom('age1a', 'age1b') }),
  'file.rewrapped': fc.record({ node: line, files: fc.nat() }),
  'file.add': fc.record(
    {
      id: fileId,
      size: fc.nat(),
      digest: hash,
      name: line,
      type: fc.constant('text/plain'),
      preview: fileId,
      held: fc.constant('Test.Eicar'),
    },
    { requiredKeys: ['id', 'size', 'digest', 'name', 'type'] },
  ),
  'file.forget': fc.record({ ids: fc.array(fileId, { maxLength: 2 }) }),
  'file.repaired': fc.record({ id: fileId, node: line }),
  'file.decide': fc.record({ id: fileId, isReleased: fc.boolean() }),
  'file.expire': fc.record({ channel: channelId }),
  'file.remove': fc.record({ id: fileId, entry: hash }),
  'preference.setLanguage': fc.record({ language: fc.constantFrom(null, 'de' as const) }),
  'preference.setQuietHours': fc.record({
    quietHours: fc.constantFrom(null, { from: '22:00', to: '06:00', timeZone: 'UTC' }),
  }),
  'alarm.record': fc.record({
    records: fc.array(
      fc.record({
        alarm: hash,
        event: fc.constant('sent' as const),
        detail: fc.constant({ node: 'node1' }),
        spans: fc.array(fc.nat().map((at) => spanOf(at, [1]))),
      }),
      { maxLength: 2 },
    ),
  }),
  'alarm.createSender': fc.constant({}),
  'alarm.expire': fc.record({ ids: fc.array(hash, { maxLength: 2 }) }),
  'message.expireOrphans': fc.constant({}),
  'message.expireUndelivered': fc.constant({}),
  'message.settle': fc.record({ ids: fc.array(hash, { maxLength: 3 }) }),
  'channel.expire': fc.record({ id: channelId, floor: fc.integer({ min: 0, max: 12 }) }),
  'grant.create': fc.record({
    id: pick('gr', 3),
    hash,
    action: fc.constantFrom('people.erase', 'else'),
    input: fc.jsonValue(),
    uses: fc.integer({ min: 0, max: 2 }),
    lifeMs: fc.constantFrom(-1, retentionMs, 'x'),
  }),
  'grant.revoke': byId(pick('gr', 3)),
  'grant.use': byId(pick('gr', 3)),
  'device.enrol': fc.record({
    id: deviceId,
    personId,
    name: line,
    platform: line,
    thumbprint: hash,
    publicKey: line,
    certificate: fc.option(certificate),
  }),
  'pager.add': fc.record({
    id: deviceId,
    name: line,
    thumbprint: hash,
    credentialHash: hash,
    isApproved: fc.boolean(),
    session: sessionId,
  }),
  'pager.test': byId(deviceId),
  'device.approve': fc.record({ id: deviceId, certificate }),
  'device.revoke': fc.record({ id: deviceId, reason: line }),
  'device.setOfflineAlert': fc.record({ id: deviceId, minutes: fc.constantFrom(null, 5) }),
  'device.recordConnections': fc.record({
    connections: fc.array(
      fc.record({
        deviceId,
        startedAt: fc.nat(3),
        endedAt: fc.option(fc.nat()),
        ...{ address: line, node: line, site: line, client: line },
      }),
      { maxLength: 2 },
    ),
    sites: fc.array(fc.record({ personId, site: line }), { maxLength: 2 }),
  }),
  'device.addKey': fc.record({ id: deviceId, thumbprint: hash, origin: line, session: sessionId }),
  'device.update': fc.record(
    { id: deviceId, name: line, site: line, tags: fc.array(line, { maxLength: 2 }) },
    { requiredKeys: ['id'] },
  ),
  'factor.add': fc.record({
    relyingParty: fc.constant(null),
    drift: fc.constant(0),
    id: factorId,
    kind: fc.constantFrom('code', 'passkey'),
    name: line,
    key: hash,
    credentialId: fc.option(hash),
    counter: fc.nat(3),
    keepSession: sessionId,
  }),
  'factor.use': fc.record({ id: factorId, counter: fc.nat(5), ahead: fc.constantFrom(-2, 0, 1, 9) }),
  'factor.remove': byId(factorId),
  'factor.useRecoveryCode': fc.record({ codeHash: fc.constantFrom('h1', 'h2', 'h3') }),
  'factor.dropPassword': fc.record({ keepSession: sessionId }),
  'factor.renewRecoveryCodes': fc.record({ codeHashes: fc.array(fc.noBias(fc.uuid()), { maxLength: 3 }) }),
  'factor.ask': fc.record({ people: members }),
  'factor.reset': byId(personId),
  'factor.keepKey': fc.record({ sealed: line, before: fc.option(line) }),
  'session.create': session,
  'session.end': fc.record({ id: sessionId, reason: line }),
  'session.prove': byId(sessionId),
  'session.shown': fc.record({ id: sessionId, device: deviceId }),
  'session.used': fc.record({ ids: fc.array(sessionId, { maxLength: 3 }) }),
  ...alertPayloads,
  ...auditForwardingPayloads,
  ...alarmPolicyPayloads,
  ...providerPayloads,
  ...importPayloads,
  'notice.seen': fc.record({ upTo: fc.nat({ max: 50 }) }),
  'session.sweep': fc.record({ ids: fc.array(sessionId, { maxLength: 3 }) }),
  'login.failed': fc.record({
    name,
    personId: fc.option(personId),
    count: fc.constant(1),
  }),
  'auth.recover': fc.record({
    personId,
    codeHash: fc.constantFrom('h1', 'h2', 'h3'),
    passwordHash: hash,
    session,
  }),
  // A code is random: never the same for two people.
  'auth.renewRecoveryCodes': fc.tuple(personId, fc.integer({ min: 0, max: 3 })).map(([id, count]) => ({
    personId: id,
    codeHashes: Array.from({ length: count }, (_, index) => `${id} ${index}`),
  })),
  'facility.create': fc.constant({}),
  'security.event': fc.record({
    action: fc.constant('access.refused'),
    target: line,
    detail: fc.constant({}),
  }),
  'audit.used': fc.record({ action: fc.constant('audit.searched'), detail: fc.constant({}) }),
  ...auditPayloads,
  ...backupPayloads,
  ...clusterPayloads,
  ...certificatePayloads,
  ...edgePayloads,
  ...rolloutPayloads,
  ...siteUpdatePayloads,
  'settings.update': fc.record({
    version: fc.integer({ min: 0, max: 3 }),
    policy: fc.record({
      deviceRequired: fc.boolean(),
      factorRules: fc.constantFrom({}, { owner: 'factor' }, { member: 'passkey' }),
    }),
    facility: fc.option(line),
  }),
  'copy.noted': fc.record({ action: fc.constantFrom('found', 'kept'), address: line }),
  'copy.renewed': fc.record({
    // Rarely another one, for it takes all nodes and sessions away.
    node: fc.record({
      id: fc.constantFrom('n_1', 'n_1', 'n_1', 'n_1', 'n_1', 'n_3'),
      name: line,
      fingerprint: line,
      certificate: line,
    }),
    by: line,
  }),
  'state.lostChange': fc.record({
    node: line,
    change: fc.record({
      id: hash,
      action: line,
      target: fc.oneof(personId, groupId, channelId, deviceId),
      at: fc.integer({ min: 1000, max: 1030 }),
      by: name,
      detail: fc.constant({}),
      withdrawals: fc.array(
        fc.record({
          kind: fc.constantFrom(
            ...['suspension', 'erasure', 'password', 'recoveryCodes', 'factors', 'sessions', 'device'],
            ...['group', 'groupMember', 'channelMember', 'channelGroup', 'channelRole', 'role'],
          ),
          person: personId,
          group: groupId,
          role: fc.constant('member'),
          hash: fc.option(hash),
        }),
        { maxLength: 3 },
      ),
    }),
  }),
  'state.wentBack': fc.record({
    lost: fc.dictionary(channelId, fc.tuple(fc.nat(), fc.nat()), { maxKeys: 2 }),
    again: fc.option(hash),
    fork: fc.record({ id: hash, sureUntil: fc.option(fc.nat()) }),
  }),
  'ca.replace': fc.record({
    certificate: fc.constantFrom('ca1', 'ca2', ''),
    bridge: fc.constant('bridge'),
    former: fc.constant('ca0'),
    domain: fc.constantFrom('a.internal', 'b.internal'),
    fingerprint: hash,
    lifeMs: fc.constantFrom(-1, 0, retentionMs),
  }),
  'ca.end': fc.record({ lifeMs: fc.constantFrom(-1, 0, retentionMs) }),
  'node.diskKey': fc.record({
    node: line,
    name: line,
    event: fc.constantFrom('shown' as const, 'saved' as const),
  }),
  'node.power': fc.record({
    node: line,
    name: line,
    action: fc.constantFrom('reboot' as const, 'shutdown' as const),
  }),
  'node.restart': fc.record({ node: line, name: line, force: fc.boolean() }),
  'ca.trusted': fc.record({ session: sessionId, ca: authority }),
  'settings.node': fc.record({ node: line, settings: fc.constant({}) }),
  'time.confirm': fc.record({ at: fc.integer({ min: 0, max: retentionMs }) }),
  'time.tell': fc.record({
    node: fc.constantFrom('n_1', 'n_2', 'n_3'),
    now: fc.integer({ min: 0, max: retentionMs }),
    certain: fc.integer({ min: 0, max: retentionMs }),
  }),
}

const seq = fc.integer({ min: 0, max: 10 })
const channelNo = fc.integer({ min: 0, max: channels })
const personNo = fc.integer({ min: 0, max: people })
const clientId = fc.integer({ min: 1, max: 12 }).map((n) => `m${n}`)
const body = fc.constantFrom('hello', 'x', 'line\nbreak', '"quoted"', '😀'.repeat(20))

const messageParts = [
  fc.constant(0),
  channelNo,
  personNo,
  clientId,
  body,
  fc.integer({ min: 0, max: 2 }),
  fc.option(seq, { freq: 4 }),
] as const
const files = fc.array(fileId, { minLength: 1, maxLength: 3 })
const message = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(...messageParts) },
  { weight: 1, arbitrary: fc.tuple(...messageParts, files) },
  { weight: 1, arbitrary: orThroughEdge(fc.tuple(...messageParts, fc.option(files), fc.nat())) },
)
const edit = orThroughEdge(fc.tuple(fc.constant(1), channelNo, personNo, clientId, seq, body))
const remove = orThroughEdge(fc.tuple(fc.constant(2), channelNo, personNo, clientId, seq))
const receipts = fc.tuple(fc.constant(3), fc.array(fc.tuple(channelNo, personNo, seq, seq), { maxLength: 4 }))
const seen = fc.tuple(
  fc.constant(5),
  fc.array(fc.tuple(personId, fc.nat()), { maxLength: 2 }),
  fc.array(fc.tuple(deviceId, fc.nat()), { maxLength: 2 }),
)
const controlOf = (names: readonly ControlName[]) =>
  fc
    .constantFrom(...names)
    .chain((each) => fc.tuple(fc.constant(4), fc.constant(each), actor, payloads[each]))

const namesOf = (group: Partial<typeof payloads>) => Object.keys(group) as ControlName[]
const controlNames = namesOf(payloads)
const plainCommands: Record<Exclude<keyof typeof commandTypes, 'control'>, fc.Arbitrary<unknown>> = {
  message,
  edit,
  delete: remove,
  marks: receipts,
  seen,
}
/** Each kind of command by itself, under its type's or its own name. */
export const commandKinds = new Map<string, fc.Arbitrary<unknown>>([
  ...Object.entries(plainCommands),
  ...controlNames.map((each) => [each, controlOf([each])] as const),
])

/** They have weights of their own, because they work only together. */
const apart = new Set([auditPayloads, clusterPayloads, rolloutPayloads].flatMap(namesOf))
/** What makes people and channels exist, so that the others have something to act on. */
const founding = [
  'person.add',
  'channel.create',
  'channel.addMembers',
  'group.create',
  'channel.direct',
] as const

/** Commands as a well-behaved node proposes them; many are refused all the same. */
export const sensibleCommand: fc.Arbitrary<unknown> = fc.oneof(
  { weight: 8, arbitrary: message },
  { weight: 2, arbitrary: edit },
  { weight: 2, arbitrary: remove },
  { weight: 1, arbitrary: receipts },
  { weight: 1, arbitrary: seen },
  { weight: 5, arbitrary: controlOf(founding) },
  { weight: 8, arbitrary: controlOf(controlNames.filter((each) => !apart.has(each))) },
  { weight: 4, arbitrary: controlOf(namesOf(clusterPayloads)) },
  { weight: 2, arbitrary: controlOf(namesOf(rolloutPayloads)) },
  { weight: 1, arbitrary: controlOf(namesOf(auditPayloads)) },
)

/** Anything that is JSON, and what nearly is a command. */
export const brokenCommand: fc.Arbitrary<unknown> = fc.oneof(
  fc.jsonValue(),
  fc.tuple(fc.integer({ min: -1, max: 7 }), fc.jsonValue(), fc.jsonValue(), fc.jsonValue()),
  fc
    .tuple(fc.constantFrom(...controlNames, '__proto__', 'constructor', 'toString'), actor, fc.jsonValue())
    .map((rest) => [4, ...rest]),
  controlOf(controlNames).chain(([type, each, by, payload]) =>
    fc.tuple(fc.constant(type), fc.constant(each), fc.constant(by), damaged(payload)),
  ),
  fc.oneof(message, edit, remove, receipts, seen).chain((command) => damaged(command)),
)

/** The value with one of its fields replaced by something else or gone. */
function damaged(value: unknown): fc.Arbitrary<unknown> {
  if (typeof value !== 'object' || value === null) return fc.jsonValue()
  const keys = Object.keys(value)
  if (keys.length === 0) return fc.jsonValue()
  return fc.tuple(fc.constantFrom(...keys), fc.option(fc.jsonValue())).map(([key, other]) => {
    const copy = (Array.isArray(value) ? [...value] : { ...value }) as Record<string, unknown>
    if (other === null && !Array.isArray(copy)) delete copy[key]
    else copy[key] = other
    return copy
  })
}
