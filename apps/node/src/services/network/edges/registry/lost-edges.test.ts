import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { throughEdge } from '../../../../platform/networks.ts'
import { Pages } from '../../../../reader/pages.ts'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'

// The fixture: anna is person 2, and in channel 1 with two entries of the owner.
const [edge, channel] = [idOf('e', 1), idOf('c', 1)]
const minuteMs = 60_000

class Facility extends TestMachine {
  #now = 1_000_000

  constructor() {
    super()
    this.setUp().populate()
    this.invite(edge, 'pier')
    this.#join('pier')
  }

  invite(id: string, name: string): void {
    this.control('edge.invite', { id, name, hash: name, channels: null, days: null, lifeMs: 9e9 })
  }

  #join(name: string): void {
    const key = 'k'.repeat(43)
    this.at(0, [4, 'edge.join', systemActor, { hash: name, key, version: '0.2.0' }])
  }

  /** What a command gives that comes so much later. */
  at(passedMs: number, command: unknown): unknown {
    this.#now += passedMs
    return this.apply([command], this.#now).outcomes[0]
  }

  line(passedMs: number, isOpen: boolean): void {
    const payload = { id: edge, node: 'n_1', isOpen, version: '0.2.0', remote: '10.0.0.2' }
    this.at(passedMs, [4, 'edge.met', systemActor, payload])
  }

  /** Anna writes, through the edge node or at home. */
  say(body: string, edgeNo?: number): unknown {
    return this.at(1000, [
      0,
      1,
      2,
      body,
      body,
      0,
      null,
      ...(edgeNo === undefined ? [] : [null, null, edgeNo]),
    ])
  }

  /** Anna signs in, at home or through an edge node, which tells nothing of it. */
  signIn(no: number, through?: string): string {
    const [id, personId] = [idOf('s', no), idOf('p', 2)]
    const remote = through ? throughEdge('10.1.0.9', { remote: '10.0.0.2', name: through }) : '10.0.0.9'
    const session = { id, personId, tokenHash: id, deviceId: null, userAgent: '', remote, expiresAt: 9e9 }
    this.at(1000, [4, 'session.create', { id: personId, name: 'anna', remote }, session])
    return id
  }

  has(sessionId: string): boolean {
    return this.machine.directory.sessions.has(sessionId)
  }

  get now(): number {
    return this.#now
  }

  entries(): Entry[] {
    const question = { channelNo: 1, channelId: channel, from: 1, after: 2, limit: 100 }
    return JSON.parse(`[${new Pages(this.db).page(question).text}]`) as Entry[]
  }

  /** Texts of those that say that it is not certain who wrote them. */
  doubted(): string[] {
    return this.entries()
      .filter(({ lostNode, kind }) => lostNode === 'pier' && kind === 'text')
      .map(({ body }) => body)
  }
}

test('what came through a lost edge node after it was away is marked, and the channel is told', () => {
  using coreNode = new Facility()
  coreNode.line(0, true)
  coreNode.say('before', 1)
  coreNode.line(1000, false)
  // Nobody carries a machine away in so little time.
  coreNode.line(1000, true)
  coreNode.say('after a moment', 1)
  coreNode.line(1000, false)
  coreNode.line(minuteMs, true)
  coreNode.say('of whom?', 1)
  coreNode.say('at home')
  expect(coreNode.doubted()).toEqual([])
  expect(coreNode.control('edge.remove', { id: edge, isLost: true })).toEqual({ value: 1 })
  expect(coreNode.doubted()).toEqual(['of whom?'])
  expect(coreNode.entries().at(-1)).toMatchObject({ kind: 'notice', from: idOf('p', 1), target: 5 })
  expect(coreNode.entries().at(-1)?.body).toContain('1 message above came through the edge node pier')
  expect(coreNode.say('too late', 1)).toMatchObject({ refused: ['forbidden', expect.any(String)] })
})

test('the time can be said, changed and taken back', () => {
  using coreNode = new Facility()
  coreNode.line(0, true)
  coreNode.say('one', 1)
  const since = coreNode.now + 1
  coreNode.say('two', 1)
  coreNode.say('three', 1)
  const remove = (more: object) => coreNode.control('edge.remove', { id: edge, isLost: true, ...more })
  expect(remove({ since })).toEqual({ value: 2 })
  expect(coreNode.doubted()).toEqual(['two', 'three'])
  // It is found out later that it was gone before.
  expect(remove({ since: 0 })).toEqual({ value: 3 })
  expect(coreNode.doubted()).toEqual(['one', 'two', 'three'])
  expect(remove({ since: null })).toEqual({ value: 0 })
  expect(coreNode.doubted()).toEqual([])
  expect(coreNode.entries().at(-1)?.body).toContain('not marked any more')
  const actions = coreNode.db
    .prepare("SELECT action FROM audit_event WHERE action LIKE 'edge.%' ORDER BY seq")
    .pluck()
    .all()
  expect(actions.slice(-3)).toEqual(['edge.lost', 'edge.lost', 'edge.found'])
})

