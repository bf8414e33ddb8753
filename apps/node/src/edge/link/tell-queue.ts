import type { TellFrame } from './protocol.ts'

const maxFrames = 100

/** The ephemeral messages that wait for a link, such as changes of presence. Above the limit, new ones are dropped. */
export class TellQueue {
  /** Called when the queue has drained after a loss. A service whose whole state matters then sends it again. */
  onStale = (): void => {}
  #frames: TellFrame[] = []
  #hasDropped = false

  add(frame: TellFrame): void {
    if (this.#frames.length < maxFrames) this.#frames.push(frame)
    else this.#hasDropped = true
  }

  take(): TellFrame | undefined {
    const frame = this.#frames.shift()
    if (this.#hasDropped && this.#frames.length === 0) {
      this.#hasDropped = false
      queueMicrotask(this.onStale)
    }
    return frame
  }

  clear(): void {
    this.#frames = []
    this.#hasDropped = false
  }
}
