import type { NamedProfile, ProfilesGet } from '@holdfast/api/contract/profiles'
import { expect, test } from 'vitest'
import { PeopleStore } from './people-store.ts'

const named = (id: string, displayName = id) => ({ id, displayName }) as NamedProfile

function store() {
  const open = new Map<ProfilesGet, (people: NamedProfile[]) => void>()
  const people = new PeopleStore((query, onData) => {
    open.set(query, onData)
    return () => open.delete(query)
  })
  const queries = async () => {
    await Promise.resolve()
    return [...open.keys()]
  }
  return { people, queries, answer: (...all: NamedProfile[]) => [...open.values()].at(-1)?.(all) }
}

test('the people of 1 render share a subscription, and keep their identity until they change', async () => {
  const { people, queries, answer } = store()
  expect(['ann', 'bo', 'gone', 'ann'].map((id) => people.get(id))).toEqual(Array(4).fill(undefined))
  expect(await queries()).toEqual([{ ids: ['ann', 'bo', 'gone'] }])
  answer(named('ann'), named('bo'))
  const ann = people.get('ann')
  answer(named('ann'), named('bo', 'Bo Berg'))
  expect(people.get('ann')).toBe(ann)
  expect([people.get('bo')?.displayName, people.get('gone')]).toEqual(['Bo Berg', null])
})

test('authors need no second request, and stay current when they are no longer authors', async () => {
  const { people, queries, answer } = store()
  const end = people.followAuthors('c')
  people.get('ann')
  expect(await queries()).toEqual([{ authorsOf: 'c' }])
  answer(named('ann'), named('bo'))
  expect(await queries()).toEqual([{ authorsOf: 'c' }])
  end()
  expect(await queries()).toEqual([{ ids: ['ann'] }])
})

test('subscriptions are limited, and a dropped person is subscribed again at the next lookup', async () => {
  const { people, queries } = store()
  for (let i = 0; i < 4000; i++) people.get(`p${i}`)
  expect((await queries()).map(({ ids }) => ids?.length)).toEqual(Array(32).fill(100))
  people.get('p0')
  expect((await queries()).at(-1)).toEqual({ ids: ['p0'] })
})
