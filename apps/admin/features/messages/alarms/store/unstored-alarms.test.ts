import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { expect, onTestFinished, test, vi } from 'vitest'
import { followUnstored, noUnstored } from './unstored-alarms.ts'

test('the list outlasts a lost connection, and ends at a node that does not send it again', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const events = new Emitter<ClientEvents>()
  let shown = noUnstored
  followUnstored({ on: events.on.bind(events) }, (list) => {
    shown = list
  })
  const alarm = { id: 'a', channel: 'c', from: 'p', sender: 'UPS', text: 'On battery', at: 1, rings: true }
  const send = () => events.emit('unstored', { t: 'unstored', alarms: [alarm], omitted: 0 }, () => {})
  const enter = (state: ClientEvents['state']['state'], url = 'a') =>
    events.emit('state', { state, previous: state, url }, () => {})
  const texts = () => {
    vi.runAllTimers()
    return shown.alarms.map(({ text }) => text)
  }
  send()
  enter('waiting')
  expect(texts()).toEqual(['On battery'])
  enter('syncing')
  send()
  enter('read-only')
  expect(texts()).toEqual(['On battery'])
  enter('waiting')
  enter('live')
  expect(texts()).toEqual([])
  send()
  enter('read-only')
  enter('live', 'b')
  expect(texts()).toEqual([])
})
