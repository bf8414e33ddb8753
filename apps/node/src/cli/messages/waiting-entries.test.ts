import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { expect, test } from 'vitest'
import { WaitingEntries } from './waiting-entries.ts'

test('what waits at a site is shown once, behind what is stored, unless it is refused before', async () => {
  const events = new Emitter<ClientEvents>()
  const waiting = new WaitingEntries()
  waiting.hear({ on: events.on.bind(events) })
  const tell = (id: string, more: Partial<ClientEvents['pending']> = {}) =>
    events.emit(
      'pending',
      { t: 'pending', channel: 'ops', id, from: 'anna', at: 0, kind: 'text', body: id, ...more },
      () => {},
    )
  const shown: string[] = []
  const show = async ({ body }: { body: string }) => void shown.push(body)
  tell('one')
  tell('elsewhere', { channel: 'other' })
  tell('taken back')
  tell('taken back', { refused: true })
  expect(shown).toEqual([])
  await waiting.begin('ops', show)
  expect(shown).toEqual(['one'])
  // The next connection is told again.
  tell('one')
  tell('two')
  await waiting.shown({ from: 'anna', id: 'two' })
  expect(shown).toEqual(['one', 'two'])
})

test('regression: queued entries are shown in order, also if a name has to be looked up or one precedes the list', async () => {
  const events = new Emitter<ClientEvents>()
  const waiting = new WaitingEntries()
  waiting.hear({ on: events.on.bind(events) })
  const tell = (id: string) =>
    events.emit(
      'pending',
      { t: 'pending', channel: 'ops', id, from: 'anna', at: 0, kind: 'text', body: id },
      () => {},
    )
  const lookup = Promise.withResolvers<void>()
  const shown: string[] = []
  for (const id of ['three', 'one', 'two', 'three']) tell(id)
  const begun = waiting.begin('ops', async ({ body }) => {
    if (body === 'one') await lookup.promise
    shown.push(body)
  })
  tell('four')
  lookup.resolve()
  await Promise.all([begun, waiting.shown({ from: 'anna', id: 'four' })])
  expect(shown).toEqual(['one', 'two', 'three', 'four'])
})
