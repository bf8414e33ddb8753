import type { AlarmTimeline, TimelineEvent } from '@holdfast/api/contract/alarm-timeline'
import { expect, test } from 'vitest'
import { eventsFor, rowsOf } from './rows.ts'

const event = (name: string, at: number, people: number[] = []) =>
  ({ event: name, reason: null, at, people }) as TimelineEvent
const answers = Array.from({ length: 2000 }, (_, index) => event('acknowledged', 1000 + index * 50, [index]))
const events = [event('opened', 0), ...answers.toSpliced(1500, 0, event('reminded', 75_990))]
const summary = (all: TimelineEvent[]) =>
  rowsOf(all).map(({ event }) => `${event.event} ${event.people.length}`)

test('the answers of 2,000 people take 1 row per minute, and stay on their side of a reminder', () => {
  expect(summary(events)).toEqual([
    'opened 0',
    'acknowledged 1200',
    'acknowledged 300',
    'reminded 0',
    'acknowledged 500',
  ])
})

test('a search keeps the events of the whole alarm, and gives each of a few people their own time', () => {
  const found = eventsFor({ events } as AlarmTimeline, (index) => index < 2)
  expect(summary(found)).toEqual(['opened 0', 'acknowledged 1', 'acknowledged 1', 'reminded 0'])
})
