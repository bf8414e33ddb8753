import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Answer, EdgeFrame, StateFrame } from '../../../../edge/link/protocol.ts'
import type { Settled } from '../../../messaging/messages/conversations.ts'
import { type ForwardedWrites, isForNow, type WaitedEntry } from '../inbound/forwarded-writes.ts'

/**
 * What still waited at an edge node when it was removed, and was carried here: it is set aside for those who wrote it, who post it or not.
 * The edge node gets answers, and nothing new.
 * @throws HoldfastError when it cannot be kept now; taken in again, nothing is doubled
 */
export async function* returnQueueOfRemoved(
  forwardedWrites: ForwardedWrites,
  edgeFrames: AsyncIterable<EdgeFrame>,
): AsyncGenerator<StateFrame> {
  for await (const frame of edgeFrames) {
    if (frame.t === 'show')
      await forwardedWrites.delegated.show(frame).catch((error: Error) => {
        // What they wrote stays where it is.
        if (!(error instanceof HoldfastError) || isForNow(error)) throw error
      })
    if (frame.t === 'end') await forwardedWrites.delegated.end(frame.tokenHash)
    if (frame.t !== 'say') continue
    const answers: Answer[] = []
    for (const [n, command, writtenAt, proof = null, writer = null] of frame.said)
      answers.push(await answerTo(forwardedWrites, { n, command }, { writtenAt, proof, writer }))
    yield { t: 'state', at: 0, index: 0, answers }
  }
}

/** A refusal, unless the entry had come to the core before. */
const answerTo = (
  forwardedWrites: ForwardedWrites,
  { n, command }: { n: number; command: unknown },
  waited: WaitedEntry,
): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const settled: Settled = (error, stored, at) => {
      if (error === null) resolve([n, stored, at])
      else if (isForNow(error)) reject(error)
      else resolve([n, error.code, error.message, error.retryAfterMs])
    }
    forwardedWrites.say(command, { ...waited, settled, isOpen: () => true }).catch(reject)
  })
