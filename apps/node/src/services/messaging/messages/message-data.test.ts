import { forwardBody } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { type Operation, operationText } from '../../../state/operations/codec.ts'
import { withMessageData } from './message-data.ts'

const send = (body: string, data?: Operation['data']): Operation => ({
  ...{ name: 'send', channelNo: 1, personNo: 2, clientId: 'x', target: null, priority: 0 },
  ...{ body, data },
})

test('the text of a device mentions nobody, that of another program does', () => {
  using core = new TestMachine().setUp().populate()
  const { directory } = core.machine
  const mentionsBy = (can: string[]) => {
    Object.assign(directory.peopleByNo.get(2) ?? {}, { can })
    return withMessageData(directory, send('@channel')).data
  }
  expect(mentionsBy(['device'])).toBeUndefined()
  expect(mentionsBy(['post'])).toEqual({ mentions: { channel: true } })
})

test('a message stores a limited number of names, whatever the size of its groups', () => {
  using core = new TestMachine().setUp().populate()
  const { directory } = core.machine
  const members = new Set(Array.from({ length: 2000 }, (_, i) => idOf('p', i)))
  const names = Array.from({ length: limits.messageMentions + 1 }, (_, i) => `team${i}`)
  for (const [i, name] of names.entries())
    directory.groups.set(idOf('g', i), { id: idOf('g', i), name, description: '', createdAt: 0, members })
  expect(operationText(withMessageData(directory, send('@team1'))).length).toBeLessThan(200)
  const { data } = withMessageData(directory, send(names.map((name) => `@${name}`).join(' ')))
  expect(data?.mentions).toHaveProperty('groups.length', limits.messageMentions)
})

test('a forward mentions people only in its comment, also after an edit', () => {
  using core = new TestMachine().setUp().populate()
  const body = forwardBody({
    comment: '@ben see this',
    author: '@cara',
    at: 0,
    text: '@channel\n\n@cara @ops',
  })
  for (const name of ['send', 'edit'] as const)
    expect(withMessageData(core.machine.directory, { ...send(body), name }).data).toMatchObject({
      mentions: { people: [idOf('p', 3)], names: { ben: idOf('p', 3) } },
    })
})

test('@all, @here and @everyone mean @channel, unless a person or group has the name', () => {
  using core = new TestMachine().setUp().populate()
  const { directory } = core.machine
  const mentionsIn = (body: string) => withMessageData(directory, send(body)).data?.mentions
  for (const body of ['@all leave', '＠Here', '请@everyone离开'])
    expect(mentionsIn(body)).toEqual({ channel: true })
  expect(mentionsIn('@allan staff@all.example')).toBeUndefined()

  const [group, ben] = [idOf('g', 1), idOf('p', 3)]
  directory.groups.set(group, { id: group, name: 'all', description: '', createdAt: 0, members: new Set() })
  expect(mentionsIn('@all')).toEqual({ groups: [group], names: { all: group } })
  const personNamed = directory.personNamed.bind(directory)
  directory.personNamed = (name) => personNamed(name === 'here' ? 'ben' : name)
  expect(mentionsIn('@here')).toEqual({ people: [ben], names: { here: ben } })
  directory.channelsByNo.get(1)?.members.delete(directory.people.get(ben)?.no ?? 0)
  expect(mentionsIn('@here')).toBeUndefined()
})
