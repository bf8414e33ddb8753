import { expect, test, vi } from 'vitest'
import { initialState, onChannels } from '../live-state.ts'
import { ReadMarks } from './read-marks.ts'

test('skipped messages are marked read up to an urgent one, and the rest once it was shown', async () => {
  const channel = { id: 'c', head: 500, read: 0, floor: 1, unread: 100 }
  let state = onChannels(initialState(0, new Map()), { id: 'me' }, [channel])
  const client = {
    history: async (_channel, { after }) => ({ entries: after < 250 ? [{ seq: 250 }] : [], more: false }),
    markRead: vi.fn(),
  }
  const marks = new ReadMarks(
    client,
    () => state,
    (change) => {
      state = change(state)
    },
  )
  await marks.markSkipped('c', 500)
  expect(client.markRead).toHaveBeenLastCalledWith('c', 249)
  marks.markShown('c', [250])
  await expect.poll(() => client.markRead.mock.lastCall).toEqual(['c', 500])
})
