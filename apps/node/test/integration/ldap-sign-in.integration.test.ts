/** Directory accounts against OpenLDAP: sign-in, linking and outages, at the core and at an edge node. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import Database from 'better-sqlite3'
import { HOTP, Secret } from 'otpauth'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { cutLink, startEdge } from '../edge-harness.ts'
import { eventually, ownerName, testPassword } from '../harness.ts'
import { type Slapd, startSlapd } from '../identity/slapd.ts'
import { connectDirectory, directoryUsers } from '../identity/test-directory.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode({ policy: { deviceApproval: 'auto' } })
const { kari, ase, olav } = directoryUsers
const password = 'Fjord-2026-directory'
const wrong = { code: 'wrong-credentials' }
let slapd: Slapd
let folder: string

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-ldap-sign-in-'))
  for (const [name, text] of Object.entries({ ca: shared.node.ca, local: testPassword, directory: password }))
    writeFileSync(join(folder, name), text, { mode: 0o600 })
  slapd = await startSlapd()
  const { api } = shared.node.owner
  const { id: group } = await api.groups.create.mutate({ name: 'bridge' })
  const mappings = [{ external: slapd.groupDn('officers'), group, role: 'helpdesk' as const }]
  await connectDirectory(api, slapd, { mappings })
})
afterAll(async () => {
  await slapd?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

const addUser = (name: string) => slapd.addUser({ name, displayName: `Directory ${name}`, password })
const run = (user: string, ...args: string[]) =>
  runCommand(args, { env: { XDG_CONFIG_HOME: join(folder, `home of ${user}`) } })

async function terminalLogin(
  url: string,
  user: string,
  secret: 'local' | 'directory',
  home = user,
): Promise<string> {
  const files = ['--ca', join(folder, 'ca'), '--password-file', join(folder, secret)]
  const { code, out, err } = await run(home, 'login', '--url', url, '--user', user, ...files)
  if (code !== 0) throw new Error(err)
  return out
}

test('the first sign-in creates the account with its mapped role, and a rename keeps it', async () => {
  const { node } = shared
  const { id, api } = await node.signIn('Kari', kari.password)
  expect(await api.auth.me.query()).toMatchObject({
    name: 'kari',
    displayName: kari.displayName,
    role: 'helpdesk',
    providers: ['ldap'],
  })
  expect((await node.login(ase.name, ase.password)).person.name).toBe('åse')

  await slapd.renameUser('kari', 'kari.berg')
  await slapd.setGroup('watch', [])
  await expect(node.login('kari', kari.password)).rejects.toMatchObject(wrong)
  expect((await node.login('kari.berg', kari.password)).person).toMatchObject({ id, role: 'member' })

  await api.auth.prove.mutate({ kind: 'password', password: kari.password })
  await expect(api.auth.prove.mutate({ kind: 'password', password })).rejects.toMatchObject(wrong)
  const change = { current: kari.password, next: testPassword }
  await expect(api.auth.changePassword.mutate(change)).rejects.toThrow('in the directory')
  const reset = { id, password: testPassword }
  await expect(node.owner.api.people.setPassword.mutate(reset)).rejects.toThrow('in the directory')
  expect(node.log).not.toContain(kari.password)
})

test('an empty password, a filter character and a disabled user are refused, and guesses are throttled', async () => {
  const { node } = shared
  await addUser('gus')
  await expect(node.login('gus', '')).rejects.toMatchObject({ code: 'bad-request' })
  for (const name of ['gu*', 'gus)(uid=*', 'gus\0', '\\67us'])
    await expect(node.login(name, password)).rejects.toMatchObject(wrong)
  await expect(node.login(olav.name, olav.password)).rejects.toMatchObject(wrong)
  const { login } = node.api().auth
  const guess = () => login.mutate({ name: 'gus', password: 'a guess' }).catch(({ code }) => code)
  await eventually('the lockout', async () => (await guess()) === 'locked-out')
  const names = (await node.owner.api.identities.list.query()).map(({ name }) => name)
  expect(names.filter((name) => name === 'gus' || name === olav.name)).toEqual([])
})

test('a name with the directory’s domain signs in, also during an outage, and shares the lockout', async () => {
  const { node } = shared
  await addUser('dana')
  await node.newPerson({ name: 'lokal' })
  const spellings = ['HALL\\Dana', 'dana@hall.internal']
  const check = async () => {
    for (const name of spellings) expect((await node.login(name, password)).person.name).toBe('dana')
    for (const name of ['OTHER\\dana', 'dana@other.internal'])
      await expect(node.login(name, password)).rejects.toMatchObject(wrong)
  }
  await check()
  for (const name of ['HALL\\lokal', `${ownerName}@hall.internal`])
    await expect(node.login(name, testPassword)).rejects.toMatchObject(wrong)
  await addUser('gert')
  const { login } = node.api().auth
  const attempt = (name: string, secret: string) =>
    login.mutate({ name, password: secret }).catch(({ code }) => code)
  await eventually('the lockout', async () => (await attempt('gert', 'a guess')) === 'locked-out')
  for (const name of ['HALL\\gert', 'gert@hall.internal'])
    expect(await attempt(name, password)).toBe('locked-out')
  await slapd.stop()
  onTestFinished(() => slapd.start())
  await check()
})

test('a namesake gets a local account only through an explicit link, and never an owner', async () => {
  const { node } = shared
  const [lena, luis] = [await node.newPerson({ name: 'lena' }), await node.newPerson({ name: 'luis' })]
  for (const name of ['lena', 'l.ortega', ownerName]) await addUser(name)
  await expect(node.login('lena', password)).rejects.toMatchObject({ code: 'name-taken' })
  await expect(node.login(ownerName, password)).rejects.toMatchObject(wrong)

  for (const { api } of [lena, luis]) await api.pagers.add.mutate({ name: 'Phone' })
  await terminalLogin(node.url, ownerName, 'local')
  const person = (...args: string[]) => run(ownerName, 'person', ...args)
  const preview = await person('link', '--all-matching', '--dry-run')
  expect(preview.out).toMatch(/lena .*Directory lena\n.*1 account would be linked/)
  expect(preview.err).toContain('olga is an owner')
  expect((await node.signIn('lena')).id).toBe(lena.id)
  expect((await person('link', '--all-matching', '--yes')).out).toContain('Linked 1 account.')
  expect(await person('link', 'luis', '--as', 'l.ortega')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/1 pager\n[\s\S]*The pagers of luis were revoked/),
  })
  await expect(lena.api.auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
  const migrated = await node.signIn('lena', password)
  expect(migrated.id).toBe(lena.id)
  expect(await migrated.api.pagers.mine.query()).toHaveLength(1)
  expect((await node.signIn('l.ortega', password)).id).toBe(luis.id)
  await expect(node.login('lena')).rejects.toMatchObject(wrong)

  expect((await person('unlink', 'lena', 'luis')).out).toContain('set-password')
  await expect(migrated.api.auth.me.query()).rejects.toMatchObject({ code: 'session-ended' })
  await expect(node.login('lena', password)).rejects.toMatchObject({ code: 'name-taken' })
  await node.owner.api.people.setPassword.mutate({ id: lena.id, password: testPassword })
  expect((await node.signIn('lena')).id).toBe(lena.id)
})

test('the second-factor policy applies, and an outage admits only the last password with its factor', async () => {
  const { node } = shared
  for (const name of ['finn', 'newcomer']) await addUser(name)
  const { id, api } = await node.signIn('finn', password)
  const { groups, settings } = node.owner.api
  const group = await groups.create.mutate({ name: 'guarded', members: [id] })
  const { version } = await settings.get.query()
  await settings.update.mutate({ version, factorRules: { [group.id]: 'factor' }, factorGraceDays: 0 })
  await eventually('the end of the grace period', async () => (await api.auth.me.query()).factorDue?.isOver)
  await expect(api.people.list.query()).rejects.toMatchObject({ code: 'factor-required' })
  const secret = newCodeSecret()
  const code = (ahead: number) =>
    HOTP.generate({ secret: Secret.fromBase32(secret), counter: Math.floor(Date.now() / 30_000) + ahead })
  await api.factors.addCode.mutate({ name: 'phone', secret, code: code(0) })
  await expect(node.login('finn', password)).rejects.toMatchObject({ code: 'code-needed' })

  await slapd.stop()
  onTestFinished(() => slapd.start())
  await expect(node.login('finn', password)).rejects.toMatchObject({ code: 'code-needed' })
  const factor = { kind: 'code', code: code(1) } as const
  expect((await node.api().auth.login.mutate({ name: 'finn', password, factor })).person.id).toBe(id)
  const { rows } = await node.owner.api.audit.search.query({ action: 'auth.login' })
  const logins = rows.filter(({ action, target }) => action === 'auth.login' && target === id)
  expect(logins.map(({ detail }) => detail.method).sort()).toEqual(['ldap', 'ldap-cache'])
  await expect(node.login('finn', 'a guess')).rejects.toThrow('directory is unreachable')
  await expect(node.login('newcomer', password)).rejects.toThrow('directory is unreachable')
  expect((await node.login(ownerName)).person.role).toBe('owner')
})

test('an edge node signs directory users in, also during an outage, until the core learns that they are disabled', async () => {
  const { node: core } = shared
  for (const name of ['Edda Lund', 'emil']) await addUser(name)
  await core.login('emil', password)
  await using edge = await startEdge(core)
  const db = new Database(join(edge.node.dataDir, 'cluster.db'), { readonly: true })
  onTestFinished(() => void db.close())
  const cached = () =>
    db.prepare('SELECT name FROM person WHERE passwordHash NOT NULL ORDER BY 1').pluck().all()
  const signIn = (name: string) => terminalLogin(edge.node.url, name, 'directory')
  for (const name of ['Edda Lund', 'emil']) await signIn(name)
  await eventually('both cached passwords', async () => String(cached()) === 'edda-lund,emil')
  expect(db.prepare('SELECT * FROM identity WHERE cachedHash NOT NULL').all()).toEqual([])

  await slapd.setDisabled('emil', true)
  await expect(core.login('emil', password)).rejects.toMatchObject(wrong)
  await eventually("the removal of emil's password", async () => String(cached()) === 'edda-lund')

  await cutLink(edge)
  await edge.node.restart()
  expect(await signIn('Edda Lund')).toContain('edda-lund')
  for (const name of ['HALL\\Edda Lund', 'edda lund@hall.internal'])
    expect(await terminalLogin(edge.node.url, name, 'directory', 'Edda Lund')).toContain('edda-lund')
  await expect(terminalLogin(edge.node.url, 'OTHER\\Edda Lund', 'directory', 'Edda Lund')).rejects.toThrow(
    'link to the core is down',
  )
  await expect(signIn('emil')).rejects.toThrow('no cached password')
})
