import type { ClusterView } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import { type Answer, askAll, decisive, differences } from './answers.ts'

const names = ['kaldvik-1', 'kaldvik-2', 'kaldvik-3']
const urlOf = (name: string) => `https://${name}:7443`

function answer(by: string, change: Partial<ClusterView> = {}): Answer {
  const members = names.map((name) => ({
    nodeId: name,
    name,
    url: urlOf(name),
    self: name === by,
    state: 'online',
  }))
  const view = { nodeId: by, generation: '1-a', leader: 'kaldvik-1', term: 4, voters: 3, reachableVoters: 3 }
  return {
    url: urlOf(by),
    view: { ...view, writable: true, reason: null, members, ...change } as unknown as ClusterView,
    problem: null,
  }
}
const cutOff = answer('kaldvik-2', { leader: null, reachableVoters: 1, writable: false, reason: 'Cut off.' })

test('regression: a node that is cut off does not speak for the cluster', () => {
  const answers = [cutOff, answer('kaldvik-1'), answer('kaldvik-3')]
  const view = decisive(answers)
  expect(view?.nodeId).toBe('kaldvik-1')
  expect(differences(view!, answers)).toEqual([
    'kaldvik-2 reports: no leader; 1 of 3 voters available; Cut off.',
  ])
})

test('one that serves nobody or is not reached is named, one that is known to be away is not', () => {
  const view = answer('kaldvik-1').view!
  const refused = new HoldfastError('no-quorum', 'This node was removed.')
  expect(differences(view, [{ url: urlOf('kaldvik-2'), view: null, problem: refused }])).toEqual([
    'kaldvik-2 reports: This node was removed.',
  ])
  const silent = { url: urlOf('kaldvik-3'), view: null, problem: new Error('no response within 3 s') }
  expect(differences(view, [silent])).toEqual([
    'kaldvik-3 is unreachable from this machine: no response within 3 s',
  ])
  view.members[2]!.state = 'unreachable'
  expect(differences(view, [silent])).toEqual([])
})

test('those that the login knows are asked, then those that they name', async () => {
  const asked: string[] = []
  const at = (url: string) => {
    asked.push(url)
    const name = names.find((each) => urlOf(each) === url)
    return { cluster: { status: { query: async () => answer(name ?? '').view } } }
  }
  const profile = { urls: [urlOf('kaldvik-2')] }
  const answers = await askAll({ profile, at } as unknown as Parameters<typeof askAll>[0])
  expect(asked.toSorted()).toEqual(names.map(urlOf))
  expect(answers.every(({ view }) => view !== null)).toBe(true)
})
