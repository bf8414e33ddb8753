import { expect, test } from 'vitest'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

const anna = idOf('p', 2)
const done = { value: null }
const refused = (code: string) => ({ refused: [code, expect.any(String)] })
const id = idOf('gr', 11)
const grant = { id, hash: 'h1', action: 'people.erase', input: { id: anna }, uses: 2, lifeMs: 1000 }

test('a grant is used as often as the owner said, until its end, and while they are an owner', () => {
  using machine = new TestMachine().setUp().populate()
  const use = (actor = owner) => machine.control('grant.use', { id }, { ...actor, grant: id })
  expect(machine.control('grant.create', grant)).toEqual(done)
  expect(use({ ...owner, id: anna })).toEqual(refused('wrong-code'))
  expect([use(), use()]).toEqual([done, done])
  expect(use()).toEqual(refused('wrong-code'))
  expect(machine.control('grant.revoke', { id })).toEqual(refused('not-found'))

  const next = { ...grant, id: idOf('gr', 12), hash: 'h2', uses: 5 }
  expect(machine.control('grant.create', next)).toEqual(done)
  const open = () => machine.db.prepare('SELECT count(*) AS n FROM "grant" WHERE used < uses').get()
  expect(open()).toEqual({ n: 2 })
  expect(machine.control('person.setRole', { id: anna, role: 'owner' })).toEqual(done)
  const byAnna = { id: anna, name: 'anna', remote: '' }
  expect(machine.control('person.setRole', { id: owner.id, role: 'operator' }, byAnna)).toEqual(done)
  expect(open()).toEqual({ n: 0 })
})

test('regression: the open invitations of a grant end with it, also when it is used up', () => {
  using machine = new TestMachine().setUp().populate()
  const withGrant = { ...owner, grant: id }
  const invite = (n: number, by: typeof owner) => {
    const both = { hash: `i${n}`, lifeMs: 9e9 }
    const edge = { id: idOf('e', n), name: `far${n}`, channels: null, days: null }
    return [
      machine.control('invitation.create', { ...both, id: idOf('i', n) }, by),
      machine.control('edge.invite', { ...both, ...edge }, by),
    ]
  }
  const open = () =>
    machine.db
      .prepare(
        "SELECT hash FROM invitation WHERE hash GLOB 'i?' UNION ALL SELECT hash FROM edge WHERE hash GLOB 'i?'",
      )
      .pluck()
      .all()
  machine.control('grant.create', { ...grant, uses: 1 })
  machine.control('grant.use', { id }, withGrant)
  invite(7, withGrant)
  invite(8, owner)
  expect(open().toSorted()).toEqual(['i7', 'i7', 'i8', 'i8'])
  expect(machine.control('grant.revoke', { id })).toEqual(done)
  // Its use was counted before.
  expect(invite(9, withGrant)).toEqual([refused('wrong-code'), refused('wrong-code')])
  expect(open()).toEqual(['i8', 'i8'])
})

test('only owners grant, and a grant makes no other', () => {
  using machine = new TestMachine().setUp().populate()
  expect(machine.control('grant.create', grant, { id: anna, name: 'anna', remote: '' })).toEqual(
    refused('forbidden'),
  )
  expect(machine.control('grant.create', grant, { ...owner, grant: 'gr_0' })).toEqual(refused('forbidden'))
})

test('what comes of a grant names it in the audit log', () => {
  using machine = new TestMachine().setUp().populate()
  expect(machine.control('person.suspend', { id: anna }, { ...owner, grant: id })).toEqual(done)
  const { event } = machine.db.prepare('SELECT event FROM audit_event ORDER BY seq DESC').get() as {
    event: string
  }
  expect(event).toContain(`"grant":"${id}"`)
})
