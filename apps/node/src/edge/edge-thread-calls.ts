import type { DirectPayload } from '../state/apply/channels.ts'
import type { MovedReceipt } from '../state/effects.ts'
import type { Operation } from '../state/operations/codec.ts'
import type { ReceiptRow } from '../state/receipt-row.ts'
import type { ReplicaPosition, SessionProof, StateFrame } from './link/protocol.ts'
import type { Batch, Kept, NewEntry, QueuedCount, QueuedWrite, Signed, Skipped } from './outbox/outbox.ts'
import type { Followed } from './replica/replica.ts'
import type { UndoneWithdrawal } from './replica/undone-withdrawals.ts'
import type { SessionCalls } from './sessions/session-store.ts'

export interface FollowData {
  databaseFile: string
  outboxFile: string
  edgeId: string
}

/** What is there when an edge starts. */
export interface KeptState {
  at: number
  index: number
  waiting: QueuedCount[]
  voices: SessionProof[]
  /** Why the core does not accept this edge any more; null: it does. */
  refused: string | null
}

/** Questions to the thread that writes, answered in their order. */
export type EdgeThreadCalls = SessionCalls & {
  open: { question: null; answer: KeptState }
  place: { question: null; answer: ReplicaPosition }
  purge: { question: null; answer: null }
  refuse: { question: string | null; answer: null }
  /** When the core had the state that is here. */
  at: { question: null; answer: number }
  /** `requeued` counts the entries that wait again, because the core has lost them; `unreturned` counts those kept in a file. */
  store: {
    question: StateFrame[]
    answer: Followed & { requeued: QueuedCount[]; unreturned: number; withdrawn: UndoneWithdrawal[] }
  }
  keep: {
    question: {
      entries: (Omit<NewEntry, 'writer'> & { sessionId: string | undefined; splitFrom?: unknown })[]
      voices: SessionProof[]
    }
    answer: Kept[]
  }
  /** Answers with the channel's id. */
  openDirect: { question: { payload: DirectPayload; at: number }; answer: string }
  withdraw: { question: Operation; answer: number[] }
  sign: { question: Signed; answer: null }
  waiting: { question: { after: number; limit: number }; answer: QueuedWrite[] }
  nextBatch: { question: { limit: number; skipped: Skipped }; answer: Batch }
  /** The newest entries that have not come back from the core either. */
  unstored: { question: number; answer: QueuedWrite[] }
  /** Keeps in a file the entries with these numbers, of people who are still here and whom the core does not have; says how many. */
  unreturned: { question: number[]; answer: number }
  answered: { question: number[]; answer: QueuedWrite[] }
  /** By the id of a courier's file. */
  carry: { question: string; answer: null }
  wasCarried: { question: string; answer: boolean }
  move: { question: ReceiptRow[]; answer: MovedReceipt[] }
  signedOut: { question: null; answer: string[] }
  toEnd: { question: number[]; answer: string[] }
  hasEnded: { question: string; answer: null }
  takeMoved: { question: { isKept: boolean }; answer: ReceiptRow[] }
}
