import type { Logger } from './logger.ts'

/** The fields of the log line. They name the transport and the other side, and never hold its input. */
export type BoundaryContext = { transport: string } & Record<string, unknown>

/**
 * Keeps an unexpected error in the handling of input from ending the process. The error is logged, and `end` closes the connection that
 * the input came from. Each transport handles all its input inside a boundary.
 */
export class ErrorBoundary {
  readonly #logger: Pick<Logger, 'error'>
  readonly #context: BoundaryContext
  readonly #end: () => void
  #hasFailed = false

  constructor(logger: Pick<Logger, 'error'>, context: BoundaryContext, end: () => void = () => {}) {
    this.#logger = logger
    this.#context = context
    this.#end = end
  }

  /**
   * Catches what `work` throws, and the rejection of a promise that it returns. Nothing runs after a failure: a socket still delivers
   * the frames that it has buffered, and handling them would leave a gap.
   */
  run(work: () => unknown): void {
    if (this.#hasFailed) return
    try {
      const result = work()
      if (result instanceof Promise) result.catch((error: unknown) => this.fail(error))
    } catch (error) {
      this.fail(error)
    }
  }

  /** A listener that runs inside the boundary. */
  guard<Args extends unknown[]>(listener: (...args: Args) => unknown): (...args: Args) => void {
    return (...args) => this.run(() => listener(...args))
  }

  fail(error: unknown): void {
    this.#logger.error({ err: error, ...this.#context }, 'unexpected error while handling input')
    if (this.#hasFailed) return
    this.#hasFailed = true
    try {
      this.#end()
    } catch (failure) {
      this.fail(failure)
    }
  }
}

/** The boundary of a WebSocket between nodes or processes. The side that opened it reconnects. */
export const linkBoundary = (
  logger: Pick<Logger, 'error'>,
  socket: { terminate(): void },
  context: BoundaryContext,
): ErrorBoundary => new ErrorBoundary(logger, context, () => socket.terminate())
