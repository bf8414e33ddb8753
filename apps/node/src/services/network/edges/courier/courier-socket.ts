import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { CoreFrame, EdgeFrame, ReplicaPosition, StateFrame } from '../../../../edge/link/protocol.ts'
import type { EdgeLink, EdgeSocket } from '../link/edge-link.ts'

/** Frames that wait for the file. */
const mostFrames = 8
/** Number of the question with which everything that was carried ends. */
const lastQuestion = -1

/** Takes the place of an edge node's socket, for frames that somebody carries in a file. */
export class CourierSocket extends EventEmitter implements EdgeSocket {
  /** It carries as much as comes. */
  readonly bytesWritten = 0
  readonly frames = new PassThrough({ objectMode: true, highWaterMark: mostFrames })

  send(text: string | Uint8Array, _options: object, sent: () => void): void {
    const frame = JSON.parse(String(text)) as CoreFrame
    if (frame.t === 'state') this.frames.write(frame, () => sent())
    else sent()
  }

  ping(): void {}

  pause(): void {}

  resume(): void {}

  close(): void {
    this.terminate()
  }

  terminate(): void {
    this.emit('close')
    this.frames.destroy(
      new HoldfastError('busy', 'This node could not import the whole file. Import it again.'),
    )
  }
}

/** Does what the edge node says, and yields what it lacks up to `index` at least, with the answers. */
export async function* carry(
  { line, socket }: { line: EdgeLink; socket: CourierSocket },
  {
    place: position,
    edgeFrames,
    index,
  }: { place: ReplicaPosition; edgeFrames: AsyncIterable<EdgeFrame>; index: number },
): AsyncGenerator<StateFrame> {
  let unanswered = 0
  let isRead = false
  const read = async () => {
    for await (const frame of edgeFrames) {
      if (frame.t === 'say') unanswered += frame.said.length
      line.receive(frame)
    }
    line.receive({ t: 'ask', n: lastQuestion })
  }
  line.begin(position)
  read().catch((error: Error) => socket.frames.destroy(error))
  for await (const frame of socket.frames as AsyncIterable<StateFrame>) {
    for (const [n] of frame.answers ?? [])
      if (n === lastQuestion) isRead = true
      else if (n > 0) unanswered -= 1
    yield frame
    if (isRead && unanswered === 0 && (frame.index ?? -1) >= index) return
  }
}
