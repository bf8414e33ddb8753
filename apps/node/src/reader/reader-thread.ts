/** Reads pages of messages, away from the sockets and the writer. Slower reads belong in search-thread.ts. */
import { workerData } from 'node:worker_threads'
import { openDatabase } from '@holdfast/db'
import { answerCalls } from '../platform/thread-calls.ts'
import { PagerMessages } from './pager-messages.ts'
import { Pages } from './pages.ts'
import type { ReaderCalls, ReaderData } from './protocol.ts'

const cluster = openDatabase((workerData as ReaderData).databaseFile, { role: 'reader' })
const pages = new Pages(cluster)
const pagerMessages = new PagerMessages(cluster)

answerCalls<ReaderCalls>({
  answers: {
    page: (question) => pages.page(question),
    thread: (question) => pages.thread(question),
    pagerMessages: (question) => pagerMessages.read(question),
  },
  close: () => cluster.close(),
})
