import type { UnstoredAlarm } from '@holdfast/api/contract/alarm-state'
import { expect, test } from 'vitest'
import { english } from '../pager-languages.ts'
import { eventId, uniqueId } from './event-ids.ts'
import type { Notification } from './notifications.ts'
import { UnstoredTrays } from './unstored-tray.ts'

function setUp(omitted = 0) {
  let now = 1_000_000
  let alarms: UnstoredAlarm[] = []
  const visible = new Map<string, Notification>()
  const rung: string[] = []
  const writer = {
    say: english,
    show(slot: string, notification: Notification) {
      if (!visible.has(slot) && notification.priority > 2) rung.push(notification.message)
      visible.set(slot, notification)
    },
    clear: (slot: string) => void visible.delete(slot),
  }
  const stream = { pager: { deviceId: 'd', personNo: 1 }, writer }
  const cluster = { isComplete: true }
  const trays = new UnstoredTrays({
    hearsAll: () => cluster.isComplete,
    clock: { now: () => now, monotonic: () => now },
    items: { unstored: ({ text }) => ({ title: 'Alarm', message: text, priority: 5 }) },
    unstored: {
      get isEmpty() {
        return alarms.length === 0
      },
      forPagersOf: () => alarms,
      omittedForPagersOf: () => omitted,
      listedAt: (id) => alarms.find((alarm) => alarm.id === id)?.at,
    },
  })
  return {
    ...{ trays, stream, visible, rung, cluster },
    cursor: () => uniqueId(eventId(0, ''), now),
    spool(...texts: string[]) {
      alarms = texts.map((text) => ({
        id: text,
        channel: 'c',
        from: 'p',
        sender: '',
        text,
        at: now,
        rings: true,
      }))
    },
    /** @returns the texts that rang */
    pass(ms: number) {
      now += ms
      trays.update(() => [stream])
      return rung.splice(0).join('\n')
    },
  }
}

test('an unstored alarm rings whole, is repeated every minute, and disappears when it is stored', () => {
  const { spool, pass, visible } = setUp()
  const text = `${'Boiler fault. '.repeat(500)}Do NOT restart.`
  spool(text)
  expect(pass(0)).toContain(text)
  expect([...visible.values()]).toMatchObject([
    { title: expect.stringMatching(/^Not yet stored/), priority: 5 },
  ])
  expect(pass(59_000)).toBe('')
  expect(pass(1000)).toContain(text)
  spool()
  expect([pass(1), visible.size]).toEqual(['', 0])
})

test('silence covers only the shown alarms', () => {
  const { spool, pass, visible, trays, stream } = setUp()
  spool('Fire')
  pass(0)
  trays.silence(stream.pager, 'Fire')
  expect([pass(120_000), visible.size]).toEqual(['', 0])
  spool('Fire', 'Flood')
  expect(pass(1)).toMatch(/^Flood\n/)
})

test('in a storm, every alarm gets its turn in at most 3 notifications', () => {
  const { spool, pass, visible } = setUp(7)
  const texts = Array.from({ length: 100 }, (_, n) => `Pump ${n} stopped`)
  spool(...texts)
  const rings = [0, 5000, 5000, 5000, 5000].map(pass).join()
  expect(texts.filter((text) => !rings.includes(text))).toEqual([])
  expect([pass(5000), visible.size]).toEqual(['', 3])
  expect(texts.filter((text) => !JSON.stringify([...visible.values()]).includes(text))).toEqual([])
  expect([...visible.values()].at(-1)?.title).toBe('Not yet stored: More open alarms: 87')
  spool()
  expect([pass(1), visible.size]).toEqual(['', 0])
})

test('a poll gets an alarm once, and again as a reminder', () => {
  const { spool, trays, stream, rung, visible, cursor, pass } = setUp()
  const poll = (since: string) => {
    visible.clear()
    trays.polled(stream, since)
    return rung.splice(0).length
  }
  const before = cursor()
  pass(1)
  spool('Fire')
  const after = cursor()
  expect([poll(before), poll(after)]).toEqual([1, 0])
  pass(60_000)
  expect(poll(after)).toBe(1)
})

test("another node's notification stays on a resumed phone until every member is reachable", () => {
  const { trays, stream, visible, cluster, pass } = setUp()
  stream.writer.show('unstored-1-0', { title: 'Not yet stored', message: 'Fire', priority: 5 })
  cluster.isComplete = false
  trays.resumed(stream.writer)
  pass(60_000)
  expect(visible.size).toBe(1)
  cluster.isComplete = true
  pass(250)
  expect(visible.size).toBe(0)
})
