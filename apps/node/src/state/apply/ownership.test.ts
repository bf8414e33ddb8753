import { alertRuleDefaults } from '@holdfast/api/contract/alerts'
import { expect, test } from 'vitest'
import { unrecordedOwners } from '../../upgrade/repairs/owners.ts'
import { abilitiesOf } from '../abilities.ts'
import { type Actor, commandTypes, systemActor } from '../commands.ts'
import { firstReadable } from '../conversation.ts'
import { credentialsOf } from '../credentials.ts'
import { defaultLevels } from '../default-delivery.ts'
import type { EdgeRecord } from '../directory.ts'
import { contentOf, idOf, owner, ownerId, storedDirectory, TestMachine } from '../machine-fixture.ts'
import { isPaused, isRulePaused, needsOwner, ownerOf, resourcesOf } from '../ownership.ts'
import { siteAlertRules } from '../site-alert-rules.ts'

const done = { value: null }
const channel = idOf('c', 1)
const actor = (n: number, name: string): Actor => ({ id: idOf('p', n), name, remote: '' })
const [sam, otto] = [actor(10, 'sam'), actor(11, 'otto')]
const [hook, bot, ups] = [idOf('p', 20), idOf('p', 21), idOf('p', 22)]
const relay = { host: 'mail', port: 25, security: 'none', ca: null, from: 'a@b', user: null }
const share = { kind: 'smb', host: 'nas', port: 445, share: 'backups', folder: '', user: 'hf' }

/** The security officer sam has set up 3 programs and audit forwarding, and the operator otto 2 rules and the backup target. */
class Facility extends TestMachine {
  constructor(version?: string) {
    super()
    this.setUp().populate()
    if (version !== undefined) this.setVersion(version)
    for (const [{ id, name }, role] of [
      [sam, 'security'],
      [otto, 'operator'],
    ] as const)
      this.run('person.add', { id, name, displayName: name, role, kind: 'person', passwordHash: 'x' })
    this.run('channel.addMembers', { id: channel, members: [sam.id, otto.id], groups: [] })
    const program = (id: string, name: string, more: object) => {
      const token = { id: `t${id}`, hash: id, lifeMs: null }
      this.run(
        'token.create',
        { id, name, displayName: name, channels: [channel], networks: [], token, ...more },
        sam,
      )
    }
    program(hook, 'hook', { can: ['read'], pushTo: 'https://pager.internal/' })
    program(bot, 'bot', { can: ['read', 'post'] })
    program(ups, 'ups', { can: ['post'] })
    const server = { host: 'logs', port: 6514, ca: null }
    this.run('audit.setForwarding', { version: 0, server, start: null, caFingerprints: [] }, sam)
    this.run('alert.setRelay', { version: 0, relay: { ...relay, sealedPassword: null } })
    this.saveRule('mail', { target: { kind: 'mail', to: ['otto@home'] } }, otto)
    this.saveRule('ring', { target: { kind: 'channel', channel }, ackWithinMs: 60_000 }, otto)
    this.run('backup.target', { version: 0, target: share, sealed: 'x' }, otto)
  }

  get directory() {
    return this.machine.directory
  }

  setVersion(version: string): void {
    this.db.prepare('UPDATE node SET version = ?').run(version)
    this.restart()
  }

  run(name: string, payload: object, by = owner): void {
    expect(this.control(name, payload, by)).not.toHaveProperty('refused')
  }

  saveRule(name: string, rule: object, by: Actor): void {
    const { settings } = this.directory
    const previous = settings.get('alerts.config').rules.find(({ id }) => id === name)
    const payload = {
      version: settings.version('alerts.config'),
      rule: { ...alertRuleDefaults, id: name, name, ...previous, ...rule },
      isNew: previous === undefined,
      newSender: { id: idOf('p', 30), name: 'holdfast-alerts' },
    }
    this.run('alert.saveRule', payload, by)
  }

  /** The names of the resources that need an owner; a paused one ends with "!". */
  lapsed(): string[] {
    const { directory } = this
    expect(contentOf(directory)).toEqual(contentOf(storedDirectory(this.db)))
    return resourcesOf(directory)
      .filter((resource) => needsOwner(directory, resource))
      .map((resource) => resource.name + (isPaused(directory, resource) ? '!' : ''))
  }

  reads(id: string): boolean {
    const [program, record] = [this.directory.people.get(id)!, this.directory.channels.get(channel)!]
    return firstReadable(record, program.no) <= record.head + 1
  }

  provision(change: object): void {
    this.db
      .prepare(
        "INSERT INTO identity (personId, provider, subject, name, linkedAt) VALUES (?, 'ldap', 's', 'sam', 0)",
      )
      .run(sam.id)
    this.restart()
    const changes = [{ personId: sam.id, subject: 's', addGroups: [], removeGroups: [], ...change }]
    expect(this.control('identity.provision', { provider: 'ldap', changes }, systemActor)).toEqual({
      value: [],
    })
  }
}

