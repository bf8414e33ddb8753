import type { Caller } from '@holdfast/api/contract/calls'
import { type LdapConfig, type LdapUser, ldapConfig, ldapPresets } from '@holdfast/api/contract/ldap'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Log } from '../../../log/log.ts'
import { Proposer } from '../../../log/proposer.ts'
import { settleOne } from '../../../log/settle.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { idOf, owner, TestMachine } from '../../../state/machine-fixture.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { provision } from '../identities/provision.ts'
import { ldapError } from '../ldap/ldap-error.ts'
import { LdapSync } from './ldap-sync.ts'
import { holdFor } from './sync-guard.ts'

const minuteMs = 60_000
const caller = { personId: owner.id, name: owner.name, remote: owner.remote } as Caller
const user = (name: string, isDisabled = false): LdapUser => ({
  subject: `id-${name}`,
  dn: `uid=${name}`,
  name,
  displayName: name,
  groups: [],
  isDisabled,
})
const crew = (count: number) => Array.from({ length: count }, (_, index) => user(`crew${index}`))

async function facility(users: LdapUser[], settings: Partial<LdapConfig> = {}) {
  const machine = new TestMachine().setUp()
  const clock = new TestClock()
  const log: Pick<Log, 'propose'> = {
    propose: (command, settle) => {
      const { outcomes, at } = machine.apply([JSON.parse(command)], clock.now())
      settleOne(settle, outcomes[0], at)
    },
  }
  const { directory } = machine.machine
  const core = { clock, directory, db: machine.db, proposer: new Proposer(log as Log) }
  const server = { users, reads: 0, duringRead: async (): Promise<unknown> => null }
  const snapshot = async () => {
    server.reads += 1
    await server.duringRead()
    return { users: server.users }
  }
  const startNode = (isLeader: boolean) => {
    const node = { isLeader, alerts: new Alerts(clock) }
    const standing = { leads: () => node.isLeader }
    const sync = new LdapSync({
      ...core,
      alerts: node.alerts,
      source: { snapshot },
      standing,
      liveQueries: { changed: () => {} },
    })
    return Object.assign(node, { sync, alertCodes: () => node.alerts.list().map(({ code }) => code) })
  }
  const config = ldapConfig.parse({
    ...ldapPresets.openldap,
    kind: 'openldap',
    urls: ['ldaps://localhost'],
    bindDn: 'cn=reader',
    userBase: 'dc=hall',
    createAccounts: true,
    ...settings,
  })
  const configure = () =>
    core.proposer.propose('ldap.set', owner, {
      version: directory.settings.version('ldap.config'),
      stored: { config, sealedPassword: '' },
      caFingerprints: [],
      hasNewPassword: true,
    })
  await configure()
  const leader = startNode(true)
  return {
    ...core,
    config,
    server,
    leader,
    startNode,
    configure,
    run: (confirm?: string) => leader.sync.run({ confirm }, caller),
    signIn: (who: LdapUser) => provision(core, 'ldap', who, { mappings: [], remote: '' }),
    statusOf: (name: string) => directory.personNamed(name)?.status,
    async after(minutes: number, node = leader) {
      clock.advance(minutes * minuteMs)
      await node.sync.tick().catch(() => {})
      return server.reads
    },
    [Symbol.dispose]: () => machine[Symbol.dispose](),
  }
}

test('the guard holds more than 10 % and at least 2 suspensions, with a code for that set', () => {
  const ids = (count: number) => crew(count).map(({ subject }) => subject)
  expect([holdFor(ids(1), 1), holdFor(ids(2), 20), holdFor(ids(200), 2000)]).toEqual([null, null, null])
  expect(holdFor(ids(201), 2000)).toMatchObject({ suspensions: 201, accounts: 2000 })
  expect(holdFor(['a', 'b'], 19)).toEqual(holdFor(['b', 'a'], 19))
  expect(holdFor(['a', 'b'], 19)?.confirmation).not.toBe(holdFor(['a', 'c'], 19)?.confirmation)
})

