import { expect, test } from 'vitest'
import type { ClientFrame, ResultFrame } from '../contract/frames.ts'
import type { ConnectionState } from './connection-state.ts'
import { Emitter } from './emitter.ts'
import { LiveQueries } from './live-queries.ts'

const settled = () => new Promise((resolve) => setImmediate(resolve))

/** A client whose frames and HTTP calls the test answers. */
function page(forbidden = new Set<string>()) {
  const events = new Emitter<{ state: { state: ConnectionState }; result: ResultFrame }>()
  const sent: ClientFrame[] = []
  const fetches: PromiseWithResolvers<unknown>[] = []
  const live = new LiveQueries({
    fetch: () => fetches[fetches.push(Promise.withResolvers()) - 1]!.promise,
    toError: ({ message }) => new Error(message),
    refusalOf: (path) => (forbidden.has(path) ? new Error('forbidden') : null),
  })
  const socket = { on: events.on.bind(events), write: (frame: ClientFrame) => sent.push(frame) }
  live.attach({ ...socket, state: 'idle' } as never)
  const emit = async <Name extends 'state' | 'result'>(name: Name, value: object) => {
    events.emit(name, value as never, expect.unreachable)
    await settled()
  }
  const shown: unknown[] = []
  return {
    ...{ live, sent, fetches, shown },
    show: (path: string, more = {}) =>
      live.subscribe(path, undefined, { onData: (data) => shown.push(data), ...more }),
    enter: (state: ConnectionState) => emit('state', { state }),
    answer: (fields: object) =>
      emit('result', { id: sent.findLast((frame) => frame.t === 'query')?.id, ...fields }),
  }
}

test('a view that mounts sends 1 frame, and a kept result is not sent again', async () => {
  const { live, sent, shown, show, enter, answer } = page()
  await enter('syncing')
  const end = show('duty.list')
  const result = live.query('duty.list', undefined)
  await settled()
  await answer({ version: 'a', data: 1 })
  await answer({ version: 'b', data: 2 })
  end()
  await settled()
  show('duty.list')
  await settled()
  await answer({ version: 'b' })
  expect([await result, shown]).toEqual([1, [1, 2, 2]])
  expect(sent).toEqual([
    { t: 'query', id: 1, path: 'duty.list', subscribe: true },
    { t: 'unsubscribe', id: 1 },
    { t: 'query', id: 2, path: 'duty.list', subscribe: true, version: 'b' },
  ])
})

test('a subscription that the role forbids is not sent, and follows a change of role', async () => {
  const forbidden = new Set(['profiles.get'])
  const { sent, show, enter } = page(forbidden)
  const errors: unknown[] = []
  await enter('syncing')
  for (const path of ['profiles.get', 'audit.search']) show(path, { onError: () => errors.push(path) })
  await settled()
  await enter('waiting')
  forbidden.clear()
  forbidden.add('audit.search')
  await enter('syncing')
  expect(sent).toMatchObject([{ path: 'audit.search' }, { path: 'profiles.get' }])
  expect(errors).toEqual(['profiles.get', 'audit.search'])
})

test('a query waits for an expected connection, and uses HTTP if that fails or is lost', async () => {
  const { live, sent, fetches, enter } = page()
  live.expectConnection(60_000)
  const first = live.query('a', undefined)
  await enter('connecting')
  expect(fetches).toHaveLength(0)
  await enter('waiting')
  fetches[0]?.resolve(0)
  await first
  await enter('syncing')
  const second = live.query('b', undefined)
  await settled()
  await enter('connecting')
  fetches[1]?.resolve(1)
  expect([await first, await second]).toEqual([0, 1])
  expect(sent.at(-1)).toMatchObject({ path: 'b' })
})

test('a slow HTTP response does not replace a newer result', async () => {
  const { fetches, shown, show, enter, answer } = page()
  await enter('syncing')
  show('people.names')
  await settled()
  await answer({ fetch: true })
  await answer({ fetch: true })
  fetches[1]?.resolve('new')
  fetches[0]?.resolve('old')
  await settled()
  expect(shown).toEqual(['new'])
})

test('after a reconnect, a hidden page subscribes only in the background, and never to a query that is not live', async () => {
  const { live, sent, show, enter, answer } = page()
  await enter('syncing')
  show('notices.list')
  show('duty.mine', { isBackground: true })
  show('security.report')
  await settled()
  await answer({ once: true, version: 'a', data: 1 })
  await enter('waiting')
  live.setHidden(true)
  sent.length = 0
  await enter('syncing')
  live.setHidden(false)
  expect(sent).toMatchObject([
    { hidden: true },
    { path: 'duty.mine' },
    { hidden: false },
    { path: 'notices.list' },
  ])
})

test('an error goes to the pending query, and otherwise to the subscriber', async () => {
  const { live, show, enter, answer } = page()
  const errors: string[] = []
  await enter('syncing')
  show('a', { onError: ({ message }: Error) => errors.push(message) })
  const refused = expect(live.query('a', undefined)).rejects.toThrow('first')
  await settled()
  await answer({ error: { message: 'first' } })
  await answer({ error: { message: 'second' } })
  await refused
  expect(errors).toEqual(['second'])
})
