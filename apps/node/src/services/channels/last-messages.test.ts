import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { commandTypes } from '../../state/commands.ts'
import type { ChannelRecord } from '../../state/directory.ts'
import { idOf, TestMachine } from '../../state/machine-fixture.ts'
import { LastMessages } from './last-messages.ts'

const channelId = idOf('c', 1)
const reader = 2

test('the last message is short, follows edits and deletions, and stays within the readable history', () => {
  using machine = new TestMachine().setUp().populate()
  const channel = machine.machine.directory.channels.get(channelId)!
  const last = (of: ChannelRecord = channel) => new LastMessages(machine.db).of([of], reader).get(channelId)

  machine.apply([[commandTypes.message, 1, 1, 'long', `a\n${'🌊'.repeat(500)}`, 0, null]], 5000)
  const seq = channel.head
  const text = `a ${'🌊'.repeat(limits.previewCharacters - 2)}`
  expect(last()).toMatchObject({ seq, at: 5000, text })

  const members = new Map(channel.members).set(reader, { ...channel.members.get(reader)!, from: seq + 1 })
  expect(last({ ...channel, members })).toBeUndefined()
  expect(last({ ...channel, floor: seq + 1 })).toBeUndefined()

  machine.apply([[commandTypes.edit, 1, 1, 'edit', seq, 'shorter']])
  expect(last()).toMatchObject({ seq, text: 'shorter' })
  machine.apply([[commandTypes.delete, 1, 1, 'deletion', seq]])
  expect(last()).toMatchObject({ seq, text: '' })
})