test('regression: a password change pauses the rules and connections, and suspends the new staff, that it does not keep', () => {
  using site = new Facility()
  const [accomplice, colleague] = [actor(12, 'mallory'), actor(13, 'hanna')]
  for (const { id, name } of [accomplice, colleague])
    site.run(
      'person.add',
      { id, name, displayName: name, role: 'security', kind: 'person', passwordHash: 'x' },
      sam,
    )
  site.saveRule('stolen', { target: { kind: 'mail', to: ['thief@home'] } }, sam)
  const listed = () => {
    const rows = { all: <T>(sql: string, ...args: unknown[]) => site.db.prepare(sql).all(...args) as T[] }
    const state = { rows, directory: site.directory, at: 0 }
    return credentialsOf(state, site.directory.people.get(sam.id)!, '').map(({ name }) => name)
  }
  expect(listed()).toEqual([
    'hook',
    'bot',
    'stolen: thief@home',
    'logs:6514',
    'mallory (security)',
    'hanna (security)',
  ])
  const keep = [`t${hook}`, `t${bot}`, 'audit-forwarding', colleague.id]
  const session = { id: idOf('s', 7), personId: sam.id, deviceId: null, userAgent: '', remote: '' }
  site.run('session.create', { ...session, tokenHash: 'own', expiresAt: 1e12 }, sam)
  site.run('person.changePassword', { passwordHash: 'new', session: session.id, keep }, sam)
  expect(site.lapsed()).toEqual(['stolen!'])
  expect([accomplice, colleague].map(({ id }) => site.directory.people.get(id)?.status)).toEqual([
    'suspended',
    'active',
  ])
  expect(listed()).toEqual(['hook', 'bot', 'logs:6514'])
  site.run('ownership.takeOver', { ids: ['stolen'] }, sam)
  expect(site.lapsed()).toEqual([])
})

test("regression: a new owner does not unknowingly let the previous owner's token read again", () => {
  using site = new Facility()
  site.run('person.suspend', sam)
  const rotation = { program: hook, token: { id: 'new', hash: 'new', lifeMs: null } }
  const conflict = { refused: expect.arrayContaining(['conflict']) }
  for (const id of [hook, bot])
    expect(site.control('ownership.takeOver', { ids: [id] })).toMatchObject(conflict)
  expect(site.control('token.rotate', { ...rotation, overlapMs: 60_000 })).toMatchObject(conflict)
  site.run('token.rotate', { ...rotation, overlapMs: 0 })
  site.run('ownership.takeOver', { ids: [ups] })
  expect([site.lapsed(), site.directory.sessions.has(`t${hook}`)]).toEqual([
    ['bot!', 'audit-forwarding!'],
    false,
  ])
})

test("regression: a password reset pauses what sends data in the account's name, and its sources keep ringing", () => {
  using site = new Facility()
  site.run('person.setPassword', { id: sam.id, passwordHash: 'new', mustChange: true, keepSession: null })
  expect([site.lapsed(), site.reads(hook)]).toEqual([['hook!', 'bot!', 'audit-forwarding!'], false])
  site.run('ownership.takeOver', { ids: [hook], keepTokens: true }, sam)
  expect([site.lapsed(), site.reads(hook)]).toEqual([['bot!', 'audit-forwarding!'], true])
})

test('a recovery code pauses it too', () => {
  using site = new Facility()
  const session = { id: idOf('s', 30), personId: ownerId, deviceId: null, userAgent: '', remote: '' }
  site.run('auth.recover', {
    ...{ personId: ownerId, codeHash: 'h1', passwordHash: 'recovered' },
    session: { ...session, tokenHash: 'recovered', expiresAt: 1e12 },
  })
  expect(site.lapsed()).toEqual(['mail-relay!'])
})

const ofSam = ['hook!', 'bot!', 'ups', 'audit-forwarding!']

test.each<[string, (site: Facility) => void]>([
  ['suspension', (site) => site.run('person.suspend', sam)],
  ['demotion', (site) => site.run('person.setRole', { id: sam.id, role: 'operator' })],
  ['erasure', (site) => site.run('person.eraseAndKeepName', sam)],
  ['suspension by the directory', (site) => site.provision({ kind: 'suspend', reason: 'disabled' })],
  ['demotion by a mapping', (site) => site.provision({ kind: 'update', role: 'member' })],
])('%s pauses what sends data, until it is taken over', (_name, change) => {
  using site = new Facility()
  expect([site.lapsed(), site.reads(hook), site.reads(bot)]).toEqual([[], true, true])
  change(site)
  expect([site.lapsed(), site.reads(hook), site.reads(bot)]).toEqual([ofSam, false, false])
  const abilities = [hook, bot, ups].map((id) => abilitiesOf(site.directory.people.get(id)!))
  expect(abilities).toEqual([[], ['post'], ['post']])

  site.run('ownership.takeOver', { ids: [hook, ups, 'audit-forwarding'], keepTokens: true })
  expect([site.lapsed(), site.reads(hook), site.reads(bot)]).toEqual([['bot!'], true, false])
  site.run('token.revoke', { program: bot })
  expect(site.lapsed()).toEqual([])
})

