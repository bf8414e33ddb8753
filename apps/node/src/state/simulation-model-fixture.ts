/**
 * The expected result of a simulated log, computed without the state machine and without a database: each batch once, those of one
 * origin in the order of their numbers, nothing of a start that is over; each message once, under the next sequence.
 */
import type { Batch } from './commands.ts'
import type { LogEntry } from './sequencer.ts'
import type { SentMessage } from './simulation-fixture.ts'

export interface ModelState {
  batches: number
  /** Place of a message, as `person id`. */
  positions: Map<string, { channel: number; seq: number }>
}

export interface Beginning {
  /** Of the channels, by number, in the state that the log begins with. */
  heads: ReadonlyMap<number, number>
  mayPost(channel: number, person: number): boolean
}

export function modelOf(written: readonly LogEntry[], { heads, mayPost }: Beginning): ModelState {
  const positions: ModelState['positions'] = new Map()
  const next = new Map(heads)
  let batches = 0
  for (const batch of inOrder(written)) {
    batches += 1
    for (const [type, channel, person, id] of batch.c as unknown as [number, number, number, string][]) {
      // What one node says about the time, and what it would delete by it, changes no place.
      if (type !== 0) continue
      if (positions.has(`${person} ${id}`) || !mayPost(channel, person)) continue
      const seq = (next.get(channel) ?? 0) + 1
      next.set(channel, seq)
      positions.set(`${person} ${id}`, { channel, seq })
    }
  }
  return { batches, positions }
}

function* inOrder(written: readonly LogEntry[]): Generator<Batch> {
  const origins = new Map<string, { epoch: number; done: number; here: Map<number, Batch> }>()
  for (const { text } of written) {
    const batch = JSON.parse(text) as Batch
    const epoch = batch.e ?? 0
    let origin = origins.get(batch.o)
    if (origin === undefined || origin.epoch < epoch) {
      origin = { epoch, done: 0, here: new Map() }
      origins.set(batch.o, origin)
    }
    if (origin.epoch > epoch) continue
    origin.here.set(batch.n, batch)
    for (let following = origin.here.get(origin.done + 1); following;) {
      origin.done += 1
      yield following
      following = origin.here.get(origin.done + 1)
    }
  }
}

/** An answer to a sender that was wrong; null: none. */
export function untrue(
  model: ModelState,
  acknowledged: readonly { sent: SentMessage; seq: number }[],
): string | null {
  for (const { sent, seq } of acknowledged) {
    const place = model.positions.get(`${sent.person} ${sent.id}`)
    if (place?.channel !== sent.channel || place.seq !== seq)
      return `${sent.id} of ${sent.person} was acknowledged as ${seq} of ${sent.channel} and is ${JSON.stringify(place)}`
  }
  return null
}
