/** The directory sync against Debian's OpenLDAP server. */
import { expect, test } from 'vitest'
import { eventually, ownerName, startNode } from '../harness.ts'
import { startSlapd } from '../identity/slapd.ts'
import { connectDirectory, crewNames, directoryUsers } from '../identity/test-directory.ts'
import { Phone } from '../pager-client.ts'
import { terminal } from '../terminal.ts'

const none = { create: 0, update: 0, suspend: 0, reactivate: 0, skip: 0 }
const { kari } = directoryUsers

test('accounts follow the directory, many suspensions need confirmation, and a rebuild is repaired in one step', async () => {
  await using slapd = await startSlapd({ crew: 18 })
  await using node = await startNode()
  const { api } = node.owner
  const run = await terminal(node, ownerName)
  const sync = () => api.ldapSync.run.mutate({})
  const alerts = async () => (await api.alerts.list.query()).alerts.map(({ code }) => code)
  await expect(run('directory', 'sync')).rejects.toThrow(/No directory is connected/)

  const bridge = await api.groups.create.mutate({ name: 'bridge' })
  const officers = slapd.groupDn('officers')
  const settings = {
    createAccounts: true,
    mappings: [{ external: officers, group: bridge.id, role: 'operator' as const }],
  }
  await slapd.addUser({ name: ownerName, displayName: 'Another Olga', password: 'Fjord-2026-olga' })
  const draft = { config: { ...slapd.config, ...settings }, bindPassword: slapd.bindPassword }
  const preview = await api.ldapSync.preview.mutate(draft)
  expect(preview).toMatchObject({
    directoryUsers: 22,
    counts: { ...none, create: 20, skip: 1 },
    mappings: [{ external: officers, users: 2 }],
    hold: null,
  })
  expect(preview.changes).toContainEqual({
    kind: 'create',
    name: 'kari',
    displayName: kari.displayName,
    role: { from: null, to: 'operator' },
    addedGroups: ['bridge'],
  })
  expect(await api.ldapSync.status.query()).toMatchObject({ isConfigured: false, accounts: 0 })
  await connectDirectory(api, slapd, settings)
  expect(await sync()).toMatchObject({ ...preview, outcome: 'applied' })
  expect((await sync()).counts).toEqual({ ...none, skip: 1 })
  await slapd.removeUser(ownerName)

  const session = await node.signIn(kari.name, kari.password)
  await slapd.renameUser('kari', 'kari.berg')
  await slapd.setGroup('officers', [slapd.userDn('åse')])
  expect((await sync()).changes).toMatchObject([
    { name: 'kari', loginName: 'kari.berg', role: { to: 'member' }, removedGroups: ['bridge'] },
  ])

  await slapd.setDisabled('kari.berg', true)
  await slapd.removeUser('crew0000')
  const output = await run('directory', 'sync')
  expect(output).toMatch(/suspend +crew0000 .*not found in the directory\nsuspend +kari .*disabled/)
  await expect(session.api.auth.me.query()).rejects.toThrow()
  await slapd.setDisabled('kari.berg', false)
  expect((await sync()).counts).toEqual({ ...none, reactivate: 1 })
  expect((await node.signIn('kari.berg', kari.password)).id).toBe(session.id)

  await slapd.removeUser('crew0001', 'crew0002')
  const held = await run.result('directory', 'sync')
  expect([held.code, held.err]).toEqual([1, expect.stringContaining('suspend 2 of 19')])
  expect(await alerts()).toContain('directory-sync-held')
  await slapd.removeUser('crew0003')
  const staleCode = /--confirm (\w+)/.exec(held.err)?.[1] ?? ''
  await expect(run('directory', 'sync', '--confirm', staleCode)).rejects.toThrow(/code does not match/)
  await node.restart()
  const restarted = node.api(node.owner.token)
  const { hold, accounts } = await restarted.ldapSync.status.query()
  expect([hold?.suspensions, accounts]).toEqual([3, 19])
  expect(await run('directory', 'status')).toMatch(/Held since .* suspend 3 of 19/)
  expect(await run('directory', 'sync', '--confirm', hold?.confirmation ?? '')).toMatch(/3 suspended/)
  expect(await restarted.ldapSync.status.query()).toMatchObject({ accounts: 16, hold: null })
  const { rows } = await restarted.audit.exportEvents.query({ action: 'directory.synced' })
  expect(rows.at(-1)).toMatchObject({ actorName: ownerName, detail: { suspend: 3, isConfirmed: true } })

  // A newcomer gets the login name that Kari had.
  const newcomer = { name: 'kari', displayName: 'Kari Hansen', password: 'Fjord-2026-hansen' }
  await slapd.addUser(newcomer)
  const hansen = await node.login('kari', newcomer.password)
  expect(hansen.person.name).toBe('kari-2')
  const berg = await node.signIn('kari.berg', kari.password)
  const { id: channel } = await restarted.channels.create.mutate({
    name: 'deck',
    kind: 'group',
    members: [berg.id],
  })
  await restarted.messages.post.mutate({ channel, text: '@kari.berg please call' })
  await eventually('the mention', async () =>
    JSON.stringify(await berg.api.messages.mentions.query({})).includes('please call'),
  )
  const pager = await berg.api.pagers.add.mutate({ name: 'Phone' })
  await restarted.devices.approve.mutate({ id: pager.id })

  // The rebuilt directory has new IDs. It also has the 4 suspended users again, and another person as crew0004.
  await slapd.rebuild()
  await slapd.renameUser('kari', 'kari.berg')
  await slapd.addUser(newcomer)
  await slapd.setAttribute('crew0004', 'cn', 'Somebody Else')
  await expect(node.login('kari.berg', kari.password)).rejects.toThrow(/account kari .*directory reconnect/)
  await expect(node.login('kari', newcomer.password)).rejects.toThrow(/account kari-2 .*directory reconnect/)
  expect((await run.result('directory', 'sync')).err).toMatch(/new IDs for 21 accounts.*directory reconnect/)
  const heldAlert = async () =>
    (await restarted.alerts.list.query()).alerts.find(({ code }) => code === 'directory-sync-held')?.message
  expect(await heldAlert()).toContain('holdfast directory reconnect')
  const wrongPair = {
    personId: berg.id,
    subject: (await restarted.ldapSync.reconnections.mutate())[0]?.subject ?? '',
  }
  expect(await restarted.ldapSync.reconnect.mutate({ accounts: [wrongPair] })).toEqual({
    reconnected: 0,
    skipped: 1,
  })

  const reconnected = await run.result('directory', 'reconnect', '--yes')
  expect(reconnected).toMatchObject({ code: 0, out: expect.stringContaining('Reconnected 20 accounts.') })
  expect(reconnected.err).toMatch(/Left out: the account crew0004 .*Somebody Else/)
  expect(await heldAlert()).toBeUndefined()
  expect(await restarted.ldapSync.status.query()).toMatchObject({ accounts: 20, hold: null })
  expect((await node.signIn('kari.berg', kari.password)).id).toBe(berg.id)
  expect((await node.signIn('kari', newcomer.password)).id).toBe(hansen.person.id)
  expect(await berg.api.auth.me.query()).toMatchObject({ sessionId: berg.sessionId })
  expect(await new Phone(node, pager).poll()).not.toEqual([])
  expect(await run('directory', 'reconnect', 'crew0004', '--yes')).toContain('Reconnected 1 account.')
  expect(await restarted.ldapSync.status.query()).toMatchObject({ accounts: 21 })
}, 120_000)

