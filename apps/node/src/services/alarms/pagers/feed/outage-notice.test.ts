import { expect, test } from 'vitest'
import { OutageNotice } from './outage-notice.ts'

test('a pager is told once of each long outage, and the notice is cleared afterwards', () => {
  const events = []
  const streams = [{ writer: { show: () => events.push('show'), clear: () => events.push('clear') } }]
  const notice = new OutageNotice()
  const after = ([seconds, isLive]) => {
    notice.update(isLive, seconds * 1000, () => streams)
    return events.splice(0).join()
  }
  const isLive = [false, true, false, false, false, false, true, false, false, false]
  expect(isLive.map((each, n) => after([n * 30, each]))).toEqual([
    '',
    '',
    '',
    '',
    'show',
    '',
    'clear',
    '',
    '',
    'show',
  ])
})
