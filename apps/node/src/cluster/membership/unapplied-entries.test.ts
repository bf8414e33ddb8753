import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test, vi } from 'vitest'
import { TestClock } from '../../trust/clock-fixture.ts'
import { absentMemberWaitMs, UnappliedEntries } from './unapplied-entries.ts'

const end = 100

/** A member at a revision, and its peers' revisions; null: the peer is down. */
function member(own, peers, { version = '0.4.0', installed = false, forceNew = false } = {}) {
  const [clock, restore] = [new TestClock(), vi.fn()]
  const entries = new UnappliedEntries(
    { folder: { installation: { installed } }, membership: { forceNew }, clock, logger: { warn() {} } },
    {
      nodes: [{ version: '0.6.0' }, { version }],
      peers: () => peers.map((_, n) => ({ n, name: `node${n + 2}` })),
      clientOf: ({ n }) => ({
        status: async () => (peers[n] === null ? Promise.reject(new Error('down')) : { revision: peers[n] }),
        [Symbol.dispose]() {},
      }),
      log: {
        revision: own,
        restore,
        client: { list: async () => [{ modRevision: 7 }, { modRevision: end }] },
      },
    },
  )
  const copiedRevision = () => (restore.mock.calls.length > 0 ? entries.wantedRevision : null)
  return { entries, clock, copiedRevision }
}

test.each([
  ['has applied everything', end, [null, 50], {}, null],
  ['is behind a member that has applied everything', 50, [null, end], {}, end],
  ['returns to a cluster that has continued', 90, [140, null], {}, 140],
  ['is furthest, and nobody has applied the end', 90, [90, 50], {}, null],
  ['is behind, and nobody has applied the end', 50, [90, 70], {}, 90],
  ['is behind in a cluster of the previous release', 50, [end, end], { version: '0.5.0' }, null],
  ['has just installed a copy', 90, [140, 140], { installed: true }, null],
  ['recovers alone', 90, [null, null], { forceNew: true }, null],
])('a member that %s', async (_, own, peers, options, copied) => {
  const { entries, copiedRevision } = member(own, peers, options)
  await entries.settle()
  expect([copiedRevision(), entries.waitsBecause]).toEqual([copied, null])
})

test.each([
  ['starts', end],
  ['stays down', 70],
])('a quorum waits for the absent member, which %s', async (outcome, copied) => {
  const peers = [70, null]
  const { entries, clock, copiedRevision } = member(50, peers)
  const settled = entries.settle()
  await expect
    .poll(() => entries.waitsBecause && inEnglish(entries.waitsBecause))
    .toMatch(/until node3 has started/)
  expect(copiedRevision()).toBeNull()
  if (outcome === 'starts') peers[1] = end
  else clock.advance(absentMemberWaitMs)
  await settled
  expect([copiedRevision(), entries.waitsBecause]).toEqual([copied, null])
})
