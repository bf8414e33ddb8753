import { expect, test } from 'vitest'
import { systemActor } from '../../state/commands.ts'
import { inviteKeyHolder } from './key-holder.ts'

/** People have named the nodes from 1, and the pods count from 0. */
function leader(active: string[]) {
  const nodes = [0, 1, 2].map((n) => ({
    id: `n${n}`,
    name: `pod-${n + 1}`,
    address: `pod-${n}.svc`,
    raftPort: 7446,
  }))
  const removed: string[] = []
  const parts = {
    core: {
      directory: { nodes: new Map(nodes.map((node) => [node.id, node])) },
      proposer: { propose: async () => 0 },
    },
    cluster: { attendance: { isThere: (id: string) => active.includes(id) } },
    members: { remove: async (id: string) => void removed.push(id) },
  }
  const ask = (pod: string) =>
    inviteKeyHolder(parts as never, { nodeName: pod, address: `${pod}.svc`, raftPort: 7446 }, systemActor)
  return { ask, removed }
}

test('an empty node replaces the member at its address, not the one with its name', async () => {
  const { ask, removed } = leader(['n0'])
  expect(await ask('pod-2')).toMatchObject({ nodeName: 'pod-3' })
  expect(removed).toEqual(['n2'])
})

test('a new node whose name is taken gets another, and replaces nobody', async () => {
  const { ask, removed } = leader(['n0', 'n1'])
  expect(await ask('pod-3')).toMatchObject({ nodeName: 'pod-3-2' })
  expect(removed).toEqual([])
})

test('an active member is not replaced', async () => {
  const { ask, removed } = leader(['n0', 'n1', 'n2'])
  await expect(ask('pod-1')).rejects.toMatchObject({ code: 'busy' })
  expect(removed).toEqual([])
})