test('a role that may still set it up pauses nothing, and resuming the owner ends a pause', () => {
  using site = new Facility()
  site.run('person.setRole', { id: otto.id, role: 'security' })
  expect(site.lapsed()).toEqual(['backup-target!'])
  site.run('person.setRole', { id: otto.id, role: 'operator' })
  site.run('person.suspend', sam)
  site.run('person.resume', sam)
  expect([site.lapsed(), site.reads(bot)]).toEqual([[], true])
})

test('only someone who could set it up takes it over, and a refusal changes nothing', () => {
  using site = new Facility()
  site.run('person.suspend', sam)
  const refusal = (ids: string[], by: Actor) =>
    site.control('ownership.takeOver', { ids, keepTokens: true }, by)
  expect(refusal([hook], otto)).toEqual({ refused: ['forbidden', 'Your role may not take over hook.'] })
  expect(refusal([hook], sam)).toHaveProperty('refused')
  expect(refusal([hook, 'none'], owner)).toEqual({ refused: ['not-found', expect.any(String)] })
  expect(site.lapsed()).toEqual(ofSam)
  site.run('person.resume', sam)
  site.run('channel.removeMembers', { id: channel, members: [sam.id], groups: [] })
  expect(refusal(['ring'], sam)).toEqual({ refused: ['forbidden', expect.stringContaining('may not post')] })
  expect(refusal(['mail'], sam)).toEqual(done)
})

test('a new token or new recipients change the owner, but another edit does not', () => {
  using site = new Facility()
  site.run('person.suspend', sam)
  site.run('person.suspend', otto)
  site.run('token.rotate', { program: bot, token: { id: 't2', hash: 't2', lifeMs: null }, overlapMs: 0 })
  site.saveRule('ring', { minLevel: 'alert' }, owner)
  site.saveRule('mail', { target: { kind: 'mail', to: ['ops@site'] } }, owner)
  expect(site.lapsed()).toEqual(['hook!', 'ups', 'ring!', 'audit-forwarding!', 'backup-target!'])
  expect(site.reads(bot)).toBe(true)
  site.run('backup.target', { version: 1, target: { kind: 'node', node: 'node2' }, sealed: null })
  expect(ownerOf(site.directory, 'backup-target')).toBeUndefined()
})

test('a mail rule pauses with the relay', () => {
  using site = new Facility()
  const version = site.directory.settings.version('alerts.config')
  site.run('alert.setRelay', { version, relay: { ...relay, sealedPassword: null } }, sam)
  site.run('person.suspend', sam)
  const { rules } = site.directory.settings.get('alerts.config')
  expect(rules.map((rule) => isRulePaused(site.directory, rule))).toEqual([true, false])
})

test('edge nodes are told to drop a paused ringing rule', () => {
  using site = new Facility()
  site.directory.edges.set('e_1', { id: 'e_1', name: 'pier' } as EdgeRecord)
  const atSite = () => siteAlertRules(site.directory, 'e_1', () => true)?.rules.map(({ id }) => id) ?? []
  expect(atSite()).toEqual(['ring'])
  const { effects } = site.apply([[commandTypes.control, 'person.suspend', owner, otto]])
  expect(effects).toContainEqual({ e: 'changed', kind: 'setting', id: 'alerts.config' })
  expect(atSite()).toEqual([])
})

test.each([true, false])('the default delivery (on: %s) stands in for a paused rule', (isOn) => {
  using site = new Facility()
  site.run('alert.setDefault', { isOn })
  expect(defaultLevels(site.directory)).toEqual([])
  site.run('person.suspend', otto)
  expect(defaultLevels(site.directory)).toEqual(['warning', 'alert'])
})

test('a cluster with the previous release records no owner, and finds each in the audit log after its update', () => {
  using site = new Facility('0.5.0')
  site.saveRule('mail', { minLevel: 'alert' }, owner)
  site.run('token.rotate', { program: ups, token: { id: 't2', hash: 't2', lifeMs: null }, overlapMs: 0 })
  site.run('person.eraseAndKeepName', sam)
  expect([site.lapsed(), site.reads(hook)]).toEqual([[], true])
  site.db.prepare("UPDATE audit_event SET actor = 'system' WHERE target = ?").run(bot)

  site.setVersion('0.6.0')
  site.run('ownership.record', {}, systemActor)
  const { directory } = site
  const owners = resourcesOf(directory).map(({ id, name }) => [name, ownerOf(directory, id)?.id])
  expect(Object.fromEntries(owners)).toEqual({
    ...{ hook: sam.id, bot: undefined, ups: ownerId, mail: otto.id, ring: otto.id },
    ...{ 'mail-relay': ownerId, 'audit-forwarding': sam.id, 'backup-target': otto.id },
  })
  expect([site.lapsed(), site.reads(hook), site.reads(bot)]).toEqual([
    ['hook!', 'audit-forwarding!'],
    false,
    true,
  ])
  const all = <T>(sql: string, ...args: unknown[]) => site.db.prepare(sql).all(...args) as T[]
  expect(unrecordedOwners({ directory, all })).toEqual([])
})
