/** Names that are stored without Unicode normalisation. */
import type { Api } from '@holdfast/api/client/api'
import { reference } from '@holdfast/api/contract/calls'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { findByName } from '@holdfast/api/contract/name-text'
import { expect, onTestFinished, test } from 'vitest'
import { groupIds } from '../services/identity/people/people.ts'
import { idOf, storedDirectory, TestMachine } from '../state/machine-fixture.ts'
import { channelId, isChannel } from './messages/conversation.ts'
import { nameCollisions } from './node/doctor-names.ts'

const [unified, variant] = ['\u795e田', '\ufa19田']
const composed = '김민수'
const decomposed = composed.normalize('NFD')

function facility() {
  const machine = new TestMachine().setUp()
  onTestFinished(() => machine[Symbol.dispose]())
  for (const [i, name] of [unified, variant, decomposed].entries()) {
    const person = {
      displayName: name,
      role: 'member',
      kind: 'person',
      passwordHash: null,
      mustChange: false,
    }
    machine.control('person.add', { id: idOf('p', 10 + i), name, ...person })
  }
  machine.control('group.create', { id: idOf('g', 1), name: decomposed, description: '', members: [] })
  return machine
}

test.each([
  [unified, unified],
  [variant, variant],
  [decomposed, decomposed],
  [composed, decomposed],
  ['OLGA ', 'olga'],
  ['nobody', undefined],
])('the reference %s finds the person %s', (typed, name) => {
  const directory = storedDirectory(facility().db)
  expect(directory.findPerson(reference.parse(typed))?.name).toBe(name)
  expect(findByName(directory.people.values(), typed)?.name).toBe(name)
})

test('a group is found in either form', () => {
  const directory = storedDirectory(facility().db)
  expect(groupIds(directory, [composed, decomposed])).toEqual([idOf('g', 1), idOf('g', 1)])
})

test('a spelling that matches several stored names only after normalisation finds none', () => {
  expect(
    findByName(
      [{ name: `${variant}${composed}` }, { name: `${unified}${decomposed}` }],
      `${unified}${composed}`,
    ),
  ).toBeUndefined()
})

test('a message goes to the channel or person with the exact name', async () => {
  const channels = [
    { id: 'c_1', name: unified },
    { id: 'c_2', name: variant },
    { id: 'c_3', name: null, peer: { name: unified } },
  ] as ChannelState[]
  const client = { channels: new Map(channels.map((each) => [each.id, each])) }
  const api = {
    people: { list: { query: async () => ({ rows: [{ name: unified }, { name: variant }] }) } },
    channels: { direct: { mutate: async () => ({ id: 'c_new' }) } },
  } as unknown as Api
  const ids = [unified, `#${variant}`, `@${unified}`, `@${variant}`].map((each) =>
    channelId(client as never, api, each),
  )
  expect(await Promise.all(ids)).toEqual(['c_1', 'c_2', 'c_3', 'c_new'])
  expect(channels.map((each) => isChannel(each, variant))).toEqual([true, true, false])
})

test('doctor reports the names that collide, with their ids', () => {
  const found = nameCollisions(facility().db)
  expect(found).toHaveLength(1)
  expect(JSON.stringify(found)).toContain(`${unified} (${idOf('p', 10)}), ${variant} (${idOf('p', 11)})`)
})
