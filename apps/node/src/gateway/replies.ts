import { errorFrame, type HoldfastError } from '@holdfast/api/contract/errors'
import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

/** Batches each connection's replies from one event loop turn into one WebSocket message. */
export class Replies {
  private readonly fanOut: Pick<FanOut, 'cork' | 'uncork' | 'inBackground'>
  private readonly dirty = new Set<Connection>()
  /** Connections with a background write that is not done; `unscheduled` are those added since the last flush. */
  private readonly deferred = new Set<Connection>()
  private readonly unscheduled: Connection[] = []
  private flushTimer: NodeJS.Immediate | null = null

  constructor(fanOut: Pick<FanOut, 'cork' | 'uncork' | 'inBackground'>) {
    this.fanOut = fanOut
  }

  push(connection: Connection, text: string): void {
    connection.push(text)
    this.dirty.add(connection)
    this.flushTimer ??= setImmediate(() => this.flush())
  }

  /** For a frame that nobody waits for. It leaves as background work, or before that with the connection's next reply. */
  defer(connection: Connection, text: string): void {
    connection.push(text)
    if (this.deferred.has(connection)) return
    this.deferred.add(connection)
    this.unscheduled.push(connection)
    this.flushTimer ??= setImmediate(() => this.flush())
  }

  fail(connection: Connection, error: HoldfastError, id?: number | string, facts?: { spooled?: true }): void {
    const { retryAfterMs } = error
    const frame: ServerFrame = {
      ...errorFrame(error),
      ...facts,
      ...(id !== undefined && { id }),
      ...(retryAfterMs !== null && { retryAfterMs }),
    }
    this.push(connection, JSON.stringify(frame))
  }

  flush(): void {
    if (this.flushTimer) clearImmediate(this.flushTimer)
    this.flushTimer = null
    for (const connection of this.dirty) {
      this.fanOut.cork(connection)
      connection.flush()
    }
    this.dirty.clear()
    if (this.unscheduled.length > 0)
      this.fanOut.inBackground(this.unscheduled.splice(0), (connection) => {
        this.deferred.delete(connection)
        connection.flush()
      })
    this.fanOut.uncork()
  }

  forget(connection: Connection): void {
    this.dirty.delete(connection)
  }
}
