/** The one writer of an edge's databases, in a thread of its own, so that a flush never stops the sockets. */

import { dirname } from 'node:path'
import { workerData } from 'node:worker_threads'
import { openDatabase } from '@holdfast/db'
import { purgeWal, textTables } from '../log/wal-purge.ts'
import { answerCalls } from '../platform/thread-calls.ts'
import { parseOperation } from '../state/operations/codec.ts'
import { fillReplicaFileUses } from '../upgrade/replica-file-uses.ts'
import type { EdgeThreadCalls, FollowData } from './edge-thread-calls.ts'
import type { StateFrame, WireRecord } from './link/protocol.ts'
import { columnsOf } from './link/replicated-tables.ts'
import { Outbox, type QueuedCount } from './outbox/outbox.ts'
import { filesClientId } from './outbox/split-files.ts'
import { Targets } from './outbox/targets.ts'
import { keepUnreturned } from './outbox/undelivered-file.ts'
import { Withdrawals } from './outbox/withdrawals.ts'
import { asShown, undoneBy, writerOf } from './outbox/write-context.ts'
import { deriveFileUses } from './replica/file-uses.ts'
import { ProvisionalChannels } from './replica/provisional-channels.ts'
import { Replica } from './replica/replica.ts'
import { undoneWithdrawals } from './replica/undone-withdrawals.ts'
import { sessionStore } from './sessions/session-store.ts'

/** Messages that go back to their senders after a restore, the newest: nobody posts more again one by one. */
const mostUndone = 10_000

const { databaseFile, outboxFile, edgeId } = workerData as FollowData
// What a power cut takes of it is asked for again, because the index goes back with the rows.
const stateDb = openDatabase(databaseFile, { role: 'writer', synchronous: 'NORMAL' })
const outboxDb = openDatabase(outboxFile, { role: 'writer', synchronous: 'FULL' })
const state = new Replica(stateDb)
fillReplicaFileUses(stateDb)
deriveFileUses(stateDb)
const outbox = new Outbox(outboxDb)
const purges = [purgeWal(stateDb, textTables), purgeWal(outboxDb, { waiting: 'command' })]
const provisional = new ProvisionalChannels(stateDb, outbox)
const targets = new Targets(outboxDb, state)
const withdrawals = new Withdrawals(outboxDb, state)

/** Each frame builds on those before. After one that failed, also with an earlier thread, home has to go on from `place`. */
let hasGap = true

function store(frames: StateFrame[]): EdgeThreadCalls['store']['answer'] {
  if (hasGap) throw new Error('earlier data from the core was not stored')
  hasGap = true
  // On the disk before the state loses them.
  const lost = frames.flatMap((frame) => undoneBy(state, frame)).sort((a, b) => a.at - b.at)
  const undone = lost.slice(-mostUndone)
  const kept = undone.length === 0 ? [] : outbox.keep(undone, [], () => null)
  const requeued = undone
    .filter((_, i) => kept[i] === 'new')
    .map(({ personNo, channelNo }): QueuedCount => [personNo, channelNo, 1])
  const unreturned = [...lost.slice(0, -mostUndone), ...outbox.ofPeople(state.peopleGoneWith(frames))]
  keepUnreturned(dirname(outboxFile), state, unreturned)
  const withdrawn = undoneWithdrawals(state, frames)
  const followed = state.store(frames.map(withoutSignedOut))
  const ended = provisional.reconcile(frames)
  followed.effects.push(...ended.effects)
  hasGap = false
  return { ...followed, requeued: requeued.concat(ended.requeued), unreturned: unreturned.length, withdrawn }
}

/** Home sends a session until it has heard of its end. */
function withoutSignedOut(frame: StateFrame): StateFrame {
  if (frame.records === undefined) return frame
  const hashes = new Set<unknown>(outbox.signedOut())
  const isKept = (record: WireRecord) =>
    record[0] !== 'session' || !hashes.has(record[1][columnsOf('session').indexOf('tokenHash')])
  return { ...frame, records: frame.records.filter(isKept) }
}

answerCalls<EdgeThreadCalls>({
  answers: {
    ...sessionStore(state, outbox, edgeId),
    open: () => ({
      at: state.at,
      index: state.place().index,
      waiting: outbox.counts(),
      voices: outbox.voices(),
      refused: state.refused,
    }),
    place: () => {
      hasGap = false
      return state.place()
    },
    refuse: (reason) => {
      state.refused = reason
      return null
    },
    store,
    purge: () => {
      for (const purge of purges) purge()
      return null
    },
    at: () => state.at,
    keep: ({ entries, voices }) =>
      outbox.keep(
        entries.map((entry) => ({
          ...entry,
          isUrgent: entry.isUrgent || targets.revisesUrgent(parseOperation(entry.command)),
          writer: writerOf(
            state,
            { ...entry, channelNo: provisional.numberOf(entry.channelNo) },
            entry.sessionId,
          ),
        })),
        voices,
        (each) => state.placeOf(each) ?? withdrawals.refusal(parseOperation(each.command)),
      ),
    openDirect: ({ payload, at }) => provisional.open(payload, at),
    withdraw: (deletion) => withdrawals.withdraw(deletion),
    sign: (signed) => {
      outbox.sign(signed)
      outbox.sign({ ...signed, clientId: filesClientId(signed.clientId) })
      return null
    },
    waiting: ({ after, limit }) => outbox.after(after, limit),
    nextBatch: ({ limit, skipped }) =>
      outbox.nextBatch(limit, skipped, (command) => targets.queuedNo(parseOperation(command))),
    unstored: (limit) =>
      outbox
        .newest(limit)
        .filter(({ personNo, clientId }) => state.placeOf({ personNo, clientId }) === null)
        .map((entry) => asShown(state, entry)),
    unreturned: (numbers) => {
      // Those of people who have gone were kept then.
      const here = state.all<{ id: string }>('SELECT id FROM person').map(({ id }) => id)
      const entries = outbox.ofPeople(here, numbers)
      keepUnreturned(dirname(outboxFile), state, entries)
      return entries.length
    },
    answered: (entries) => outbox.answered(entries).map((entry) => asShown(state, entry)),
    carry: (fileId) => {
      outbox.carry(fileId)
      return null
    },
    wasCarried: (fileId) => outbox.wasCarried(fileId),
    move: (receipts) => {
      outbox.moved(receipts)
      return state.move(receipts)
    },
    signedOut: () => outbox.signedOut(),
    toEnd: (putOff) => outbox.toEnd(putOff),
    hasEnded: (tokenHash) => {
      outbox.hasEnded(tokenHash)
      return null
    },
    takeMoved: ({ isKept }) => state.receiptsOf(outbox.takeMoved(isKept)),
  },
  close: () => {
    stateDb.close()
    outboxDb.close()
  },
})
