import { inEnglish } from '@holdfast/api/contract/node-text'
import type { ThreadCalls } from '../../platform/thread-calls.ts'
import { version } from '../../platform/version.ts'
import { whyTooOld } from '../../platform/version-window.ts'
import { parseOperation } from '../../state/operations/codec.ts'
import { placeForAnyCore } from '../../upgrade/courier-place.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import type { EdgeFrame, SessionProof, StateFrame } from '../link/protocol.ts'
import type { Attachments } from '../outbox/attachments.ts'
import { type QueuedWrites, waitedOf } from '../outbox/queued-writes.ts'
import type { CourierHeader } from './courier-file.ts'

/** Entries in one frame. */
const carriedAtOnce = 20

type Since = CourierHeader['since']

export interface CourierFramesOptions {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  waiting: Pick<QueuedWrites, 'has' | 'decide'>
  voices: ReadonlyMap<number, readonly SessionProof[]>
  isLive: () => boolean
  attachments: () => Attachments | null
  /** Stores frames that belong together, and tells of them. */
  take: (frames: StateFrame[]) => Promise<void>
}

/** What an edge node gives to a courier, and takes from one. */
export class CourierFrames {
  readonly #o: CourierFramesOptions

  constructor(options: CourierFramesOptions) {
    this.#o = options
  }

  /**
   * What a link would carry to the core, with the numbers of the entries in the outbox. A core that is too old would reject newer kinds of
   * entry for good, so it gets none. Its reply tells whether it has been updated.
   */
  async toCore(fileId: string): Promise<{
    since: Since
    frames: AsyncGenerator<EdgeFrame>
    left: number[]
    tooOld: string | null
  }> {
    const { store, waiting } = this.#o
    const [position, at, receipts, signedOut] = await Promise.all([
      store.ask('place', null),
      store.ask('at', null),
      store.ask('takeMoved', { isKept: true }),
      store.ask('signedOut', null),
      store.ask('carry', fileId),
    ])
    const tooOld = whyTooOld({ name: null, version: position.version }, version)
    const readers = new Set(receipts.map(([, personNo]) => personNo))
    const voices = [...this.#o.voices].flatMap(([no, all]) => (waiting.has(no) || readers.has(no) ? all : []))
    const attachments = this.#o.attachments()
    /** Numbers of the entries that stay because of their files; complete after the last frame. */
    const left: number[] = []
    async function* frames(): AsyncGenerator<EdgeFrame> {
      yield { t: 'place', place: placeForAnyCore(position) }
      for (const { tokenHash, proof, nonce } of voices) yield { t: 'show', n: 0, tokenHash, proof, nonce }
      yield { t: 'marks', marks: receipts }
      if (tooOld !== null) return
      for (let after = 0; ;) {
        const rows = await store.ask('waiting', { after, limit: carriedAtOnce })
        const last = rows.at(-1)
        if (last === undefined) break
        for (const { n, command } of rows) if (attachments?.needsLink(parseOperation(command))) left.push(n)
        yield {
          t: 'say',
          said: rows
            .filter(({ n }) => !left.includes(n))
            .map((row) => [row.n, JSON.parse(row.command), ...waitedOf(row)]),
        }
        after = last.n
      }
      // Behind what was written in them. Every file has them, until a link has told the core.
      for (const tokenHash of signedOut) yield { t: 'end', n: 0, tokenHash }
    }
    return {
      since: { index: position.index, branch: position.branch, at },
      frames: frames(),
      left,
      tooOld: tooOld && inEnglish(tooOld),
    }
  }

  /**
   * Takes in what the core answered to `toCore`. Each frame builds on those before, so the rows of a file count together or not at all: not when
   * this edge has heard of a later state since.
   * @returns how many entries the core has refused
   */
  async fromCore(
    { id, since }: Pick<CourierHeader, 'id' | 'since'>,
    frames: AsyncIterable<StateFrame>,
  ): Promise<number> {
    const { store, waiting, isLive, take } = this.#o
    const { branch: timeline, index } = await store.ask('place', null)
    const isOwn = await store.ask('wasCarried', id)
    let isNews = timeline === since.branch && index >= since.index
    let [refused, expectedAt] = [0, since.at]
    const parts: StateFrame[] = []
    for await (const frame of frames) {
      parts.push(frame)
      if (frame.index === undefined) continue
      const whole = parts.splice(0)
      const at = await store.ask('at', null)
      // Without a time: answers to an edge node that was removed.
      isNews &&= !isLive() && frame.at !== 0 && (at === expectedAt || at <= frame.at)
      if (isNews) await take(whole)
      expectedAt = frame.at
      if (isOwn) refused += await waiting.decide(frame.answers ?? [])
    }
    return refused
  }
}
