/** The frames of live queries, at the core and at an edge node. */
import type { AuditFilter } from '@holdfast/api/contract/audit'
import { shownTargetName } from '@holdfast/api/contract/audit-target'
import { queryLimits } from '@holdfast/api/contract/limits'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { connectAtSite, cutLink, startEdge } from '../edge-harness.ts'
import { type Person, startNode, type TestNode } from '../harness.ts'
import type { RawClient } from '../raw-client.ts'

let core: TestNode
let ann: Person
let bo: Person
let lastId = 0

beforeAll(async () => {
  core = await startNode()
  ann = await core.newPerson({ name: 'ann' })
  bo = await core.newPerson({ name: 'bo' })
})
afterAll(() => core[Symbol.asyncDispose]())

function subscribe(client: RawClient, path: string, input?: unknown, more = {}) {
  const id = ++lastId
  client.send({ t: 'query', id, path, input, subscribe: true, ...more })
  return { id, next: () => client.next('result', (frame) => frame.id === id) }
}

test('a result is sent once per version, and errors are those of HTTP', async () => {
  const client = await core.connect(ann)
  const { version, data } = await subscribe(client, 'channels.mayCreate').next()
  expect(data).toBe(await ann.api.channels.mayCreate.query())
  const again = await subscribe(client, 'channels.mayCreate', undefined, { version }).next()
  expect([again.version, again.data]).toEqual([version, undefined])
  const codeOf = async (path: string, input?: unknown) =>
    (await subscribe(client, path, input).next()).error?.data.holdfast
  expect(await codeOf('devices.list')).toBe('forbidden')
  expect(await codeOf('presence.states', { people: 7 })).toBe('bad-request')
  expect(await codeOf('auth.logout')).toBe('not-found')
  expect(await codeOf('constructor')).toBe('not-found')
  expect((await ann.api.auth.me.query()).name).toBe('ann')
})

test('the audit search finds current names, recorded names and the actions of a title', async () => {
  const { api } = core.owner
  const { id } = await core.newPerson({ name: 'ops' })
  await api.people.setRole.mutate({ id, role: 'operator' })
  await api.people.update.mutate({ id, displayName: 'Ølav Strauß' })
  const actions = async (query: AuditFilter) =>
    (await api.audit.search.query(query)).rows.map(({ action }) => action)
  const all = ['person.updated', 'person.role', 'auth.login', 'person.added']
  expect(await actions({ text: 'ølav STRAUSS' })).toEqual(all)
  expect(await actions({ targetText: 'ølav' })).toEqual(all)
  expect(await actions({ targetText: id })).toEqual(all)
  expect(await actions({ targetText: 'operator' })).toEqual([])
  const textActions = [[], ['person.role'], ['person.role', 'person.updated']]
  expect(await actions({ text: 'Strauß  Rolle geändert', textActions })).toEqual(['person.role'])
  expect(await actions({ text: `${core.owner.name} strauss` })).toEqual(all.toSpliced(2, 1))
  expect(await actions({ text: 'strauss nobody' })).toEqual([])
  const [login] = (await api.audit.search.query({ target: id, action: 'auth.login' })).rows
  expect(await api.audit.get.query({ seq: login?.seq ?? 0 })).toMatchObject({ targetName: 'Ølav Strauß' })

  await api.people.erase.mutate({ id })
  const { rows } = await api.audit.search.query({ target: id, targetText: 'ops', action: 'auth.login' })
  expect(rows.map(shownTargetName)).toEqual(['ops'])
})

