import { writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { Replica } from '../../../../edge/replica/replica.ts'
import { idOf, storedDirectory, TestMachine } from '../../../../state/machine-fixture.ts'
import { beginRun } from '../../../../state/timelines.ts'
import type { LostAtEdge } from '../../../messaging/messages/lost-entries.ts'
import { Feed } from './feed.ts'
import { Replicator } from './replicator.ts'

const [edgeId, channel, dayMs] = [idOf('e', 1), idOf('c', 1), 86_400_000]

function machine(): TestMachine {
  const made = new TestMachine()
  onTestFinished(() => made[Symbol.dispose]())
  return made
}

const say = (core: TestMachine, body: string, at: number) => core.apply([[0, 1, 1, body, body, 0, null]], at)

/** A home whose channel has two entries, the same one once more, and an edge node. */
function facility() {
  const [core, earlier, edge] = [machine().setUp().populate(), machine(), machine()]
  beginRun(core.db, { random: 'aaaaaaaa', at: 1 })
  core.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    channels: null,
    days: null,
    lifeMs: 9e9,
  })
  earlier.db.close()
  writeFileSync(earlier.file, core.db.serialize())
  earlier.restart()
  const state = new Replica(edge.db)
  /** @returns what home has learned to be lost */
  function follow({ db, machine: log }: TestMachine): LostAtEdge[] {
    const [{ directory }, lost] = [log, [] as LostAtEdge[]]
    const follower = new Replicator({
      ...{
        edgeId,
        feed: new Feed(db, directory),
        log,
        directory,
        clock: { now: () => log.at },
        version: '1',
      },
      isTextUsedUp: () => false,
      onLost: (each) => lost.push(each),
    })
    follower.begin(state.place())
    for (let frame = follower.next('text', 1e6); frame !== null; frame = follower.next('text', 1e6))
      state.store([frame])
    return lost
  }
  return { core, earlier, edge, follow }
}

test('regression: a home that was set back while it ran learns it from an edge node, also when it has as many entries again', () => {
  const { core, earlier, follow } = facility()
  say(core, 'lost', dayMs)
  expect([follow(core), follow(core)]).toEqual([[], []])
  say(earlier, 'other', 2 * dayMs)
  expect(follow(earlier)).toEqual([{ entries: { [channel]: [3, 3] }, isInThisRun: true }])
  expect(follow(earlier)).toEqual([])
})

test('regression: an edge node shows what a restored home writes where retention had removed the entries', () => {
  const { core, earlier, edge, follow } = facility()
  for (const body of ['three', 'four', 'five']) say(core, body, dayMs)
  core.control('channel.expire', { id: channel, floor: 5 })
  follow(core)
  beginRun(earlier.db, { random: 'bbbbbbbb', at: 2 })
  say(earlier, 'new', 2 * dayMs)
  expect(follow(earlier)).toEqual([{ entries: { [channel]: [3, 5] }, isInThisRun: false }])
  expect(storedDirectory(edge.db).channels.get(channel)).toMatchObject({ head: 3, floor: 3 })
})
