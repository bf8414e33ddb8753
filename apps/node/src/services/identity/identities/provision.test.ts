import type { Caller } from '@holdfast/api/contract/calls'
import { type ExternalUser, mappableRoles, type ProviderMapping } from '@holdfast/api/contract/identities'
import { nameSchema } from '@holdfast/api/contract/names'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Log } from '../../../log/log.ts'
import { Proposer } from '../../../log/proposer.ts'
import { settleOne } from '../../../log/settle.ts'
import { callerActor } from '../../../state/commands.ts'
import { idOf, owner, ownerId } from '../../../state/machine-fixture.ts'
import { machinePool } from '../../../state/machine-pool-fixture.ts'
import { IdentitiesService } from './identities.ts'
import { accountName } from './plan-account.ts'
import { applyAccountChanges, planAccounts, provision } from './provision.ts'

const populated = machinePool()

const ops = idOf('g', 1)
const anna = idOf('p', 2)
const mappings: ProviderMapping[] = [
  { external: 'CN=Ops', group: ops, role: 'helpdesk' },
  { external: 'cn=it', role: 'operator' },
  { external: 'cn=gone', group: idOf('g', 9) },
]
const kari: ExternalUser = { subject: 's1', name: 'Kari', displayName: 'Kari N', groups: [] }

function facility() {
  const machine = populated()
  const log: Pick<Log, 'propose'> = {
    propose: (command, settle) => {
      const { outcomes, at } = machine.apply([JSON.parse(command)])
      settleOne(settle, outcomes[0], at)
    },
  }
  const core = { directory: machine.machine.directory, db: machine.db, proposer: new Proposer(log as Log) }
  return {
    ...core,
    propose: core.proposer.propose.bind(core.proposer),
    signIn: (changes: Partial<ExternalUser> = {}, provider: 'ldap' | 'oidc' = 'ldap') =>
      provision(core, provider, { ...kari, ...changes }, { mappings, remote: '' }),
    [Symbol.dispose]: () => machine[Symbol.dispose](),
  }
}

test('any login name becomes a valid account name or none', async () => {
  const names = ["CORP\\Anna O'Neil", 'Åse@corp.example', '_svc$', '***']
  expect(names.map(accountName)).toEqual(['anna-o-neil', 'åse', 'svc-', null])
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', maxLength: 100 }), (text) => {
      const name = accountName(`a${text.replaceAll('\\', '')}`)
      expect(nameSchema.parse(name)).toBe(name)
    }),
  )
})

test('mapped groups and roles follow the provider, and other groups stay', async () => {
  using core = facility()
  const { id, role } = await core.signIn({ groups: ['cn=ops', 'cn=it', 'cn=gone'] })
  expect([role, core.directory.groupIdsOf(id)]).toEqual(['operator', [ops]])
  await core.propose('group.create', owner, {
    id: idOf('g', 2),
    name: 'choir',
    description: '',
    members: [id],
  })
  expect((await core.signIn({ groups: ['cn=ops'] })).role).toBe('helpdesk')
  expect(await core.signIn({ name: 'kari.berg', displayName: 'Kari\0\u202e B' })).toMatchObject({
    id,
    name: 'kari',
    role: 'member',
    displayName: 'Kari B',
  })
  expect(core.directory.groupIdsOf(id)).toEqual([idOf('g', 2)])
  await core.propose('person.setRole', owner, { id, role: 'installer' })
  expect((await core.signIn()).role).toBe('installer')
  expect((await core.signIn({ groups: ['cn=ops'] })).role).toBe('installer')
})

test('a sync that an owner starts opens no private history, like a scheduled one', async () => {
  using core = facility()
  const id = idOf('c', 9)
  const channel = {
    id,
    kind: 'group',
    name: 'private',
    topic: '',
    directKey: null,
    retentionDays: null,
  } as const
  await core.propose('channel.create', owner, { ...channel, members: [ownerId], groups: [ops] })
  // An addition by role posts a notice, which is the channel's history here.
  await core.propose(
    'channel.addMembers',
    { id: idOf('p', 4), name: 'cara', remote: '' },
    { id, members: [idOf('p', 5)], groups: [] },
  )
  const { no } = await core.signIn()
  const plans = await planAccounts(core, 'ldap', [{ ...kari, groups: ['cn=ops'] }], mappings)
  await applyAccountChanges(
    core,
    'ldap',
    plans.flatMap((plan) => ('change' in plan ? [plan.change] : [])),
    owner,
  )
  const { head, members } = core.directory.channels.get(id) ?? expect.unreachable()
  expect([head, members.get(no)?.from]).toEqual([1, 2])
})