test('a tab gets the presence of the people that it names, and a hidden one neither that nor typing', async () => {
  const cy = await core.newPerson({ name: 'cy' })
  const channel = await core.newChannel([ann, cy])
  const [visible, hidden] = [await core.connect(ann), await core.connect(ann)]
  const [shown, held] = [visible, hidden].map((tab) => subscribe(tab, 'presence.states', { people: [cy.id] }))
  expect([(await shown!.next()).data, (await held!.next()).data]).toEqual([['offline'], ['offline']])
  hidden.send({ t: 'visibility', hidden: true })
  await hidden.ping()
  ;(await core.connect(cy)).send({ t: 'typing', channel })
  await visible.next('typing')
  expect((await shown!.next()).data).toEqual(['online'])
  await hidden.ping()
  expect([hidden.all('typing'), hidden.all('result').length]).toEqual([[], 1])
  hidden.send({ t: 'visibility', hidden: false })
  expect((await held!.next()).data).toEqual(['online'])
})

test('a hidden tab learns that its user is on duty', async () => {
  const channel = await core.newChannel([bo, core.owner])
  const tab = await core.connect(bo)
  tab.send({ t: 'visibility', hidden: true })
  const duty = subscribe(tab, 'duty.mine', undefined, { background: true })
  expect((await duty.next()).data).toEqual({ isOnDuty: false, current: [], next: null })
  const { id: role } = await core.owner.api.duty.create.mutate({ name: 'Pilot', channel, timeZone: 'UTC' })
  // No commit marks the start.
  const [from, until] = [1500, 3_600_000].map((ms) => new Date(Date.now() + ms).toISOString())
  await core.owner.api.duty.addOverride.mutate({ role, people: [bo.id], from, until: until! })
  // A result with the next shift comes first, unless the shift has begun by then.
  const first = (await duty.next()).data
  expect(first.isOnDuty ? first : (await duty.next()).data).toEqual({
    isOnDuty: true,
    current: [{ role: { id: role, name: 'Pilot', timeZone: 'UTC' }, until: Date.parse(until!) }],
    next: null,
  })
})

test('a large result, and a query beyond the limit, are left to HTTP', async () => {
  const client = await core.connect(bo)
  const channel = await core.newChannel([bo])
  for (let i = 0; i < 2; i++) await client.say(channel, 'x'.repeat(20_000))
  const page = await subscribe(client, 'messages.page', { channel }).next()
  expect([page.fetch, page.once, page.data]).toEqual([true, true, undefined])
  const all = Array.from({ length: queryLimits.openQueries + 1 }, () => subscribe(client, 'notices.list'))
  const results = await Promise.all(all.map(({ next }) => next()))
  expect(results.flatMap(({ fetch }, index) => (fetch ? index : []))).toEqual([queryLimits.openQueries])
})

test('an edge node answers names itself, and announces other changes only to those who may see them', async () => {
  const [own, foreign] = [await core.newChannel([ann]), await core.newChannel([bo])]
  await using site = await startEdge(core, { channels: [own, foreign] })
  const tab = await connectAtSite(site, ann)
  // With equal delays, the results follow the order of the changes.
  const pace = { delayMs: 2000 }
  const names = subscribe(tab, 'profiles.get', { ids: [bo.id] }, pace)
  const [mine, other] = [own, foreign].map((channel) =>
    subscribe(tab, 'messages.receiptCounts', { channel, seqs: [1] }, pace),
  )
  expect((await names.next()).data).toMatchObject([{ name: 'bo' }])
  expect([(await mine!.next()).fetch, (await other!.next()).fetch]).toEqual([true, true])
  await core.owner.api.channels.update.mutate({ id: foreign, topic: 'Tides' })
  await core.owner.api.people.update.mutate({ id: bo.id, displayName: 'Bo Berg' })
  expect((await names.next()).data).toMatchObject([{ displayName: 'Bo Berg' }])
  await tab.ping()
  expect(tab.all('result').filter(({ id }) => id === other!.id)).toHaveLength(1)
  // This comes last, because a change of Ann's own channel concerns all her subscriptions.
  await core.owner.api.channels.update.mutate({ id: own, topic: 'Tides' })
  expect((await mine!.next()).fetch).toBe(true)
  const duty = subscribe(tab, 'duty.list')
  await duty.next()
  await cutLink(site)
  expect((await duty.next()).fetch).toBe(true)
})
