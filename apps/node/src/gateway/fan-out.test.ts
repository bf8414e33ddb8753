import { setImmediate as nextRound } from 'node:timers/promises'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test, vi } from 'vitest'
import { TimeSlices } from '../platform/time-slices.ts'
import type { Directory } from '../state/directory.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { type Connection, textFrame } from './connection.ts'
import { FanOut } from './fan-out.ts'

const channelNo = 1

/** A channel with so many connections, each of which takes so long to write to, and the texts that each of them got. */
function channelOf(size: number, writeMs = 0) {
  const clock = new TestClock()
  const members = new Map(Array.from({ length: size }, (_, i) => [i + 1, {}]))
  const channel = { no: channelNo, members }
  const directory = { channelsOf: () => [channel], channelsByNo: new Map([[channelNo, channel]]) }
  const fanOut = new FanOut(directory as unknown as Directory, new TimeSlices(clock))
  const all: string[][] = []
  const connect = (personNo: number, listens = true) => {
    const got: string[] = []
    all.push(got)
    const connection = {
      ...{ personNo, listens, closed: false, raw: null },
      sendFrame: (frame: Buffer) => {
        clock.advance(writeMs)
        got.push(frame.subarray(frame[1] === 126 ? 4 : 2).toString())
      },
    } as unknown as Connection
    fanOut.add(connection)
    return connection
  }
  const connections = [...members.keys()].map((personNo) => connect(personNo))
  const write = (text: string) => fanOut.entries({ e: 'entries', channelNo, head: 0, count: 1, text })
  const [got = []] = all
  return { fanOut, members, connections, got, all, write }
}

test('in a small channel every entry leaves at once', () => {
  const { got, write } = channelOf(40)
  for (const text of ['1', '2', '3']) write(text)
  expect(got).toEqual(['1', '2', '3'])
})

test('a large channel rests after each sending, and what comes meanwhile leaves together, in its order', () => {
  vi.useFakeTimers()
  try {
    const { got, write, fanOut } = channelOf(1000)
    for (const text of ['1', '2', '3']) write(text)
    expect(got).toEqual(['1'])
    vi.advanceTimersByTime(200)
    expect(got).toEqual(['1', '[2,3]'])
    write('4')
    vi.advanceTimersByTime(200)
    expect(got.at(-1)).toBe('4')
    vi.advanceTimersByTime(200)
    write('5')
    expect(got.at(-1)).toBe('5')
    expect(fanOut.deliveries).toBe(5000)
  } finally {
    vi.useRealTimers()
  }
})

test('an urgent entry waits for nothing, and overtakes nothing', () => {
  const { got, write, fanOut } = channelOf(1000)
  write('1')
  write('2')
  write('{"body":"\\"priority\\":\\"urgent\\""}')
  expect(got).toEqual(['1'])
  write('{"priority":"urgent"}')
  expect(got.at(-1)).toBe('[2,{"body":"\\"priority\\":\\"urgent\\""},{"priority":"urgent"}]')
  fanOut.stop()
})

test('who joins gets nothing that was written before', () => {
  const { got, write, fanOut, members } = channelOf(1000)
  members.delete(1)
  fanOut.membershipChanged(channelNo)
  write('1')
  write('2')
  members.set(1, {})
  fanOut.membershipChanged(channelNo)
  expect(got).toEqual([])
  fanOut.stop()
})

test('a large channel is sent to in slices, and each connection has everything in its order', async () => {
  const { fanOut, all, write } = channelOf(60, 0.1)
  const reached = () => all.filter((got) => got.length > 0).length
  write('1')
  expect(reached()).toBeLessThan(15)
  write('{"priority":"urgent"}')
  while (all.at(-1)?.length !== 2) await nextRound()
  expect(new Set(all.map((got) => got.join()))).toEqual(new Set(['1,{"priority":"urgent"}']))
  fanOut.stop()
})

test.each([40, 120])('an alarm frame precedes its message on all of %i slow connections', async (size) => {
  const { fanOut, connections, all, write } = channelOf(size, 0.1)
  fanOut.inOrder(channelNo, connections, (each) => each.sendFrame(textFrame('alarm')))
  write('1')
  while (all.at(-1)?.length !== 2) await nextRound()
  expect(new Set(all.map((got) => got.join()))).toEqual(new Set(['alarm,1']))
  fanOut.stop()
})

test('who leaves a large channel has what was written before, and sendings of it that wait are few', () => {
  const { fanOut, members, all, write } = channelOf(60, 0.1)
  write('1')
  members.delete(60)
  fanOut.membershipChanged(channelNo)
  expect(all.at(-1)).toEqual(['1'])
  for (let i = 0; i < 10; i++) write('{"priority":"urgent"}')
  expect(all[0]?.length).toBeGreaterThan(5)
  fanOut.stop()
})

test('regression: a channel that is large no more keeps its order while it is still being sent to', async () => {
  const { fanOut, connections, all, write } = channelOf(50, 0.1)
  write('1')
  fanOut.remove(connections[0]!)
  write('{"priority":"urgent"}')
  while (all.at(-1)?.length !== 2) await nextRound()
  expect(new Set(all.slice(1).map((got) => got.join()))).toEqual(new Set(['1,{"priority":"urgent"}']))
  fanOut.stop()
})

test('regression: long texts do not gather until they are more than a connection takes', () => {
  const { fanOut, got, write } = channelOf(60)
  for (const text of ['1', 'a'.repeat(limits.batchCharacters - 2), '2']) write(text)
  expect(got).toHaveLength(2)
  fanOut.stop()
})

test('regression: what was undone while a channel rests reaches nobody who comes afterwards', () => {
  const { fanOut, got, write } = channelOf(1000)
  for (const text of ['1', 'undone']) write(text)
  fanOut.forget()
  write('{"priority":"urgent"}')
  expect(got).toEqual(['1', '{"priority":"urgent"}'])
  fanOut.stop()
})
