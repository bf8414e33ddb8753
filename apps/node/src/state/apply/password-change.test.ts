import { expect, test } from 'vitest'
import { credentialsOf } from '../credentials.ts'
import { idOf, ownerId, TestMachine } from '../machine-fixture.ts'
import { pagerSessionId } from '../pager-session.ts'

const done = { value: null }
const session = idOf('s', 7)
const [ownPager, thiefsPager, passkey] = [idOf('d', 8), idOf('d', 9), idOf('f', 1)]
const signIn = { personId: ownerId, deviceId: null, userAgent: '', remote: '', expiresAt: 1e12 }

/** The owner has recovery codes and a pager. A thief has added everything that a password can add. */
function robbed(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const must = (name: string, payload: object) =>
    expect(machine.control(name, payload)).toHaveProperty('value')
  must('session.create', { ...signIn, id: session, tokenHash: 'own' })
  for (const id of [ownPager, thiefsPager])
    must('pager.add', { id, name: id, thumbprint: id, credentialHash: id, isApproved: true, session })
  const key = { kind: 'passkey', name: 'key', key: 'k', credentialId: 'c', relyingParty: 'a.internal' }
  must('factor.add', { ...key, id: passkey, counter: 0, drift: 0, keepSession: session })
  for (const [no, can] of [
    [20, 'read'],
    [21, 'post'],
  ] as const) {
    const program = { id: idOf('p', no), name: `can-${can}`, displayName: can, can: [can], networks: [] }
    const token = { id: idOf('s', no), hash: can, lifeMs: null }
    must('token.create', { ...program, channels: [idOf('c', 1)], token })
  }
  machine.db.exec(`
    DELETE FROM "grant"; DELETE FROM invitation;
    INSERT INTO "grant" (id, hash, action, input, createdBy, createdAt, expiresAt, uses) VALUES ('g', 'g', 'cluster.invite', '{}', '${ownerId}', 0, 1e12, 1);
    INSERT INTO invitation (id, hash, createdBy, createdAt, expiresAt) VALUES ('i', 'i', 'olga', 0, 1e12)`)
  return machine
}

function kindsOf({ db, machine: { directory } }: TestMachine): string[] {
  const rows = { all: <T>(sql: string, ...args: unknown[]) => db.prepare(sql).all(...args) as T[] }
  const person = directory.people.get(ownerId)
  return person ? credentialsOf({ rows, directory, at: 0 }, person, session).map(({ kind }) => kind) : []
}

const change = (machine: TestMachine, keep: string[] | null) =>
  machine.control('person.changePassword', { passwordHash: 'new', session, keep })
const recover = (machine: TestMachine) =>
  machine.control('auth.recover', {
    ...{ personId: ownerId, codeHash: 'h1', passwordHash: 'recovered' },
    session: { ...signIn, id: idOf('s', 30), tokenHash: 'recovered' },
  })
const noticesOf = ({ db }: TestMachine) =>
  db.prepare('SELECT kind FROM notice WHERE personId = ?').pluck().all(ownerId)
const all = ['passkey', 'pager', 'pager', 'token', 'invitation', 'grant', 'staff', 'staff']

test('regression: a password change ends the recovery codes, and every credential that is not kept', () => {
  using machine = robbed()
  expect(kindsOf(machine)).toEqual(all)
  expect(change(machine, [ownPager])).toEqual(done)
  expect(kindsOf(machine)).toEqual(['pager'])
  const { sessions } = machine.machine.directory
  const ids = [session, pagerSessionId(ownPager), idOf('s', 21), pagerSessionId(thiefsPager), idOf('s', 20)]
  expect(ids.map((id) => sessions.has(id))).toEqual([true, true, true, false, false])
  expect(recover(machine)).toMatchObject({ refused: ['wrong-credentials', expect.any(String)] })
  expect(noticesOf(machine)).toEqual(expect.arrayContaining(['factor-removed', 'recovery-codes-voided']))
})

test('a change that names nothing to keep ends only the recovery codes', () => {
  using machine = robbed()
  expect(change(machine, null)).toEqual(done)
  // The staff were appointed with an earlier password now.
  expect(kindsOf(machine)).toEqual(all.filter((kind) => kind !== 'staff'))
  expect(recover(machine)).toHaveProperty('refused')
})

test('a first password ends nothing, because no previous one could be stolen', () => {
  using machine = robbed()
  expect(machine.control('factor.dropPassword', { keepSession: session })).toEqual(done)
  expect(change(machine, [])).toEqual(done)
  expect(kindsOf(machine)).toEqual(all.filter((kind) => kind !== 'staff'))
  expect(recover(machine)).toEqual(done)
})

test('regression: a recovery code removes the passkeys, which would sign in without the new password', () => {
  using machine = robbed()
  expect(recover(machine)).toEqual(done)
  expect(machine.machine.directory.people.get(ownerId)?.factors).toEqual([])
  expect(noticesOf(machine)).toContain('factor-removed')
})
