import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

/** Batches each connection's replies from one event loop turn into one WebSocket message. */
export class Replies {
  private readonly fanOut: Pick<FanOut, 'cork' | 'uncork'>
  private readonly dirty = new Set<Connection>()
  private flushTimer: NodeJS.Immediate | null = null

  constructor(fanOut: Pick<FanOut, 'cork' | 'uncork'>) {
    this.fanOut = fanOut
  }

  push(connection: Connection, text: string): void {
    if (!connection.push(text)) return
    this.dirty.add(connection)
    this.flushTimer ??= setImmediate(() => this.flush())
  }

  fail(connection: Connection, error: HoldfastError, id?: number | string): void {
    const { code, message, retryAfterMs } = error
    const frame: ServerFrame = {
      t: 'error',
      code,
      message,
      ...(id !== undefined && { id }),
      ...(retryAfterMs !== null && { retryAfterMs }),
    }
    this.push(connection, connection.encode(frame))
  }

  flush(): void {
    if (this.flushTimer) clearImmediate(this.flushTimer)
    this.flushTimer = null
    for (const connection of this.dirty) {
      this.fanOut.cork(connection)
      connection.flush()
    }
    this.dirty.clear()
    this.fanOut.uncork()
  }

  forget(connection: Connection): void {
    this.dirty.delete(connection)
  }
}