test('a sync does what its preview shows, and leaves nothing more to change', async () => {
  using site = await facility([])
  const names = crew(6).map(({ name }) => name)
  const states = fc.tuple(...names.map(() => fc.constantFrom('enabled', 'disabled', 'removed')))
  await fc.assert(
    fc.property(states, async (wanted) => {
      site.server.users = names.flatMap((name, index) =>
        wanted[index] === 'removed' ? [] : user(name, wanted[index] === 'disabled'),
      )
      const before = names.map(site.statusOf)
      const preview = await site.leader.sync.preview({})
      if (preview.hold !== null) expect((await site.run()).outcome).toBe('held')
      expect(names.map(site.statusOf)).toEqual(before)
      expect(await site.run(preview.hold?.confirmation)).toMatchObject({ ...preview, hold: null })
      expect(names.map((name) => site.statusOf(name) === 'active')).toEqual(
        wanted.map((state) => state === 'enabled'),
      )
      expect((await site.run()).changes).toEqual([])
    }),
    { numRuns: 40 },
  )
})

/** 30 users, of whom the first 3 are in the mapped group `bridge` with the owner. */
async function withBridge() {
  const site = await facility([])
  const id = idOf('g', 1)
  await site.proposer.propose('group.create', owner, {
    id,
    name: 'bridge',
    description: '',
    members: [owner.id],
  })
  site.config.mappings = [{ external: 'cn=bridge', group: id }]
  await site.configure()
  const setMembers = (members: number[], disabled: number[] = []) => {
    site.server.users = crew(30).map((each, index) => ({
      ...each,
      groups: members.includes(index) ? ['cn=bridge'] : [],
      isDisabled: disabled.includes(index),
    }))
  }
  setMembers([0, 1, 2])
  await site.run()
  return { ...site, id, setMembers, size: () => site.directory.groups.get(id)?.members.size }
}

test('a sync that would empty a group is held until an owner confirms that change', async () => {
  using site = await withBridge()
  site.setMembers([])
  const { outcome, hold } = await site.run()
  expect([outcome, site.size()]).toEqual(['held', 4])
  expect(hold).toMatchObject({ suspensions: 0, emptiedGroups: [{ id: site.id, name: 'bridge', members: 3 }] })
  expect(site.leader.alerts.list()[0]?.message).toContain(
    'would remove all directory accounts from the group bridge.',
  )
  site.setMembers([], [9])
  expect((await site.run()).outcome).toBe('held')
  const suspended = [...site.directory.people.values()].filter(({ status }) => status === 'suspended')
  expect([suspended.length, site.size()]).toEqual([1, 4])
  site.setMembers([], [9, 10, 11, 12, 13])
  expect((await site.run(hold?.confirmation)).outcome).toBe('held')
  site.setMembers([])
  expect((await site.run(hold?.confirmation)).outcome).toBe('applied')
  expect([site.size(), site.leader.alertCodes(), (await site.run()).outcome]).toEqual([1, [], 'applied'])
})

test.each<[string, number[], number[], string]>([
  ['1 member remains', [2], [], 'applied'],
  ['another user replaces all members', [7], [], 'applied'],
  ['all members are suspended', [], [0, 1, 2], 'applied'],
  ['only a suspended member remains', [2], [2], 'held'],
])('the group guard, if %s', async (_, members, disabled, outcome) => {
  using site = await withBridge()
  site.setMembers(members, disabled)
  expect((await site.run()).outcome).toBe(outcome)
})

test('an account that an administrator suspended stays suspended', async () => {
  using site = await facility([user('kari')])
  const { id } = await site.signIn(user('kari'))
  await site.proposer.propose('person.suspend', owner, { id })
  for (const isDisabled of [true, false]) {
    site.server.users = [user('kari', isDisabled)]
    expect((await site.run()).changes).toEqual([])
  }
  expect(site.statusOf('kari')).toBe('suspended')
})

