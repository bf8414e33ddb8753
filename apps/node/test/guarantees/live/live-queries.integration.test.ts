/**
 * After each random change, every subscribed result must come to equal a fresh fetch over HTTP. Some pages are hidden or
 * disconnected during the change. This is the method of Zulip's `verify_action` (docs/subsystems/events-system.md there).
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { declarations } from '../../../src/gateway/live/live-query.ts'
import { cases, effort } from '../../effort.ts'
import { upload } from '../../file-client.ts'
import { seedOr } from '../../seed.ts'
import { accountOperations, renewCredentials } from '../access/account-operations.ts'
import { createRoles, dutyOperations } from '../access/duty-operations.ts'
import { escalationOperations } from '../access/escalation-operations.ts'
import { deviceChannel, Facility, staff } from '../access/facility.ts'
import { membershipOperations } from '../access/membership-operations.ts'
import { messageOperations, sendToAll } from '../access/message-operations.ts'
import { get } from '../access/model.ts'
import { type Case, casesOf, type Subjects, unchanged } from './cases.ts'
import { finalOperations, type Operations, operations, type Scene } from './operations.ts'
import { type Difference, Page } from './page.ts'

/** A hang guard, shorter than any interval at which a query runs without a change. */
const guardMs = 30_000
const pauseMs = 100
const viewers = [staff.owner, staff.operator, staff.helpdesk, 'ada', 'bo']

const ofModel = {
  ...membershipOperations,
  ...accountOperations,
  ...dutyOperations,
  ...messageOperations,
  escalation: escalationOperations.escalation,
  sendToAll,
}
const randomOperations: Operations = {
  ...Object.fromEntries(Object.entries(ofModel).map(([name, run]) => [name, ({ f }: Scene) => run(f)])),
  ...operations,
}
const names = Object.keys(randomOperations)

async function createSubjects(f: Facility): Promise<Subjects> {
  await renewCredentials(f)
  await createRoles(f)
  const { messages } = f.as(staff.owner)
  const channel = f.id(deviceChannel)
  const file = await upload(f.core, f.core.owner, Buffer.from('map'), { name: 'map.txt' })
  await messages.post.mutate({ channel, text: 'The map', files: [file] })
  const { seq } = await messages.post.mutate({
    channel,
    text: 'Muster',
    ack: { withinMs: 3_600_000, from: 'all' },
  })
  return { alarmSeq: seq, file, device: f.id(f.credentialOf(staff.operator, 'pager')?.id ?? '') }
}

/** A user who has signed in again, or has a new role, gets a new page. */
function openPages(f: Facility, pages: Map<string, Page>, queries: readonly Case[]): void {
  for (const name of viewers) {
    const token = f.hasToken(name) ? f.tokenOf(name) : undefined
    const { role } = get(f.model.accounts, name)
    const page = pages.get(name)
    if (page?.token === token && page?.role === role) continue
    page?.close()
    if (token === undefined) pages.delete(name)
    else pages.set(name, new Page(f.core, { token, role }, queries))
  }
}

async function lastingDifferences(page: Page): Promise<Difference[]> {
  const deadline = performance.now() + guardMs
  let found = await page.differences(page.cases)
  while (found.length > 0 && performance.now() < deadline) {
    await sleep(pauseMs)
    found = await page.differences(found.map(({ query }) => query))
  }
  return found
}

async function expectCurrent(pages: ReadonlyMap<string, Page>, history: readonly string[]): Promise<void> {
  const found = await Promise.all(
    [...pages].map(async ([name, page]) =>
      (await lastingDifferences(page)).map((each) => ({ label: `${name}: ${each.query.path}`, ...each })),
    ),
  )
  const side = (key: 'held' | 'fresh') =>
    Object.fromEntries(found.flat().map((each) => [each.label, each[key]]))
  expect(side('held'), `after ${history.join(', ')}`).toEqual(side('fresh'))
}

test('every declaration has a case', () => {
  const paths = casesOf({ id: String }, { alarmSeq: 1, file: '', device: '' }).map(({ path }) => path)
  expect([...new Set(paths)].sort()).toEqual([...declarations.keys()].sort())
})

test('what a client holds equals a fresh fetch', { timeout: 600_000 * Math.max(1, effort) }, async () => {
  await using cleanup = new AsyncDisposableStack()
  const f = new Facility(seedOr(1))
  await f.start(cleanup)
  const subjects = await createSubjects(f)
  const queries = casesOf(f, subjects)
  const pages = new Map<string, Page>()
  cleanup.defer(() => {
    for (const page of pages.values()) page.close()
  })
  const history = ['the start']
  const updated = new Set<string>()
  openPages(f, pages, queries)
  await expectCurrent(pages, history)
  expect(get(pages, staff.owner).malformed).toEqual([])

  const drawn = f.random.deal(names).take(cases(names.length, 10))
  for (const name of [...drawn, ...Object.keys(finalOperations)]) {
    const [user, page] = f.random.pick([...pages])
    const state = f.random.pick(['visible', 'hidden', 'disconnected', 'hidden and disconnected'])
    history.push(`${name} (${user} is ${state})`)
    page.live.setHidden(state.includes('hidden'))
    if (state.includes('disconnected')) page.disconnect()
    await (randomOperations[name] ?? finalOperations[name])?.({ f, pages, ...subjects })
    if (state.includes('disconnected')) page.connect()
    page.live.setHidden(false)
    await renewCredentials(f)
    openPages(f, pages, queries)
    await expectCurrent(pages, history)
    for (const each of pages.values()) for (const path of each.updated) updated.add(path)
  }

  if (effort >= 1)
    expect(
      [...declarations.keys()].filter((path) => !updated.has(path) && !unchanged.includes(path)),
    ).toEqual([])
})
