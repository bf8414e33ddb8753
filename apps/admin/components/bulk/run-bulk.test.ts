import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import { runBulk } from './run-bulk.ts'

/** Runs rows a to d, of which c is skipped. */
async function run(onRow: (row: string, stop: () => void) => void) {
  const stopper = new AbortController()
  const called: string[] = []
  const results = await runBulk(
    ['a', 'b', 'c', 'd'],
    {
      skip: (row) => (row === 'c' ? 'Not locked' : null),
      run: async (row) => {
        called.push(row)
        onRow(row, () => stopper.abort())
      },
    },
    { signal: stopper.signal, onProgress: () => {}, onError: () => {} },
  )
  return { called, outcomes: results.map(({ outcome }) => outcome), results }
}

const failAtB = (code: ErrorCode) => (row: string) => {
  if (row === 'b') throw new HoldfastError(code, 'Refused.')
}

test('a failed row has its reason, and the run continues', async () => {
  const { called, outcomes, results } = await run(failAtB('conflict'))
  expect(called).toEqual(['a', 'b', 'd'])
  expect(outcomes).toEqual(['done', 'failed', 'skipped', 'done'])
  expect(results.map(({ reason }) => reason)).toEqual(['', 'Refused.', 'Not locked', ''])
})

test('a declined re-authentication ends the run', async () => {
  const { called, outcomes } = await run(failAtB('proof-needed'))
  expect(called).toEqual(['a', 'b'])
  expect(outcomes).toEqual(['done', 'failed', 'skipped', 'not-run'])
})

test('stopping completes the current row only', async () => {
  const { outcomes } = await run((_row, stop) => stop())
  expect(outcomes).toEqual(['done', 'not-run', 'skipped', 'not-run'])
})

test('a refused batch is retried row by row', async () => {
  const calls: string[] = []
  const send = async (rows: readonly string[]) => {
    calls.push(rows.join(''))
    rows.forEach(failAtB('not-found'))
  }
  const results = await runBulk(
    ['a', 'b', 'c', 'd'],
    { run: (row) => send([row]), batch: { size: 2, run: send } },
    { signal: new AbortController().signal, onProgress: () => {}, onError: () => {} },
  )
  expect(calls).toEqual(['ab', 'a', 'b', 'cd'])
  expect(results.map(({ outcome }) => outcome)).toEqual(['done', 'failed', 'done', 'done'])
})
