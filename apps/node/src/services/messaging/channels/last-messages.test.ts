import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { commandTypes } from '../../../state/commands.ts'
import type { ChannelRecord } from '../../../state/directory.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { activityTimes, LastMessages } from './last-messages.ts'

const channelId = idOf('c', 1)
const reader = 2

test('the last message is short, follows edits and deletions, and stays within the readable history', () => {
  using machine = new TestMachine().setUp().populate()
  const channel = machine.machine.directory.channels.get(channelId)!
  const last = (of: ChannelRecord = channel) => new LastMessages(machine.db).of([of], reader).get(channelId)

  machine.apply([[commandTypes.message, 1, 1, 'long', `a\n${'🌊'.repeat(500)}`, 0, null]], 5000)
  const seq = channel.head
  const text = `a ${'🌊'.repeat(limits.previewCharacters - 3)}…`
  expect(last()).toMatchObject({ seq, at: 5000, text })

  const members = new Map(channel.members).set(reader, { ...channel.members.get(reader)!, from: seq + 1 })
  expect(last({ ...channel, members })).toBeUndefined()
  expect(last({ ...channel, floor: seq + 1 })).toBeUndefined()

  machine.apply([[commandTypes.edit, 1, 1, 'edit', seq, 'shorter']])
  expect(last()).toMatchObject({ seq, text: 'shorter' })
  machine.apply([[commandTypes.delete, 1, 1, 'deletion', seq]])
  expect(last()).toMatchObject({ seq, text: '' })
})

test('regression: Markdown is parsed before the preview is cut and put on one line', () => {
  using machine = new TestMachine().setUp().populate()
  const channel = machine.machine.directory.channels.get(channelId)!
  const preview = (body: string, data?: object) => {
    machine.apply([
      [commandTypes.operation, 1, 1, `m${channel.head}`, 'send', { target: null, body, priority: 0, data }],
    ])
    const { text, format } = new LastMessages(machine.db).of([channel], reader).get(channelId)!
    return { text, format }
  }
  const markdown = { format: 'markdown' }
  expect(preview(`**${'a'.repeat(200)}**`, markdown)).toEqual({
    text: `${'a'.repeat(limits.previewCharacters - 1)}…`,
  })
  expect(preview('See\n\n> one\n> `*two*`', markdown)).toEqual({ text: 'See > one > *two*' })
  expect(preview('**pump_3_a** 2*3*4')).toEqual({ text: '**pump_3_a** 2*3*4' })
})

test('a channel without a preview is sorted by its creation, unless it may have a message', () => {
  const channel = (id: string, head: number, lastAt: number) => ({ id, head, lastAt, createdAt: 1 })
  const busy = Array.from({ length: limits.previewChannels - 2 }, (_, n) => channel(`busy-${n}`, 1, 9))
  const times = activityTimes([
    channel('old', 1, 2),
    channel('notices', 3, 8),
    channel('long', 900, 7),
    ...busy,
  ])
  expect(['old', 'notices', 'long'].map((id) => times.get(id))).toEqual([2, 1, 7])
})
