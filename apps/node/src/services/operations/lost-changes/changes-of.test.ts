import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, onTestFinished, test } from 'vitest'
import type { AuditRow } from '../../../data/audit-files/segment-format.ts'
import type { Passwords } from '../../../data/displaced-audit.ts'
import { type Actor, commandTypes, systemActor } from '../../../state/commands.ts'
import {
  auditFault,
  contentOf,
  idOf,
  owner,
  ownerId,
  rowsOf,
  storedDirectory,
  TestMachine,
} from '../../../state/machine-fixture.ts'
import { alertTextLimits } from '../alerts/alert-texts.ts'
import { lostChangesText, type RecordedChange } from './alert-text.ts'
import { changesOf } from './changes-of.ts'

const [anna, ben, cara, program] = [2, 3, 4, 9].map((n) => idOf('p', n)) as [string, string, string, string]
const [privateChannel, announcements, group] = [idOf('c', 1), idOf('c', 3), idOf('g', 1)]
const as = (id: string): Actor => ({ id, name: id, remote: '' })
const password = (id: string, passwordHash: string) => ({
  id,
  passwordHash,
  mustChange: false,
  keepSession: null,
})
type Step = [name: string, payload: unknown, actor?: Actor]

/** Two timelines of one facility. Each step is later than all before it, on either timeline. */
function fork() {
  let at = 5000
  const run = (machine: TestMachine, steps: Step[]) => {
    for (const [name, payload, actor = owner] of steps) {
      const [outcome] = machine.apply([[commandTypes.control, name, actor, payload]], ++at).outcomes
      expect(outcome).not.toHaveProperty('refused')
    }
  }
  const [lost, kept] = [0, 1].map(() => {
    const machine = new TestMachine().setUp().populate()
    onTestFinished(() => machine[Symbol.dispose]())
    const token = { id: idOf('s', 9), hash: 'bot', lifeMs: null }
    const bot = { id: program, name: 'bot', displayName: 'bot', channels: [], can: ['read'], networks: [] }
    machine.control('token.create', { ...bot, token })
    machine.control('channel.setMemberRole', { id: privateChannel, person: ben, role: 'manager' })
    return machine
  }) as [TestMachine, TestMachine]
  const shared = lost.db.prepare('SELECT max(seq) FROM audit_event').pluck().get()
  const recorded = () =>
    kept.db
      .prepare<[], string>("SELECT event FROM audit_event WHERE action LIKE 'state.change-%' ORDER BY seq")
      .pluck()
      .all()
      .map((event) => JSON.parse(event) as RecordedChange)
  return {
    kept,
    lost,
    recorded,
    lose: (...steps: Step[]) => run(lost, steps),
    decide: (...steps: Step[]) => run(kept, steps),
    person: (id: string) => kept.machine.directory.people.get(id),
    hashOf: (id: string) => kept.db.prepare('SELECT passwordHash FROM person WHERE id = ?').pluck().get(id),
    alert: () => inEnglish(lostChangesText(recorded(), kept.machine.directory)),
    /** @param count of the lost events that the reporting node has */
    report: async (passwords: Passwords = {}, count = 1000) => {
      const sql = 'SELECT seq, event, hash FROM audit_event WHERE seq > ? ORDER BY seq LIMIT ?'
      const rows = lost.db.prepare<unknown[], AuditRow>(sql).all(shared, count)
      const changes = await changesOf(ReadableStream.from(rows), passwords)
      run(
        kept,
        changes.map((change) => ['state.lostChange', { node: 'node2', change }, systemActor]),
      )
      expect(auditFault(kept.db)).toBeNull()
      expect(contentOf(kept.machine.directory)).toEqual(contentOf(storedDirectory(kept.db)))
    },
  }
}

/** The rows that decide access, without their times. */
function accessOf({ db }: TestMachine) {
  const { group_member, channel_member, channel_group, recovery_code, grant, invitation } = rowsOf(db)
  const all = (sql: string) => db.prepare(sql).all()
  return {
    ...{ group_member, channel_member, channel_group, recovery_code, grant, invitation },
    people: all('SELECT id, name, role, status FROM person'),
    sessions: all('SELECT id FROM session'),
    devices: all('SELECT id, status FROM device'),
  }
}

test.each<Step>([
  ['person.suspend', { id: anna }],
  ['person.eraseAndKeepName', { id: anna }],
  ['person.setRole', { id: ben, role: 'member' }],
  ['person.setRole', { id: cara, role: 'operator' }],
  ['person.endSessions', { id: anna }],
  ['session.end', { id: idOf('s', 1), reason: 'signed out' }],
  ['token.revoke', { program }],
  ['device.revoke', { id: idOf('d', 1), reason: 'stolen' }],
  ['grant.revoke', { id: idOf('gr', 1) }],
  ['invitation.revoke', { id: idOf('iv', 1) }],
  ['group.remove', { id: group }],
  ['group.removeMembers', { id: group, members: [anna] }],
  ['channel.removeMembers', { id: privateChannel, members: [anna], groups: [] }],
  ['channel.removeMembers', { id: announcements, members: [], groups: [group] }],
  ['channel.setMemberRole', { id: privateChannel, person: ben, role: 'member' }],
])('a lost %s is applied again and audited: %j', async (name, payload) => {
  const { lost, kept, lose, report, recorded } = fork()
  lose([name, payload])
  expect(accessOf(kept)).not.toEqual(accessOf(lost))
  await report()
  expect(accessOf(kept)).toEqual(accessOf(lost))
  expect(recorded()).toMatchObject([
    { action: 'state.change-reapplied', detail: { by: 'olga', node: 'node2' } },
  ])
})

