import type { ClientEvents } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { expect, test } from 'vitest'
import { onUnstoredAlarm } from './unstored-lines.ts'

test('each unstored alarm is printed once, marked and with its further lines indented', () => {
  const events = new Emitter<ClientEvents>()
  const lines: string[] = []
  onUnstoredAlarm({ on: events.on.bind(events), channels: new Map() }, (line) => lines.push(line))
  const fields = { channel: 'c', from: 'p', sender: 'ups', at: 0, rings: true }
  for (const texts of [['Fire'], ['Fire', 'Flood\nin hall 2']]) {
    const alarms = texts.map((text) => ({ ...fields, id: text, text }))
    events.emit('unstored', { t: 'unstored', alarms, omitted: 0 }, () => {})
  }
  expect(lines).toEqual([
    expect.stringMatching(/^\[not yet stored, cannot be acknowledged\] ups in #c, .*: Fire$/),
    expect.stringMatching(/: Flood\n {9}in hall 2$/),
  ])
})
