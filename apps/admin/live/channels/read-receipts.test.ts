import { expect, test, vi } from 'vitest'
import { initialState, onChannels } from '../live-state.ts'
import { ReadReceipts } from './read-receipts.ts'

test('skipped messages are marked read up to an urgent one, and the rest once it was shown', async () => {
  const channel = { id: 'c', head: 500, read: 0, floor: 1, unread: 100 }
  let state = onChannels(initialState(0, new Map()), { id: 'me' }, [channel])
  const client = {
    history: async (_channel, { after }) => ({ entries: after < 250 ? [{ seq: 250 }] : [], more: false }),
    markRead: vi.fn(),
  }
  const receipts = new ReadReceipts(
    client,
    () => state,
    (change) => {
      state = change(state)
    },
  )
  await receipts.markSkipped('c', 500)
  expect(client.markRead).toHaveBeenLastCalledWith('c', 249)
  receipts.markShown('c', [250])
  await expect.poll(() => client.markRead.mock.lastCall).toEqual(['c', 500])
})
