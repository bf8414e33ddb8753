import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { expect, onTestFinished, test, vi } from 'vitest'
import { followUnstored, noUnstored } from './unstored-alarms.ts'

test('the list outlasts a lost connection, and ends at a node that does not send it again', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const events = new Emitter<ClientEvents>()
  let shown = noUnstored
  let hearsAll = true
  const show = (list) => {
    shown = list
  }
  followUnstored({ on: events.on.bind(events) }, show, async () => hearsAll)
  const alarm = { id: 'a', channel: 'c', from: 'p', sender: 'UPS', text: 'On battery', at: 1, rings: true }
  const send = () => events.emit('unstored', { t: 'unstored', alarms: [alarm], omitted: 0 }, () => {})
  const enter = (state: ClientEvents['state']['state'], url = 'a') =>
    events.emit('state', { state, previous: state, url }, () => {})
  const texts = async () => {
    await vi.advanceTimersByTimeAsync(60_000)
    return shown.alarms.map(({ text }) => text)
  }
  send()
  enter('waiting')
  expect(await texts()).toEqual(['On battery'])
  enter('syncing')
  send()
  enter('read-only')
  expect(await texts()).toEqual(['On battery'])
  enter('waiting')
  enter('live')
  expect(await texts()).toEqual([])
  send()
  enter('read-only')
  enter('live', 'b')
  expect(await texts()).toEqual([])

  hearsAll = false
  send()
  enter('live', 'c')
  events.emit('entry', { channel: 'c', from: 'p', body: 'Fan failed' } as never, () => {})
  expect(await texts()).toEqual(['On battery'])
  events.emit('entry', { channel: 'c', from: 'p', body: 'On battery\n[Delayed]' } as never, () => {})
  expect(await texts()).toEqual([])
  send()
  enter('live', 'd')
  expect(await texts()).toEqual(['On battery'])
  hearsAll = true
  expect(await texts()).toEqual([])
})
