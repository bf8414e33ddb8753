import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { silent, TestPeer } from '../../peer/peer-fixture.ts'
import { Alerts } from '../../platform/alerts.ts'
import { systemClock } from '../../platform/clock.ts'
import { VersionGuard } from '../../platform/version-window.ts'
import { MemberVersions } from './member-versions.ts'

const own = '0.6.0'

/** A member of 0.6.0 and its peers, each with its recorded version and the one that it runs; null: it is down. */
async function cluster(...members: [recorded: string, runs: string | null][]) {
  const stack = new AsyncDisposableStack()
  const alerts = new Alerts(systemClock)
  const versionGuard = new VersionGuard(own, alerts, silent)
  const self = stack.use(
    await TestPeer.start(1, { server: { whyTooOld: (id) => versionGuard.refusalOf(id) } }),
  )
  const others = await Promise.all(
    members.map(async ([recorded, runs], i) => {
      const other = { name: `node${i + 2}`, recorded, runs }
      const server = {
        status: () => (other.runs === own ? { version: own } : {}),
        calls: { 'update.machine': async () => ({ version: other.runs, installs: true }) },
      }
      const peer = stack.use(await TestPeer.start(i + 2, { server })).knows(self)
      self.knows(peer)
      if (runs === null) await peer[Symbol.asyncDispose]()
      return Object.assign(other, { peer })
    }),
  )
  const calls: string[] = []
  const versions = new MemberVersions(
    { version: own, versionGuard },
    {
      nodeId: self.nodeId,
      nodes: others.map(({ recorded, peer }) => ({ id: peer.nodeId, version: recorded })),
      peers: () => others.map(({ name, peer }) => ({ ...peer.address, name, httpsPort: 0 })),
      clientOf: ({ nodeId }) => self.clientOf(others.find(({ peer }) => peer.nodeId === nodeId)!.peer),
      log: { wait: () => void calls.push('wait') },
      check: { start: () => void calls.push('start') },
    },
  )
  await versions.refresh()
  return { calls, self, others, versions, alerts, [Symbol.asyncDispose]: () => stack.disposeAsync() }
}

const old = '0.4.0'

test.each<[string, [string, string | null][], boolean]>([
  [
    'a cluster within the window',
    [
      ['0.5.0', '0.5.0'],
      ['0.5.0', null],
    ],
    true,
  ],
  [
    'the first update in a running cluster that is too old',
    [
      [old, old],
      [old, old],
    ],
    false,
  ],
  ['the same in a cluster of 2', [[old, old]], false],
  [
    'the first start after the update of a stopped cluster',
    [
      [old, null],
      [old, null],
    ],
    false,
  ],
  [
    'the second start after that update',
    [
      [old, own],
      [old, null],
    ],
    true,
  ],
  [
    'regression: members of the previous release, which would apply the log under the recorded version’s rules',
    [
      [old, '0.5.0'],
      [old, '0.5.0'],
    ],
    false,
  ],
  ['the same in a cluster of 2 with an updated member', [[old, '0.5.0']], false],
  [
    'a member that only this node would refuse',
    [
      [old, old],
      ['0.5.0', '0.5.0'],
    ],
    false,
  ],
  [
    'a member that the majority refuses',
    [
      [old, old],
      ['0.5.0', own],
    ],
    true,
  ],
])('%s: members %j, this node starts: %s', async (_, members, starts) => {
  await using nodes = await cluster(...members)
  nodes.versions.start({ isAlone: false })
  expect(nodes.calls).toEqual([starts ? 'start' : 'wait'])
  const { waitsBecause } = nodes.versions
  expect(waitsBecause && inEnglish(waitsBecause)).toEqual(
    starts
      ? null
      : expect.stringMatching(
          /node2(, which last ran| runs) version 0.[45].0.* (Start that node with|Update it to) 0.6.0/,
        ),
  )
})

test('a member that is too old is refused on the peer link until its update', async () => {
  await using nodes = await cluster([old, old], [own, own])
  const { self, others, versions, alerts } = nodes
  const member = others[0]!
  using client = member.peer.clientOf(self)
  await expect(client.status()).rejects.toThrow(
    'node2 runs version 0.4.0, but a cluster that skips 0.5.0 needs 0.6.0',
  )
  expect(alerts.list()).toMatchObject([{ code: 'version-gap' }])

  member.runs = '0.5.0'
  await versions.refresh()
  await expect(client.status()).rejects.toThrow('node2 runs version 0.5.0')

  member.runs = own
  await versions.refresh()
  expect(await client.status()).toEqual({ nodeId: self.nodeId })
  expect(alerts.list()).toEqual([])
})

test('the alert ends with the removal of the member', async () => {
  await using nodes = await cluster([old, old], [own, own])
  nodes.others.shift()
  await nodes.versions.refresh()
  expect(nodes.alerts.list()).toEqual([])
})
