import { setImmediate as nextRound } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { sliceMs, TimeSlices } from '../platform/time-slices.ts'
import type { Directory } from '../state/directory.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { Connection } from './connection.ts'
import { FanOut } from './fan-out.ts'
import { Replies } from './replies.ts'

test('replies overtake deferred frames, which all arrive once and in order', async () => {
  const clock = new TestClock()
  const replies = new Replies(new FanOut({} as Directory, new TimeSlices(clock)))
  const written: string[] = []
  const connect = (name: string) => {
    const send = (text: string) => {
      clock.advance(sliceMs)
      written.push(`${name} ${text}`)
    }
    return new Connection({ send } as never, {} as never, { now: 0, nonce: '' })
  }
  const [a, b, c, d] = [connect('a'), connect('b'), connect('c'), connect('d')]

  for (const connection of [a, b, c, d]) replies.defer(connection, '1')
  replies.flush()
  expect(written.splice(0)).toEqual(['a 1'])

  replies.defer(c, '2')
  replies.push(d, 'ack')
  replies.flush()
  expect(written.splice(0)).toEqual(['d [1,ack]'])

  replies.defer(a, '2')
  for (let round = 0; round < 10; round++) await nextRound()
  expect(written).toEqual(['b 1', 'c [1,2]', 'a 2'])
})
