/**
 * Counts the expensive set-up of a test worker. bin/holdfast appends its subcommand to the file in TEST_STARTS, so every start
 * counts, whichever helper, script or namespace it comes from.
 */
import { appendFileSync, chmodSync, readFileSync, writeFileSync } from 'node:fs'

export interface Counts {
  daemons: number
  commands: number
  contexts: number
}

const contextLine = 'browser context'

/** Counts from 0, in this process and its children. @returns a function that reads the counts */
export function startCounting(file: string): () => Counts {
  writeFileSync(file, '')
  // Tests also run the command as other users.
  chmodSync(file, 0o666)
  process.env.TEST_STARTS = file
  return () => {
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1)
    const daemons = lines.filter((line) => line === 'serve' || line === 'demo').length
    const contexts = lines.filter((line) => line === contextLine).length
    return { daemons, commands: lines.length - daemons - contexts, contexts }
  }
}

/** For set-up that a worker shares among its files: its amount depends on the number of workers. */
export async function withoutCounting<Result>(start: () => Promise<Result>): Promise<Result> {
  const file = process.env.TEST_STARTS ?? ''
  process.env.TEST_STARTS = ''
  try {
    return await start()
  } finally {
    process.env.TEST_STARTS = file
  }
}

export function countContext(): void {
  if (process.env.TEST_STARTS) appendFileSync(process.env.TEST_STARTS, `${contextLine}\n`)
}
