import { msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { wording } from '../platform/texts.ts'
import { systemActor } from './commands.ts'
import {
  channelCode,
  channelValue,
  memberValue,
  type Sees,
  seenBy,
  seenIn,
  wordedFor,
} from './concealed-names.ts'
import type { ChannelRecord, PersonRecord } from './directory.ts'
import { idOf, ownerId, TestMachine } from './machine-fixture.ts'

test('an alert names a private channel and its sender only to those who may see them', () => {
  using site = new TestMachine().setUp()
  const { directory } = site.machine
  const add = (n: number, name: string, role: string) => {
    const account = { name, displayName: name, role, kind: 'person', passwordHash: 'x', mustChange: false }
    site.control('person.add', { ...account, id: idOf('p', n) })
    return directory.people.get(idOf('p', n)) as PersonRecord
  }
  const create = (n: number, name: string, kind: string, members: string[]) => {
    const fields = { name, kind, members, groups: [], topic: '', directKey: null, retentionDays: null }
    site.control('channel.create', { ...fields, id: idOf('c', n) })
    return directory.channels.get(idOf('c', n)) as ChannelRecord
  }
  const [anna, installer, operator] = [
    add(2, 'anna', 'member'),
    add(3, 'ivo', 'installer'),
    add(4, 'otto', 'operator'),
  ]
  const [clinic, lobby] = [create(1, 'clinic', 'group', [anna.id]), create(2, 'lobby', 'open', [anna.id])]
  const pair = { id: idOf('c', 3), people: [anna.id, ownerId], retentionDays: null }
  site.control('channel.direct', pair)
  const direct = directory.channels.get(pair.id) as ChannelRecord
  site.control('alert.followRoles', { newSender: { id: idOf('p', 9), name: 'holdfast-alerts' } }, systemActor)
  const operatorsOwn = directory.channels.get(
    directory.settings.get('alerts.recipients')[operator.id] ?? '',
  ) as ChannelRecord
  const alertIn = (channel: ChannelRecord) =>
    wording(msg`${memberValue(channel, anna)} in ${channelValue(channel)}`)
  const read = (channel: ChannelRecord, sees: Sees) => wordedFor(alertIn(channel), directory, sees).message

  // Mail and logs get the alert as it was raised.
  expect(JSON.stringify([alertIn(clinic), channelCode(clinic)])).not.toMatch(/clinic|anna/)
  for (const sees of [seenBy(installer), seenBy(undefined), seenIn(directory, lobby)]) {
    expect(read(clinic, sees)).toBe('someone in a private channel')
    expect(JSON.stringify(wordedFor(alertIn(clinic), directory, sees))).not.toContain(anna.id)
    expect(read(lobby, sees)).toBe('anna in #lobby')
  }
  for (const sees of [
    seenBy(anna),
    seenBy(operator),
    seenIn(directory, clinic),
    seenIn(directory, operatorsOwn),
  ])
    expect(read(clinic, sees)).toBe('anna in #clinic')
  expect(read(direct, seenBy(operator))).toBe('someone in a direct conversation')
  expect(read(direct, seenBy(directory.people.get(ownerId)))).toBe('anna in a direct conversation')
})