test('a rotated token ends again, although its successor is lost', async () => {
  const { kept, lose, report } = fork()
  lose(['token.rotate', { program, token: { id: idOf('s', 10), hash: 'new', lifeMs: null }, overlapMs: 0 }])
  await report()
  expect(kept.machine.directory.sessionsOf(program)).toEqual([])
})

test('a withdrawal that staff reversed stays reversed, whichever timeline has the reversal', async () => {
  const { kept, lose, decide, report, person } = fork()
  const membership = { id: privateChannel, members: [anna, ben], groups: [] }
  lose(['person.suspend', { id: anna }], ['person.resume', { id: anna }], ['person.suspend', { id: ben }])
  lose(['channel.removeMembers', membership])
  decide(['person.suspend', { id: ben }], ['person.resume', { id: ben }])
  decide(['channel.addMembers', { ...membership, members: [anna] }])
  await report()
  // A node that knows only the suspension returns later.
  await report({}, 1)
  expect([person(anna)?.status, person(ben)?.status]).toEqual(['active', 'active'])
  expect(kept.machine.directory.sessionsOf(anna)).toEqual([])
  const members = kept.machine.directory.channels.get(privateChannel)?.members
  expect([members?.has(2), members?.has(3)]).toEqual([true, false])
})

test('a second report does not repeat a withdrawal that was applied again and then reversed', async () => {
  const { lose, decide, report, person, recorded } = fork()
  lose(['person.suspend', { id: anna }])
  await report()
  decide(['person.resume', { id: anna }])
  await report()
  expect(person(anna)?.status).toBe('active')
  expect(recorded()).toHaveLength(1)
})

test('a demoted owner cannot keep the role by confirming it after the rollback', async () => {
  const { lose, decide, report, person } = fork()
  lose(['person.setRole', { id: cara, role: 'member' }])
  decide(['person.setRole', { id: cara, role: 'owner' }, as(cara)])
  await report()
  expect(person(cara)?.role).toBe('member')
})

test('a chosen password is carried over; a reset one, and one whose hash is lost, stop working', async () => {
  const { kept, lose, report, hashOf } = fork()
  lose(['person.setPassword', password(anna, 'new'), as(anna)])
  lose(['person.setPassword', password(ben, 'reset')], ['person.setPassword', password(ben, 'next'), as(ben)])
  lose(['person.setPassword', password(cara, 'unknown'), as(cara)])
  await report({ [anna]: 'new', [ben]: 'next' })
  expect([anna, ben, cara].map(hashOf)).toEqual(['new', null, null])
  expect(kept.machine.directory.sessionsOf(anna)).toEqual([])
})

test('the recovery codes that ended with a password end again', async () => {
  const { kept, lost, lose, report, hashOf } = fork()
  lose(['person.changePassword', { passwordHash: 'new', session: lost.sessionOf(ownerId), keep: null }])
  await report({ [ownerId]: 'new' })
  expect(hashOf(ownerId)).toBe('new')
  expect(rowsOf(kept.db).recovery_code).toEqual([])
})

test('the last owner keeps the account, and the alert says so and lists the other changes', async () => {
  const { lose, report, person, hashOf, alert } = fork()
  lose(['person.setRole', { id: ben, role: 'owner' }], ['person.suspend', { id: cara }])
  lose(['person.setPassword', password(ownerId, 'new')], ['person.suspend', { id: ownerId }, as(ben)])
  lose(['channel.archive', { id: privateChannel, archived: true }, as(ben)])
  await report()
  expect([person(ownerId)?.status, hashOf(ownerId), person(ben)?.role]).toEqual(['active', 'x', 'helpdesk'])
  expect(alert()).toContain('repeat them now: person.password (Olga); person.suspended (Olga).')
  expect(alert()).toContain('applied again: person.suspended (cara).')
  expect(alert()).toContain(
    'repeat those that you need: person.role (ben); channel.archived (a private channel).',
  )
  expect(alert()).not.toContain('channel1')
})

test('a long list is shortened, so that other nodes receive the whole alert', () => {
  const { kept } = fork()
  const changes = Array.from(
    { length: 200 },
    (_, n): RecordedChange => ({
      action: n % 2 === 0 ? 'state.change-reapplied' : 'state.change-lost',
      target: idOf('p', 1 + (n % 5)),
      detail: { event: '', action: `channel.members-removed-${n % 21}`, at: 0, by: '', node: '', detail: {} },
    }),
  )
  const message = inEnglish(lostChangesText(changes, kept.machine.directory))
  expect(message).toContain('5 × channel.members-removed-0')
  expect(message.length).toBeLessThanOrEqual(alertTextLimits.messageChars)
})

test('events that the log has after all are not reported', async () => {
  const { lost, kept, report, recorded } = fork()
  kept.control('person.unlock', { id: ben })
  for (const each of [lost, kept])
    each.apply([[commandTypes.control, 'person.suspend', owner, { id: anna }]], 2000)
  await report()
  expect(recorded()).toEqual([])
})
