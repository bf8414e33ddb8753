import type { Logger } from '../../../platform/logger.ts'
import { ThreadCalls } from '../../../platform/thread-calls.ts'
import { threadUrl } from '../../../platform/thread-url.ts'
import type { StoreCalls, StoreData } from './store-protocol.ts'

/** Without a question for so long the thread ends, ms. */
const restAfterMs = 10 * 60_000

/** The main thread's side of the thread that stores files. */
export class FileStore extends ThreadCalls<StoreCalls> {
  constructor(data: StoreData, logger: Logger) {
    super({
      url: threadUrl('store-thread', import.meta.url),
      name: 'holdfast-files',
      data,
      logger,
      restAfterMs,
    })
  }
}
