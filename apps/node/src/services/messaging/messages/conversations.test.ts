import { setImmediate as nextRound } from 'node:timers/promises'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { background } from '../../../platform/background.ts'
import { TimeSlices } from '../../../platform/time-slices.ts'
import { Pages } from '../../../reader/pages.ts'
import type { PageQuestion } from '../../../reader/protocol.ts'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Conversations, type ConversationsOptions } from './conversations.ts'

test('a page counts nothing as there that was stored after it was read', async () => {
  using machine = new TestMachine().setUp().populate()
  const store = (id: string) => machine.apply([[commandTypes.message, 1, 1, id, id, 0, null]])
  store('before')
  const pages = new Pages(machine.db)
  const conversations = new Conversations({
    directory: machine.machine.directory,
    db: machine.db,
    reader: {
      // The reader is a thread: by the time its answer is here, more may have been stored.
      askFor: async (_who: string, _kind: 'page', question: PageQuestion) => {
        const answer = pages.page(question)
        store('meanwhile')
        return answer
      },
    } as unknown as ConversationsOptions['reader'],
  } as ConversationsOptions)

  for (const range of [{}, { after: 0 }]) {
    const { text, head } = await conversations.page(1, idOf('c', 1), { ...range, limit: limits.pageEntries })
    const entries = JSON.parse(`[${text}]`) as Entry[]
    expect(head).toBe(entries.at(-1)?.seq)
  }
})

test('clients that catch up share 1 turn per round, and a history page does not wait for them', async () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([[commandTypes.message, 1, 1, 'id', 'text', 0, null]])
  const pages = new Pages(machine.db)
  const owners: string[] = []
  const askFor = async (owner: string, _kind: 'page', question: PageQuestion) => {
    owners.push(owner)
    return pages.page(question)
  }
  const conversations = new Conversations({
    directory: machine.machine.directory,
    db: machine.db,
    slices: new TimeSlices(new TestClock()),
    reader: { askFor },
  } as unknown as ConversationsOptions)
  const catchUp = (after: number) => Array.fromAsync(conversations.missed(1, { [idOf('c', 1)]: after }))

  const behind = Array.from({ length: 100 }, () => catchUp(0))
  expect(await catchUp(1000)).toEqual([])
  await conversations.page(1, idOf('c', 1), { limit: 1 })
  expect(owners).toEqual([background, idOf('p', 1)])
  await nextRound()
  expect(owners).toHaveLength(3)
  expect((await Promise.all(behind)).flat()).toHaveLength(100)
})
