/**
 * Questions to a worker thread and its answers, in any order.
 *
 * Matching them by hand is cheaper than a library. Built on birpc 4.2, this file is 11 lines shorter, but a call measures 11 µs of
 * the main thread's processor time instead of 5, and an error in a message without an answer is lost instead of logged.
 */
import { isMarkedAsUntransferable, parentPort, type ResourceLimits, Worker } from 'node:worker_threads'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { isDiskFull } from './disk.ts'
import type { Logger } from './logger.ts'
import { enableMemoryReducer } from './memory-reducer.ts'

/** Names of questions, each with what is asked and what is answered. */
export type CallTable = Record<string, { question: unknown; answer: unknown }>

type FromThread =
  | { t: 'ready' }
  | { t: 'answer'; id: number; answer: unknown }
  | { t: 'error'; id: number; message: string; isDiskFull: boolean }
type ToThread = { t: 'ask'; id: number; name: string; question: unknown } | { t: 'close' }

/** Questions that may wait for one thread; more are refused with `busy`. */
const maxQuestions = 20_000

interface Waiting {
  resolve: (answer: unknown) => void
  reject: (error: Error) => void
}

export interface ThreadCallsOptions {
  url: URL
  name: string
  data: unknown
  logger: Logger
  /** Without a question for so long the thread ends, to give its memory back; the next one starts it again. */
  restAfterMs?: number
  resourceLimits?: ResourceLimits
}

/** The asking side. The thread starts with the first question, or with `start`; one that dies is started again. */
export class ThreadCalls<Q extends CallTable> {
  private readonly options: ThreadCallsOptions
  private readonly waiting = new Map<number, Waiting>()
  private worker: Promise<Worker> | null = null
  private stopped = false
  private nextId = 1
  private resting: NodeJS.Timeout | null = null

  constructor(options: ThreadCallsOptions) {
    this.options = options
  }

  async start(): Promise<void> {
    await this.running()
  }

  /**
   * @param bytes of the question, which are handed over instead of copied: who asks uses them no longer
   * @throws HoldfastError `busy` when too many questions wait, `disk-full`, `internal` when the thread could not answer
   */
  async ask<N extends keyof Q & string>(
    name: N,
    question: Q[N]['question'],
    bytes?: Uint8Array,
  ): Promise<Q[N]['answer']> {
    if (this.waiting.size >= maxQuestions) throw tooBusy()
    const worker = await this.running()
    const id = this.nextId
    this.nextId += 1
    return new Promise((resolve, reject) => {
      this.waiting.set(id, { resolve: resolve as (answer: unknown) => void, reject })
      worker.postMessage({ t: 'ask', id, name, question } satisfies ToThread, handedOver(bytes))
    })
  }

  /** Tells the thread something that has no answer; nothing when it does not run. */
  async tell<M extends { t: string }>(message: M): Promise<void> {
    if (this.worker !== null && !this.stopped) (await this.worker).postMessage(message)
  }

  async stop(): Promise<void> {
    this.stopped = true
    this.stopResting()
    const worker = await this.worker?.catch(() => null)
    if (!worker) return
    const exited = new Promise<void>((resolve) => worker.once('exit', () => resolve()))
    worker.postMessage({ t: 'close' } satisfies ToThread)
    await exited
  }

  private running(): Promise<Worker> {
    if (this.stopped) return Promise.reject(new HoldfastError('shutting-down', 'This node is shutting down.'))
    this.worker ??= this.spawn()
    return this.worker
  }

  private spawn(): Promise<Worker> {
    const { url, name, data, resourceLimits = {} } = this.options
    const worker = new Worker(url, { workerData: data, name, resourceLimits })
    return new Promise((resolve, reject) => {
      worker.on('error', (error: Error) => {
        reject(error)
        this.died(error)
      })
      worker.on('message', (message: FromThread) => {
        if (message.t === 'ready') resolve(worker)
        else this.answered(message)
      })
    })
  }

  private answered(message: Exclude<FromThread, { t: 'ready' }>): void {
    const waiting = this.waiting.get(message.id)
    this.waiting.delete(message.id)
    if (message.t === 'answer') waiting?.resolve(message.answer)
    else {
      this.options.logger.error(`${this.options.name}: ${message.message}`)
      waiting?.reject(message.isDiskFull ? diskFull() : noAnswer())
    }
    this.restLater()
  }

  private restLater(): void {
    const { restAfterMs } = this.options
    if (restAfterMs === undefined || this.waiting.size > 0) return
    // One timer that is wound up again: a new one for each answer costs as much as a short question.
    if (this.resting) {
      this.resting.refresh()
      return
    }
    this.resting = setTimeout(() => {
      this.resting = null
      const { worker } = this
      if (this.waiting.size > 0 || this.stopped) return
      // Later questions start a new thread.
      this.worker = null
      void worker?.then((each) => each.postMessage({ t: 'close' } satisfies ToThread))
    }, restAfterMs).unref()
  }

  private stopResting(): void {
    if (this.resting) clearTimeout(this.resting)
    this.resting = null
  }

  /** What waited is refused; the next question starts the thread again. */
  private died(error: Error): void {
    this.options.logger.error({ err: error }, `the ${this.options.name} thread crashed`)
    this.worker = null
    this.stopResting()
    for (const { reject } of this.waiting.values()) reject(noAnswer())
    this.waiting.clear()
  }
}

const tooBusy = () => new HoldfastError('busy', 'The node is overloaded; try again in a moment.')
const noAnswer = () => new HoldfastError('internal', 'The query failed. See the node log.')

const diskFull = () =>
  new HoldfastError('disk-full', 'The disk of this node is full; nothing was stored. Tell an administrator.')

/** The memory of bytes, if it can be another thread's: Node keeps that which it shares out among small buffers. */
function handedOver(bytes: unknown): ArrayBuffer[] {
  const buffer = bytes instanceof Uint8Array ? bytes.buffer : null
  return buffer instanceof ArrayBuffer && !isMarkedAsUntransferable(buffer) ? [buffer] : []
}

export interface AnsweringOptions<Q extends CallTable> {
  answers: { [N in keyof Q]: (question: Q[N]['question']) => Q[N]['answer'] | Promise<Q[N]['answer']> }
  /** Messages that are no questions. */
  onTold?: (message: { t: string }) => void
  close: () => void
}

/** The answering side, in the thread. */
export function answerCalls<Q extends CallTable>({ answers, onTold, close }: AnsweringOptions<Q>): void {
  const port = parentPort
  if (port === null) throw new Error('answerCalls must run in a worker thread')
  const answer = async (id: number, name: string, question: unknown): Promise<FromThread> => {
    try {
      return { t: 'answer', id, answer: await (answers[name] as (q: unknown) => unknown)(question) }
    } catch (error) {
      return {
        t: 'error',
        id,
        message: `${name}: ${(error as Error).message}`,
        isDiskFull: isDiskFull(error),
      }
    }
  }
  port.on('message', (message: ToThread | { t: string }) => {
    if (message.t === 'ask') {
      const { id, name, question } = message as Extract<ToThread, { t: 'ask' }>
      void answer(id, name, question).then((result) =>
        // Bytes that are an answer by themselves are not copied either; who answers uses them no longer.
        port.postMessage(result, handedOver(result.t === 'answer' && result.answer)),
      )
    } else if (message.t === 'close') {
      close()
      port.close()
    } else onTold?.(message)
  })
  enableMemoryReducer()
  port.postMessage({ t: 'ready' } satisfies FromThread)
}
