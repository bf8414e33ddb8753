import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import type { PageQuestion } from './protocol.ts'
import { Reader } from './reader.ts'

/** Answers without a thread, and remembers whom. */
class NoThread extends Reader {
  readonly served: string[] = []
  override async ask(_name: string, question: unknown): Promise<never> {
    await setImmediate()
    this.served.push((question as PageQuestion).channelId)
    return undefined as never
  }
}

test('regression: who asks for one page does not wait for the thousand of somebody else', async () => {
  const reader = new NoThread({ databaseFile: '' }, createLogger({ level: 'silent' }))
  const ask = (who: string) => reader.askFor(who, 'page', { channelNo: 1, channelId: who, from: 1, limit: 1 })
  const flood = Array.from({ length: 1000 }, () => ask('eve'))
  await ask('anna')
  expect(reader.served.length).toBeLessThan(6)
  await Promise.all(flood)
  await ask('anna')
  expect(reader.served).toHaveLength(1002)
})
