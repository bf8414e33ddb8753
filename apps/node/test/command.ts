/** The command as scripts use it. */
import { holdfast, type RunOptions } from './node-process.ts'

export { command } from './node-process.ts'

export interface Result {
  code: number | null
  out: string
  err: string
}

/** Runs the command to its end. */
export async function runCommand(args: readonly string[], options: RunOptions = {}): Promise<Result> {
  const { code, stdout, stderr } = await holdfast(args, options)
  return { code, out: stdout, err: stderr }
}
