import { expect, onTestFinished, test, vi } from 'vitest'
import type { Log } from '../../../log/log.ts'
import { systemClock } from '../../../platform/clock.ts'
import type { EdgeRecord } from '../../../state/directory.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { Presence } from './presence.ts'
import type { PresenceMessage, PresencePeers } from './presence-peers.ts'

const [personId, deviceId] = [idOf('p', 2), idOf('d', 1)]
const chat = { personId, deviceId: null, client: 'chat', away: false, openedAt: 0 }
const pager = { ...chat, deviceId, client: 'ntfy', pager: true } as const

function presenceOn({ machine: { directory } }: TestMachine): Presence {
  const log = { propose: () => {} } as unknown as Log
  const presence = new Presence({ directory, log, clock: systemClock, site: 'main' })
  onTestFinished(() => presence.stop())
  return presence
}

test('a pager makes its owner reachable, but neither online nor seen', () => {
  using machine = new TestMachine().setUp().populate()
  const presence = presenceOn(machine)
  expect(presence.reachOf(personId)).toBeNull()
  presence.connected(pager)
  expect(presence.list().find(({ person }) => person === personId)).toMatchObject({
    state: 'offline',
    lastSeenAt: null,
  })
  expect([presence.ofDevice({ id: deviceId, personId }), presence.onlineCount]).toEqual(['online', 0])
  presence.connected(chat)
  expect(presence.reachOf(personId)).toBe('pager')
  presence.disconnected(pager)
  expect(presence.reachOf(personId)).toBe('chat')
})

test('regression: open pages hear of the first API call of each minute', () => {
  using machine = new TestMachine().setUp().populate()
  using now = vi.spyOn(systemClock, 'now')
  const presence = presenceOn(machine)
  const heardAt = []
  presence.onSeen = () => heardAt.push(systemClock.now())
  for (const at of [600_000, 630_000, 660_000]) {
    now.mockReturnValue(at)
    presence.seen(personId, null)
  }
  expect(heardAt).toEqual([600_000, 660_000])
})

test('an edge node sees the owner of a pager as offline, but reachable', () => {
  using machine = new TestMachine().setUp().populate()
  const [core, site] = [presenceOn(machine), presenceOn(machine)]
  machine.machine.directory.edges.set('e_1', { id: 'e_1' } as EdgeRecord)
  core.connected(pager)
  core.follow('e_1', (message: PresenceMessage) => site.heard('core', message))
  expect([site.of(personId), site.reachOf(personId)]).toEqual(['offline', 'pager'])
})

test.each([
  ['chat', null],
  ['pager', 'pager'],
])('a %s at an edge node has the reach %s outside its scope', (kind, reach) => {
  using machine = new TestMachine().setUp().populate()
  const { edges, channels } = machine.machine.directory
  const [core, scope] = [presenceOn(machine), new Set<string>()]
  const channel = [...channels.values()].find((each) => each.kind !== 'direct')!
  edges.set('e_1', { id: 'e_1', channels: scope, groups: null } as unknown as EdgeRecord)
  const device = {
    id: null,
    client: '',
    away: false,
    since: 0,
    ...(kind === 'pager' && { pager: true as const }),
  }
  const people = [{ id: personId, seen: null, devices: [device] }]
  core.heard('e_1', { people, whole: { round: 1, part: 0, last: true } })
  expect(core.reachOf(personId, channel)).toBe(reach)
  scope.add(channel.id)
  expect(core.reachOf(personId, channel)).toBe(kind)
})

test("a member's full state includes the pagers at its edge nodes, and their blocked tabs", () => {
  using machine = new TestMachine().setUp().populate()
  const [member, other] = [presenceOn(machine), presenceOn(machine)]
  machine.machine.directory.edges.set('e_1', { id: 'e_1' } as EdgeRecord)
  let resend = (_nodeId: string) => {}
  const peers: PresencePeers = {
    ...{ send() {}, on() {}, onGone() {} },
    sendTo: (_to, _kind, payload) => other.heard('n_1', payload as PresenceMessage),
    onStale: (listener) => {
      resend = listener
    },
  }
  member.join(peers, { nodeName: 'node1' })
  member.follow('e_1', () => {})
  const device = { id: null, client: '', away: false, since: 0 }
  const people: PresenceMessage['people'] = [
    { id: personId, seen: null, devices: [{ ...device, pager: true }] },
    { id: idOf('p', 1), seen: 1, devices: [{ ...device, silent: 'sound-blocked' }] },
  ]
  member.heard('e_1', { people, whole: { round: 1, part: 0, last: true } })
  resend('n_2')
  expect([other.reachOf(personId), other.unreachableReason(idOf('p', 1))]).toEqual(['pager', 'sound-blocked'])
})