test('a change that came through a lost edge node marks the message, until its writer changes it at home', () => {
  using coreNode = new Facility()
  coreNode.line(0, true)
  coreNode.say('mine')
  coreNode.at(0, [1, 1, 2, 'edit', 3, 'of whom?', 1])
  coreNode.control('edge.remove', { id: edge, isLost: true, since: 0 })
  expect(coreNode.doubted()).toEqual(['of whom?'])
  coreNode.at(0, [1, 1, 2, 'again', 3, 'mine again'])
  expect(coreNode.doubted()).toEqual([])
})

test('another edge node with the same name is another one', () => {
  using coreNode = new Facility()
  coreNode.say('old', 1)
  coreNode.control('edge.remove', { id: edge, isLost: true, since: 0 })
  coreNode.invite(idOf('e', 2), 'pier')
  expect(coreNode.say('new', 2)).toBe(5)
  expect(coreNode.doubted()).toEqual(['old'])
})

test.each([
  ['at once', [{ isLost: true }]],
  ['after it was removed', [{ isLost: false }, { isLost: true }]],
])('regression: said to be lost %s, an edge node loses every session that it has seen', (_, removals) => {
  using coreNode = new Facility()
  coreNode.invite(idOf('e', 2), 'hut')
  const sessions = [
    coreNode.signIn(51, 'pier'),
    coreNode.signIn(52),
    coreNode.signIn(53),
    coreNode.signIn(54, 'hut'),
  ]
  coreNode.at(0, [4, 'edge.shown', systemActor, { edge, session: sessions[1] }])
  expect(sessions.every((id) => coreNode.has(id))).toBe(true)
  for (const removal of removals) coreNode.control('edge.remove', { id: edge, ...removal })
  expect(sessions.map((id) => coreNode.has(id))).toEqual([false, false, true, true])
  // Through the next one of its name.
  coreNode.invite(idOf('e', 3), 'pier')
  const later = coreNode.signIn(55, 'pier')
  coreNode.control('edge.remove', { id: edge, isLost: true, since: 0 })
  expect(coreNode.has(later)).toBe(true)
})

test('regression: a session that has gone on to another edge node ends when the one before is said to be lost', () => {
  using coreNode = new Facility()
  const [session, hut] = [coreNode.signIn(51), idOf('e', 2)]
  coreNode.invite(hut, 'hut')
  coreNode.at(0, [4, 'edge.shown', systemActor, { edge, session }])
  coreNode.control('edge.remove', { id: edge, isLost: false })
  coreNode.at(0, [4, 'edge.shown', systemActor, { edge: hut, session }])
  expect(coreNode.has(session)).toBe(true)
  coreNode.control('edge.remove', { id: edge, isLost: true })
  expect(coreNode.has(session)).toBe(false)
})

test('regression: a sign-in that was on its way when its edge node was removed opens no session', () => {
  using coreNode = new Facility()
  coreNode.control('edge.remove', { id: edge, isLost: true })
  expect(coreNode.has(coreNode.signIn(51, 'pier'))).toBe(false)
})

test.each([true, false])(
  'a session whose use is recorded after the removal ends if the node is lost: %s',
  (isLost) => {
    using core = new Facility()
    const session = core.signIn(50)
    core.control('edge.remove', { id: edge, isLost })
    core.at(1000, [4, 'edge.shown', systemActor, { edge, session }])
    expect(core.has(session)).toBe(!isLost)
    core.control('edge.remove', { id: edge, isLost: true })
    expect(core.has(session)).toBe(false)
  },
)

test.each([
  [5000, 5000],
  [-5000, 0],
  [2 * minuteMs, minuteMs],
])(
  'a link that is reported late as closed after %i ms is dated %i ms after it opened',
  (reportedMs, storedMs) => {
    using core = new Facility()
    core.line(0, true)
    const openedAt = core.now
    const link = { id: edge, node: 'n_1', isOpen: false, version: '0.2.0', remote: '' }
    core.at(minuteMs, [4, 'edge.met', systemActor, { ...link, closedAt: openedAt + reportedMs }])
    expect(core.machine.directory.edges.get(edge)?.metAt).toBe(openedAt + storedMs)
  },
)
