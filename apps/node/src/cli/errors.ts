/** The command line was wrong: exit code 2. */
export class UsageError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'UsageError'
  }
}

/** The command cannot be done: exit code 1. */
export class CommandError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'CommandError'
  }
}

/** Conventional exit codes of a process ended by a signal: 128 + its number. */
export const signalCodes = { SIGINT: 130, SIGTERM: 143 } as const
export type EndingSignal = keyof typeof signalCodes

/** Somebody ended the command with a signal, and it has put away what it had begun. */
export class InterruptedError extends Error {
  readonly exitCode: number
  constructor(message: string, signal: EndingSignal) {
    super(message)
    this.name = 'InterruptedError'
    this.exitCode = signalCodes[signal]
  }
}

/** 0: done. 1: refused or failed. 2: the command line was wrong. Ended by a signal: `signalCodes`. */
export const exitCodes = { done: 0, refused: 1, usage: 2 } as const
