import { expect, onTestFinished, test } from 'vitest'
import { Outbox } from './outbox.ts'
import { Sender } from './sender.ts'

test('an urgent message does not wait for the backoff of a message with files', () => {
  const written: unknown[] = []
  const write = (frame: unknown) => void written.push(frame)
  const link = { write, writable: true, mayBeStoredElsewhere: () => false, quorumLost: () => {} }
  const sender = new Sender(new Outbox(), link, () => true)
  onTestFinished(() => sender.pump.stop())
  const message = { t: 'send', channel: 'c_1', body: 'Leak' } as const
  void sender.submit({ ...message, id: 'photo', files: ['f_00000000000000000001'] })
  sender.refused('photo', { t: 'error', code: 'busy', message: '' }, { isBehind: () => false })
  void sender.submit({ ...message, id: 'chat' })
  expect(written).toHaveLength(1)
  void sender.submit({ ...message, id: 'alarm', priority: 'urgent' })
  expect(written.at(-1)).toMatchObject({ id: 'alarm' })
})
