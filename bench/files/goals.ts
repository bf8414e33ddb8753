import type { Goal } from '../lib/goals.ts'
import { megabytes, times } from '../lib/report.ts'

const goals = { ofNginx: 0.6, rssBytes: 250e6, moreP99Ms: 20, timesBytes: 1.3 }

export interface Judged {
  /** Holdfast's rate with the peer's as 1. */
  ratios: { what: string; peer: string; ratio: number }[]
  /** The highest of the node's memory. */
  rssBytes: number
  /** Slowest hundredth of the acknowledgements of messages. */
  p99Ms: { quiet: number; uploading: number }
  /** What came over the line that is cut, with the content as 1; null: not measured. */
  timesBytes: number | null
}

export function judge({ ratios, rssBytes, p99Ms, timesBytes }: Judged): Goal[] {
  const more = p99Ms.uploading - p99Ms.quiet
  return [
    ...ratios.map(({ what, peer, ratio }) => ({
      goal: `${what}: ≥ ${goals.ofNginx}× ${peer}`,
      value: times(ratio),
      reached: ratio >= goals.ofNginx,
    })),
    {
      goal: `node's RSS ≤ ${megabytes(goals.rssBytes)} MB`,
      value: `${megabytes(rssBytes)} MB`,
      reached: rssBytes <= goals.rssBytes,
    },
    {
      goal: `four uploads add ≤ ${goals.moreP99Ms} ms to the p99 of messages`,
      value: `${more.toFixed(1)} ms`,
      reached: more <= goals.moreP99Ms,
    },
    {
      goal: `≤ ${goals.timesBytes}× the bytes over a line that is cut`,
      value: timesBytes === null ? 'not measured' : times(timesBytes),
      reached: timesBytes === null ? null : timesBytes <= goals.timesBytes,
    },
  ]
}
