import { expect, test } from 'vitest'
import { OutageNotice } from './outage-notice.ts'

/** A node that has just started, with 1 stream. */
function setUp(kind: 'link' | 'quorum') {
  const events = []
  const stream = { writer: { show: (_, { title }) => events.push(title), clear: () => events.push('clear') } }
  let now = 1000
  const notice = new OutageNotice({ now: () => now, monotonic: () => now }, kind)
  return {
    /** Each state lasts 30 seconds. @returns the events of each */
    pass: (...states: boolean[]) =>
      states.map((isUp) => {
        notice.update(isUp, () => [stream])
        now += 30_000
        return events.splice(0).join()
      }),
    resume: (lastEventAt = now) => notice.resumed(stream, lastEventAt),
  }
}

test.each([
  ['link', 'This site is disconnected'],
  ['quorum', 'This node cannot receive alarms'],
] as const)(
  'a pager is told once of each long outage, and the notice is cleared afterwards: %s',
  (kind, title) => {
    const { pass } = setUp(kind)
    expect(pass(false, true)).toEqual(['', ''])
    for (let n = 0; n < 2; n++)
      expect(pass(false, false, false, false, true)).toEqual(['', '', title, '', 'clear'])
  },
)

test('the notice of an earlier connection or process is cleared', () => {
  const { pass, resume } = setUp('link')
  resume(0)
  expect(pass(false, true, true)).toEqual(['', 'clear', ''])
  resume(0)
  expect(pass(true)).toEqual(['clear'])
  resume()
  expect(pass(true)).toEqual([''])
})