test('without createAccounts, only existing accounts change', async () => {
  using site = await facility([{ ...user('kari'), displayName: 'Kari B' }, user('ola')], {
    createAccounts: false,
  })
  await site.signIn(user('kari'))
  expect((await site.run()).changes).toEqual([
    { kind: 'update', name: 'kari', displayName: 'Kari B', previousDisplayName: 'kari' },
  ])
})

test('a user who first signs in while the directory is read is not suspended', async () => {
  using site = await facility(crew(1))
  site.server.duringRead = () => site.signIn(user('newcomer'))
  await site.run()
  expect(site.statusOf('newcomer')).toBe('active')
})

test('a change of the settings cancels a running sync', async () => {
  using site = await facility(crew(1))
  site.server.duringRead = site.configure
  await expect(site.run()).rejects.toThrow(/settings changed/)
  expect(site.statusOf('crew0')).toBeUndefined()
})

test('overlapping syncs create each account once', async () => {
  using site = await facility(crew(5))
  const reports = await Promise.all([site.run(), site.run(), site.startNode(false).sync.run({}, caller)])
  expect(reports.reduce((sum, { counts }) => sum + counts.create, 0)).toBe(5)
  expect((await site.leader.sync.status()).accounts).toBe(5)
})

test('only the leader runs the schedule, and its successor keeps the schedule and the alert', async () => {
  using site = await facility(crew(10))
  const follower = site.startNode(false)
  expect([await site.after(59), await site.after(1, follower), await site.after(0)]).toEqual([0, 0, 1])
  site.server.users = crew(8)
  expect([await site.after(59), await site.after(1), await site.after(0, follower)]).toEqual([1, 2, 2])
  expect([site.leader.alertCodes(), follower.alertCodes()]).toEqual([['directory-sync-held'], []])

  site.leader.isLeader = false
  follower.isLeader = true
  expect([await site.after(4), await site.after(0, follower)]).toEqual([2, 2])
  expect([site.leader.alertCodes(), follower.alertCodes()]).toEqual([[], ['directory-sync-held']])
  site.server.users = crew(10)
  expect(await site.after(1, follower)).toBe(3)
  expect([follower.alertCodes(), site.statusOf('crew9')]).toEqual([[], 'active'])
})

test('scheduled syncs are audited only when the outcome changes', async () => {
  using site = await facility(crew(10))
  for (const count of [10, 10, 8, 8, 10, 10]) {
    site.server.users = crew(count)
    await site.after(60)
  }
  const actions = site.db.prepare("SELECT event ->> 'action' FROM audit_event ORDER BY seq").pluck().all()
  expect(actions.filter((action) => String(action).startsWith('directory.sync'))).toEqual([
    'directory.synced',
    'directory.sync-held',
    'directory.synced',
  ])
})

test('a failed sync is retried every 5 minutes, and the third failure raises an alert', async () => {
  using site = await facility(crew(1))
  site.server.duringRead = () => Promise.reject(ldapError('refused', 'The server is down.'))
  expect([await site.after(60), await site.after(4), await site.after(1)]).toEqual([1, 1, 2])
  expect(site.leader.alertCodes()).toEqual([])
  await site.after(5)
  expect(site.leader.alertCodes()).toEqual(['directory-sync-failing'])
  await site.proposer.propose('ldap.remove', owner, { version: 1 })
  expect([await site.after(60), site.leader.alertCodes()]).toEqual([3, []])
})

test('the schedule continues after the clock is set back, and an interval of 0 turns it off', async () => {
  using site = await facility(crew(1))
  await site.after(60)
  site.clock.set(-365 * 24 * 60 * minuteMs)
  expect([await site.after(59), await site.after(1), await site.after(59)]).toEqual([1, 2, 2])
  using manual = await facility(crew(1), { syncMinutes: 0 })
  expect([await manual.after(100_000), (await manual.leader.sync.status()).nextAt]).toEqual([0, null])
})
