import { demand } from './bytes.ts'

export interface Range {
  start: number
  length: number
}

/** The parts of `source` that are copied, without the gaps between them. Ranges may overlap: tiles and frames can share their data. */
export class KeptRanges {
  readonly parts: Uint8Array[] = []
  readonly #offsets = new Map<Range, number>()

  constructor(source: Uint8Array, ranges: Range[]) {
    let [end, dropped] = [0, 0]
    for (const range of ranges.toSorted((a, b) => a.start - b.start)) {
      const { start, length } = range
      // A length of 0 means the whole file, which would include its metadata.
      demand(length > 0 && start + length <= source.length, 'The image data lies outside the file.')
      dropped += Math.max(0, start - end)
      this.#offsets.set(range, start - dropped)
      this.parts.push(source.subarray(Math.max(start, end), start + length))
      end = Math.max(end, start + length)
    }
  }

  /** The offset of one of the ranges within `parts`. */
  offsetOf(range: Range): number {
    const offset = this.#offsets.get(range)
    if (offset === undefined) throw new Error('The range is not one of the kept ranges.')
    return offset
  }
}
