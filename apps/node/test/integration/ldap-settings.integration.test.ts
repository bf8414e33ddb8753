/** The directory connection in the terminal and the API, and the secrecy of the bind password. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually, ownerName } from '../harness.ts'
import { type Slapd, startSlapd } from '../identity/slapd.ts'
import { connectDirectory, directoryUsers } from '../identity/test-directory.ts'
import { sharedNode } from '../shared-facility.ts'
import { tempFolder, terminal } from '../terminal.ts'

const shared = sharedNode({ env: { HOLDFAST_LOG_LEVEL: 'debug' } })
let slapd: Slapd
beforeAll(async () => {
  slapd = await startSlapd()
})
afterAll(() => slapd[Symbol.asyncDispose]())

function fileWith(text: string): string {
  const path = join(tempFolder(), 'file')
  writeFileSync(path, text)
  return path
}

const contentOf = (folder: string): string =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('')

test('the terminal connects a directory, maps its groups and removes it', async () => {
  const { api } = shared.node.owner
  const run = await terminal(shared.node, ownerName)
  const saved = async () => (await api.ldap.get.query()).config
  const { urls, bindDn, userBase, groupBase } = slapd.config
  const set = (password: string) =>
    run(
      ...['directory', 'set', '--kind', 'openldap', '--url', String(urls), '--ca', slapd.caFile],
      ...['--bind-dn', bindDn, '--bind-password-file', fileWith(password), '--sync-minutes', '0'],
      ...['--user-base', userBase, '--group-base', String(groupBase)],
    )
  await expect(run('directory', 'set', '--kind', 'openldap')).rejects.toThrow(
    'Add --url, --bind-dn, --user-base.',
  )
  await expect(set('wrong')).rejects.toThrow(/Nothing was saved.*FAILED +Bind account .*bind password/s)
  expect(await saved()).toBeNull()
  expect(await set(slapd.bindPassword)).toContain('Found 3 users')
  expect(await saved()).toEqual(slapd.config)

  const { id: group } = await api.groups.create.mutate({ name: 'bridge' })
  const external = slapd.groupDn('officers')
  expect(await run.json('directory', 'groups', 'offi')).toEqual([{ name: 'officers', dn: external }])
  await expect(run('directory', 'map', 'offi', '--role', 'operator')).rejects.toThrow('has no group offi')
  await run('directory', 'map', 'Officers', '--group', 'bridge', '--role', 'operator')
  await run('directory', 'map', external.toUpperCase(), '--role', 'auditor')
  await run('directory', 'set', '--offline-hours', '8')
  const mappings = [{ external, group, role: 'auditor' }]
  expect(await saved()).toEqual({ ...slapd.config, offlineHours: 8, mappings })
  expect(await run('directory', 'show')).toMatch(/8 h after.*cn=officers\S+ +bridge +auditor/s)
  expect(await run('directory', 'test', '--user', 'kari')).toContain('Mapped groups: officers.')
  const failed = await run.result('directory', 'test', '--user-base', 'dc=other', '--json')
  expect([failed.code, JSON.parse(failed.out).problem.code]).toEqual([1, 'base-not-found'])

  expect(await run('directory', 'unmap', 'officers', '--dry-run')).toContain('Nothing was changed')
  expect(await saved()).toMatchObject({ mappings })
  await run('directory', 'unmap', 'officers')
  expect(await saved()).toMatchObject({ mappings: [] })
  await run('directory', 'remove')
  expect(await saved()).toBeNull()
})

test('invalid or outdated settings change nothing', async () => {
  const { api } = shared.node.owner
  const before = await connectDirectory(api, slapd)
  for (const [changes, message] of [
    [{ userFilter: '(&(uid=*)' }, /userFilter: is not a valid LDAP filter/],
    [{ ca: slapd.config.ca?.slice(0, 200) }, /damaged/],
    [{ urls: ['https://localhost'] }, /must be ldaps:/],
    [{ mappings: [{ external: 'cn=x', role: 'owner' }] }, /role/],
    [{ mappings: [{ external: 'cn=x', group: shared.node.owner.id }] }, /does not exist/],
  ] as [object, RegExp][])
    await expect(connectDirectory(api, slapd, changes)).rejects.toThrow(message)
  await expect(api.ldap.remove.mutate({ version: before.version - 1 })).rejects.toThrow(/Someone else/)
  expect(await api.ldap.get.query()).toEqual(before)
})

test('the saved bind password goes only to the server, CA and account for which it was entered', async () => {
  const { api } = shared.node.owner
  const { version } = await connectDirectory(api, slapd)
  for (const changes of [{ urls: [slapd.startTlsUrl] }, { ca: null }, { bindDn: slapd.userDn('kari') }]) {
    const config = { ...slapd.config, ...changes }
    for (const call of [api.ldap.set, api.ldap.test, api.ldap.groups, api.ldapSync.preview])
      await expect(call.mutate({ version, config } as never)).rejects.toThrow(/enter the password/)
  }
})

test('the bind password is never returned, logged, audited, stored in clear text or sent to an edge node', async () => {
  const { node } = shared
  const { api } = node.owner
  const { kari } = directoryUsers
  const { bindPassword, config } = slapd
  const answers: unknown[] = [await connectDirectory(api, slapd)]
  await using edge = await startEdge(node)
  const there = await eventually('a sign-in at the edge node', () =>
    edge.node.signIn(ownerName).catch(() => null),
  )
  answers.push(await there.api.ldap.get.query(), await there.api.ldap.test.mutate({ user: 'kari' }))
  expect(answers.at(-1)).toMatchObject({ node: 'node1', problem: null })
  await edge.node.login(kari.name, kari.password)
  const otherAccount = { config: { ...config, bindDn: slapd.userDn('kari') }, bindPassword }
  answers.push(await api.ldap.test.mutate(otherAccount))
  answers.push(await api.ldap.groups.mutate(otherAccount).catch(String))
  answers.push(await connectDirectory(api, slapd, { userBase: 'invalid' }).catch(String))
  const auditor = await node.newPerson({ role: 'auditor' })
  answers.push(await auditor.api.ldap.get.query(), await connectDirectory(auditor.api, slapd).catch(String))
  await connectDirectory(api, slapd, { offlineHours: 1 })
  await api.channels.create.mutate({ name: 'after-the-change', kind: 'open' })
  await eventually('the edge node has caught up', async () =>
    contentOf(edge.node.dataDir).includes('after-the-change'),
  )
  const audit = JSON.stringify((await api.audit.exportEvents.query({})).rows)
  expect(audit).toContain('directory.configured')

  await Promise.all([node.stop(), edge.node.stop()])
  const [core, site] = [contentOf(node.dataDir), contentOf(edge.node.dataDir)]
  await node.startAgain()
  const sealed = [...core.matchAll(/"sealedPassword":"([^"]+)"/g)].map(([, text = '']) => text)
  expect(sealed).not.toEqual([])
  const encodings = (['utf8', 'base64url', 'hex'] as const).map((as) =>
    Buffer.from(bindPassword).toString(as),
  )
  const locations = { answers: JSON.stringify(answers), audit, site, logs: node.log + edge.node.log }
  const holding = (texts: Record<string, string>, secrets: string[]) =>
    Object.keys(texts).filter((place) => secrets.some((secret) => texts[place]?.includes(secret)))
  expect(holding({ ...locations, core }, [...encodings, kari.password])).toEqual([])
  expect(holding(locations, sealed)).toEqual([])
  expect((await node.api(node.owner.token).ldap.test.mutate({})).problem).toBeNull()
})
