import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { inviteEdge, TestEdge } from './replicator-fixture.ts'

const anna = idOf('p', 2)

function facility() {
  const core = new TestMachine().setUp().populate()
  inviteEdge(core)
  return core
}

/** Follows frame by frame, and returns the suspended person's status at the edge node when the secret is first there. */
function statusWithSecret(edge) {
  const { db } = edge.machine
  for (let frames = 0; frames < 100; frames++) {
    edge.follow(1)
    if (db.prepare("SELECT 1 FROM message WHERE body = 'secret'").get())
      return db.prepare('SELECT status FROM person WHERE id = ?').pluck().get(anna)
  }
  return 'not delivered'
}

function suspendAndWrite(core) {
  core.control('person.suspend', { id: anna })
  core.apply([[0, 1, 1, 'secret', 'secret', 0, null]])
}

test('a suspension made while older records are being sent arrives before the entries that follow it', () => {
  using core = facility()
  using edge = new TestEdge(core)
  edge.follow(100)
  for (const n of [3, 4, 5]) core.control('person.update', { id: idOf('p', n), displayName: 'Renamed' })
  edge.room = 100
  edge.follow(1)
  suspendAndWrite(core)
  expect(statusWithSecret(edge)).toBe('suspended')
})

test.each([false, true])(
  'so does one whose record the writer thread has changed again; after an outage: %s',
  (isCut) => {
    using core = facility()
    using edge = new TestEdge(core)
    edge.follow(100)
    if (isCut) edge.cut()
    suspendAndWrite(core)
    core.control('person.update', { id: anna, displayName: 'Anna (left)' })
    edge.unheard = 1
    expect(statusWithSecret(edge)).toBe('suspended')
  },
)
