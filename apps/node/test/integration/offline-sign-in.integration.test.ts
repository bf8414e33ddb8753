import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SiteSignIn } from '@holdfast/api/contract/offline-sign-in'
import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { bodiesAt, courierWith, cutLink, startEdge } from '../edge-harness.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'

test("staff sign in during an outage with a member's rights, within the lease, as the list predicted", async () => {
  await using core = await startNode({ policy: { deviceApproval: 'auto' } })
  const anna = await core.newPerson({ name: 'anna' })
  await core.newPerson({ name: 'ida', role: 'auditor' })
  const ben = await core.newPerson({ name: 'ben' })
  const [managed, demoted, plain] = [
    await core.newChannel([anna]),
    await core.newChannel([anna]),
    await core.newChannel([anna]),
  ]
  const demote = async (id: string) => {
    const { setMemberRole } = core.owner.api.channels
    await setMemberRole.mutate({ id, person: anna.id, role: 'manager' })
    await setMemberRole.mutate({ id, person: core.owner.id, role: 'member' })
  }
  await demote(plain)
  const annaAtCore = await core.connect(anna)
  for (const channel of [managed, demoted, plain]) await annaAtCore.say(channel, 'of anna')
  await using edge = await startEdge(core)

  const folder = mkdtempSync(join(tmpdir(), 'holdfast-offline-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries({ ca: core.ca, right: testPassword, wrong: 'another password' }))
    writeFileSync(join(folder, name), text, { mode: 0o600 })
  const run = async (profile: string, ...args: string[]) => {
    const { code, out, err } = await runCommand([...args, '--profile', profile], {
      env: { XDG_CONFIG_HOME: folder },
    })
    if (code !== 0) throw new Error(err + out)
    return out
  }
  const login = (name: string, { password = 'right', url = edge.node.url, profile = name } = {}) =>
    run(
      profile,
      'login',
      '--url',
      url,
      '--ca',
      join(folder, 'ca'),
      '--user',
      name,
      '--password-file',
      join(folder, password),
    )
  const site = async () => JSON.parse(await run('admin', 'edge', 'users', 'pier', '--json')) as SiteSignIn
  const obstacles = ({ users }: SiteSignIn) =>
    Object.fromEntries(users.map((user) => [user.name, user.obstacles]))

  await login(ownerName, { url: core.url, profile: 'admin' })
  await run('admin', 'settings', 'set', 'offlineSignInHours', '100')
  await expect(run('admin', 'settings', 'set', 'offlineSignInHours', '721')).rejects.toThrow('720')
  for (const name of [ownerName, 'ida', 'ben']) {
    await login(name)
    await run(name, 'logout')
  }
  const annaThere = await edge.node.signIn('anna')
  await edge.node.connect(annaThere)
  await core.owner.api.people.update.mutate({ id: ben.id, displayName: 'Benjamin' })
  const expected = { anna: ['no-device'], ben: ['no-password'], ida: [], [ownerName]: [] }
  const before = await site()
  expect([before.status, before.leaseHours, obstacles(before)]).toEqual(['current', 100, expected])

  await cutLink(edge)
  await core.restart()
  expect(obstacles(await site())).toEqual(expected)
  expect(await run('admin', 'edge', 'users')).toMatch(/2 users can sign in .* 100 hours.*\n.*last known list/)

  await expect(edge.node.signIn('anna')).rejects.toThrow('approved device')
  await expect(login('ben')).rejects.toThrow('no cached password')
  expect(edge.node.log).not.toMatch(/failed sign-in|password differs/)
  await expect(login(ownerName, { password: 'wrong' })).rejects.toThrow('password differs')
  expect(await login(ownerName)).toMatch(/\(member\)[\s\S]*member's rights only/)
  await edge.node.restart()
  await expect(run(ownerName, 'node', 'status')).rejects.toThrow("member's rights only")
  await login('ida')
  await expect(run('ida', 'node', 'status')).rejects.toThrow("member's rights only")
  await expect(run('ida', 'person', 'list')).rejects.toThrow('Your role (auditor)')

  // The site refuses what it knows to be forbidden; the core refuses what became so during the outage.
  await expect(run(ownerName, 'delete', plain, '1')).rejects.toThrow('Only its author or a manager')
  await demote(demoted)
  for (const channel of [managed, demoted]) await run(ownerName, 'delete', channel, '1')
  await run(ownerName, 'send', demoted, 'of olga')

  const leaseEnd = async () => {
    const client = await edge.node.raw()
    return (await client.authenticate(annaThere.token)).home?.signInUntil ?? 0
  }
  const courier = courierWith(join(folder, 'courier'))
  const trip = async () => {
    await courier('export', edge.node)
    await courier('import', core)
    await courier('import', edge.node)
  }
  const firstEnd = await leaseEnd()
  await trip()
  expect(await leaseEnd()).toBeGreaterThan(firstEnd)
  expect(await bodiesAt(core, anna, managed)).toEqual(['1 '])
  expect(await bodiesAt(core, anna, demoted)).toEqual(['1 of anna', '2 of olga'])

  await run('admin', 'settings', 'set', 'offlineSignInHours', '0')
  await trip()
  await expect(login(ownerName)).rejects.toThrow('offline sign-in is turned off')

  // The core refreshes its list without being asked.
  await run('admin', 'settings', 'set', 'offlineSignInHours', '72')
  edge.line.repair()
  await eventually(
    'the link is up',
    async () =>
      (await edge.node.raw().then((client) => client.authenticate(annaThere.token))).home?.isConnected !==
      false,
  )
  expect(await login(ownerName)).toContain('(owner)')
  await eventually('the report is stored', async () =>
    /^{"leaseHours":72,"users":\[\[1,1,/.test(storedReport(core.dataDir)),
  )
  edge.line.cut()
  const after = await site()
  expect([after.status, after.users.filter(({ canSignIn }) => canSignIn).map(({ name }) => name)]).toEqual([
    'last-known',
    [ownerName],
  ])
})

function storedReport(dataDir: string): string {
  const db = new Database(join(dataDir, 'cluster.db'), { readonly: true })
  const report = db.prepare("SELECT value FROM setting WHERE key LIKE 'offline-users:%'").pluck().get()
  db.close()
  return String(report)
}