test('one sign-in leaves nothing more to change', async () => {
  using core = facility()
  const { id } = await core.signIn()
  const groups = fc.subarray(['cn=ops', 'cn=it', 'cn=gone'])
  await fc.assert(
    fc.property(
      groups,
      fc.string({ unit: 'binary' }),
      fc.option(fc.constantFrom(...mappableRoles)),
      async (groups, displayName, role) => {
        if (role !== null) await core.propose('person.setRole', owner, { id, role })
        await core.signIn({ groups, displayName })
        const plans = await planAccounts(core, 'ldap', [{ ...kari, groups, displayName }], mappings)
        expect(plans).toMatchObject([{ kind: 'nothing' }])
      },
    ),
    { numRuns: 50 },
  )
})

test('taken, look-alike, erased and colliding names are refused', async () => {
  using core = facility()
  await core.propose('person.eraseAndKeepName', owner, { id: (await core.signIn()).id })
  const names = ['Olga', '\u0430nna', 'kari', 'per@a.example', 'per@b.example']
  const plans = await planAccounts(
    core,
    'ldap',
    names.map((name) => ({ ...kari, subject: name, name })),
    [],
  )
  expect(plans.map(({ kind }) => kind)).toEqual(['refusal', 'refusal', 'refusal', 'create', 'refusal'])
  expect(core.db.prepare('SELECT * FROM identity').all()).toEqual([])
})

test('concurrent first sign-ins get one account', async () => {
  using core = facility()
  const [first, second] = await Promise.all([core.signIn(), core.signIn()])
  expect(first.id).toBe(second.id)
})

test("the provider ends its own suspension, but not an administrator's", async () => {
  using core = facility()
  const { id } = await core.signIn()
  const suspend = () =>
    applyAccountChanges(core, 'ldap', [{ kind: 'suspend', personId: id, reason: 'disabled' }])
  await suspend()
  expect(core.directory.people.get(id)?.status).toBe('suspended')
  expect((await core.signIn()).status).toBe('active')
  await suspend()
  await core.propose('person.resume', owner, { id })
  await core.propose('person.suspend', owner, { id })
  await suspend()
  await expect(core.signIn()).rejects.toThrow('suspended')
})

test('a provider can neither create, change nor become an owner', async () => {
  using core = facility()
  const { id } = await core.signIn()
  const update = { kind: 'update', subject: 's1', addGroups: [], removeGroups: [] } as const
  const refused = await applyAccountChanges(core, 'ldap', [
    { kind: 'suspend', personId: ownerId, reason: 'removed' },
    { ...update, addGroups: [ops], removeGroups: [], personId: ownerId, role: 'member' },
    { ...update, addGroups: [], removeGroups: [], personId: id, role: 'owner' as 'member' },
  ])
  expect(refused).toHaveLength(3)
  const links = [{ personId: ownerId, subject: 's2', name: 'olga' }]
  expect(await core.propose('identity.link', owner, { provider: 'ldap', links })).toHaveLength(1)
  await expect(core.propose('person.setRole', owner, { id, role: 'owner' })).rejects.toThrow('must be local')
  expect(core.directory.people.get(ownerId)).toMatchObject({
    role: 'owner',
    status: 'active',
    identities: [],
  })
  expect(core.directory.groupIdsOf(ownerId)).toEqual([])
})

test('a link by name binds the first single sign-on only, and only an owner links others', async () => {
  using core = facility()
  const link = { provider: 'oidc' as const, links: [{ personId: anna, subject: null, name: 'Anna' }] }
  const helpdesk = callerActor({ personId: idOf('p', 3), name: 'ben', remote: '' })
  await expect(core.propose('identity.link', helpdesk, link)).rejects.toThrow('Only an owner')
  await core.propose('identity.link', owner, link)
  expect((await core.signIn({ name: 'anna' }, 'oidc')).id).toBe(anna)
  await expect(core.signIn({ name: 'anna', subject: 's2' }, 'oidc')).rejects.toMatchObject({
    code: 'name-taken',
  })
  await expect(core.signIn({ name: 'anna' }, 'ldap')).rejects.toMatchObject({ code: 'name-taken' })
})

test('an account keeps its password if it is linked before single sign-on is set up', async () => {
  using core = facility()
  const identities = new IdentitiesService({ ...core, directoryUsers: async () => [] })
  const caller = { personId: ownerId, name: owner.name, remote: '' } as Caller
  await expect(
    identities.link({ provider: 'oidc', people: [{ person: 'anna' }], dryRun: false }, caller),
  ).rejects.toThrow('not set up')
  expect(core.db.prepare('SELECT passwordHash FROM person WHERE id = ?').pluck().get(anna)).not.toBeNull()
})
