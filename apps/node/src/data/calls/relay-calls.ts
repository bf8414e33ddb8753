import { HoldfastError } from '@holdfast/api/contract/errors'
import type { NodeCall } from './definition.ts'

/** The receiving half of `NodeCalls`. */
export interface CallHandlers {
  handle<I, R>(call: NodeCall<I, R, 'node'>, handler: (input: I) => NoInfer<R> | Promise<NoInfer<R>>): unknown
}

/** Answers node calls at a relay, which has no directory and cannot call. */
export class RelayCalls implements CallHandlers {
  readonly #handlers = new Map<string, (input: unknown) => unknown>()

  handle<I, R>(call: NodeCall<I, R, 'node'>, handler: (input: I) => NoInfer<R> | Promise<NoInfer<R>>): void {
    this.#handlers.set(call.name, (input) => handler(call.input.parse(input)))
  }

  async answer(name: string, input: unknown): Promise<unknown> {
    const handler = this.#handlers.get(name)
    if (handler === undefined) throw new HoldfastError('not-found', 'A relay does not support this.')
    return (await handler(input)) ?? null
  }
}
