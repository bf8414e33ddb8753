import { Speed } from '@holdfast/api/client/speed'
import { bytes, note, redraw } from './output.ts'

const barLetters = 24
const drawEveryMs = 200

/** One line that shows how far a file is, on a terminal only. */
export class TransferLine implements Disposable {
  readonly #name: string
  #speed = new Speed()
  #drawnAt = Number.NEGATIVE_INFINITY
  #node: string | null = null
  #reason: string | null = null
  #isDrawn = false

  constructor(name: string) {
    this.#name = name
  }

  /** An upload has begun at this node; when it is another one than before, everybody is told. */
  begunAt(node: string): void {
    if (this.#node !== null && this.#node !== node)
      note(`${this.#node} is unreachable. Restarting the upload on ${node}.`)
    this.#node = node
  }

  at(done: number, size: number): void {
    const now = performance.now()
    if (!process.stderr.isTTY || (now - this.#drawnAt < drawEveryMs && done < size)) return
    this.#drawnAt = now
    const share = size === 0 ? 1 : done / size
    const full = Math.round(share * barLetters)
    const rate = this.#speed.at(done, now)
    const left = rate && done < size ? `, ${Math.ceil((size - done) / rate)} s left` : ''
    const speed = rate === null ? '' : `${bytes(rate)}/s${left}  `
    const bar = '█'.repeat(full) + '░'.repeat(barLetters - full)
    redraw(`${bar} ${Math.floor(share * 100)} %  ${speed}${this.#name}`)
    this.#isDrawn = true
  }

  /** The time until it goes on says nothing of the line. A reason that the node gave is told once. */
  broke(reason?: string): void {
    if (reason !== undefined && reason !== this.#reason) note(`holdfast: ${reason}`)
    this.#reason = reason ?? this.#reason
    this.#speed = new Speed()
  }

  [Symbol.dispose](): void {
    if (this.#isDrawn) redraw(null)
  }
}
