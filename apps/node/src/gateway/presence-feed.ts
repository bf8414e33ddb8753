import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Clock } from '../platform/clock.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import { type Connection, textFrame } from './connection.ts'
import type { Pace } from './pace.ts'

/** How long a list of everybody's presence is good for the next who asks, unless it changes. */
const presenceMs = 1000

type People = Extract<ServerFrame, { t: 'presence' }>['people']

function presenceFrame(people: People): Buffer {
  return textFrame(JSON.stringify({ t: 'presence', people } satisfies ServerFrame))
}

interface Options {
  presence: Pick<Presence, 'list'>
  pace: Pick<Pace, 'answered'>
  slices: TimeSlices
  clock: Clock
}

/** Sends presence to the clients that watch it. */
export class PresenceFeed {
  private readonly options: Options
  private everybody: { at: number; frame: Buffer } | null = null

  constructor(options: Options) {
    this.options = options
  }

  /** Everybody's presence; the same bytes serve all who ask within a second. */
  send(connection: Connection): void {
    connection.wantsPresence = false
    const { clock, presence, pace } = this.options
    const now = clock.monotonic()
    if (this.everybody === null || now - this.everybody.at > presenceMs)
      this.everybody = { at: now, frame: presenceFrame(presence.list()) }
    pace.answered(connection, this.everybody.frame.length)
    connection.sendFrame(this.everybody.frame)
  }

  changed(people: People, connections: Iterable<Connection>): void {
    this.everybody = null
    const frame = presenceFrame(people)
    const watching = [...connections].filter(({ watchesPresence }) => watchesPresence)
    this.options.slices.each('presence', watching, (connection) => connection.sendFrame(frame))
  }
}
