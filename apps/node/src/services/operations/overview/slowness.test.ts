import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { whatIsSlow } from './slowness.ts'

const member = (name: string, answerMs = 1, flushMs = 2) => ({ name, answerMs, flushMs })
const stages = { wait: 2, log: 20, apply: 1, flush: 0 }
const well = [member('kaldvik-1'), member('kaldvik-2'), member('kaldvik-3')]

test.each([
  ['nothing, when messages are fast', 25, stages, well, null],
  [
    'regression: the nodes that confirm slowly',
    527,
    { ...stages, log: 510 },
    [member('kaldvik-1'), member('kaldvik-2', 420), member('kaldvik-3', 380)],
    'Storing a message takes 527 ms: kaldvik-2 and kaldvik-3 respond slowly.',
  ],
  [
    'a disk',
    300,
    { ...stages, log: 290 },
    [member('kaldvik-1', 1, 250), ...well.slice(1)],
    'Storing a message takes 300 ms: the disk of kaldvik-1 is slow.',
  ],
  [
    'the own disk',
    180,
    { ...stages, flush: 150 },
    [],
    "Storing a message takes 180 ms: this node's disk is slow.",
  ],
  ['a queue', 900, { ...stages, wait: 850 }, well, /^Storing a message takes 900 ms: messages are queued/],
  ['no single node', 400, { ...stages, log: 390 }, well, /no single node as the cause/],
] as const)('names %s', (_, ackMs, times, members, line) => {
  const output = whatIsSlow({ ackMs, stages: times, members: [...members] })
  if (line instanceof RegExp) expect(inEnglish(output ?? '')).toMatch(line)
  else expect(output && inEnglish(output)).toBe(line)
})

test('without messages the last changes tell', () => {
  expect(
    inEnglish(whatIsSlow({ ackMs: null, stages: { ...stages, log: 500 }, members: well }) ?? ''),
  ).toMatch(/takes 503 ms/)
  expect(whatIsSlow({ ackMs: null, stages: null, members: well })).toBeNull()
})