test('a group of 2,000 is synced, and a partial, empty or missing answer suspends nobody', async () => {
  await using slapd = await startSlapd({ crew: 2000 })
  await using node = await startNode()
  const { api } = node.owner
  const sync = () => api.ldapSync.run.mutate({})
  const isAlerting = async () =>
    (await api.alerts.list.query()).alerts.some(({ code }) => code === 'directory-sync-failing')
  const crew = await api.groups.create.mutate({ name: 'crew' })
  const settings = { createAccounts: true, mappings: [{ external: slapd.groupDn('crew'), group: crew.id }] }
  await connectDirectory(api, slapd, settings)
  const first = await sync()
  expect(first).toMatchObject({ counts: { ...none, create: 2002 }, mappings: [{ users: 2000 }] })
  expect(first.changes.map(({ name }) => name)).toEqual(crewNames(200))

  // The missing users are fewer than 10 %, so the guard would not stop this.
  await slapd.limitResults(1990)
  await expect(sync()).rejects.toThrow(/limit/)
  await slapd.limitResults(null)
  await connectDirectory(api, slapd, { ...settings, userFilter: '(uid=nobody)' })
  await expect(sync()).rejects.toThrow(/No entry in .* matches/)
  await connectDirectory(api, slapd, settings)
  await slapd.stop()
  await expect(sync()).rejects.toThrow(/refused/)
  expect(await api.ldapSync.status.query()).toMatchObject({ accounts: 2002, failure: { count: 3 } })
  await eventually('the alert', isAlerting)

  await slapd.start()
  expect((await sync()).counts).toEqual(none)
  await eventually('the all-clear', async () => !(await isAlerting()))
  expect(node.log).not.toContain(slapd.bindPassword)
}, 120_000)
