import type { Logger } from '../platform/logger.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { ReaderCalls, ReaderData } from './protocol.ts'
import { QueryThread } from './query-thread.ts'

/** The main thread's side of the reader thread, which starts with the first query. */
export class Reader extends QueryThread<ReaderCalls> {
  constructor(data: ReaderData, logger: Logger) {
    super({ url: threadUrl('reader-thread', import.meta.url), name: 'holdfast-reader', data, logger })
  }
}
