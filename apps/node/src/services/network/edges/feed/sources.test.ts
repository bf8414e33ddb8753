import { expect, test } from 'vitest'
import { idOf, owner } from '../../../../state/machine-fixture.ts'
import { SourceSite } from '../../../../state/source-fixture.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

const wording = (id: string) => ({ id, rule: 'rule', text: `Text ${id}` })

test('an edge node receives the wordings of the sources that it serves, once and without their texts', () => {
  using core = new SourceSite()
  core.setVersion('0.6.0')
  core.machine.startRun('run')
  const [ward, office] = [core.channel('ward', { by: owner }), idOf('c', 1)]
  const [near, far] = [core.program('near', [ward]), core.program('far', [office])]
  core.run('edge.invite', {
    id: edgeId,
    name: 'site',
    hash: 'site',
    lifeMs: 9e9,
    channels: [ward],
    days: null,
  })
  const change = (program: string, confirm: string[], withdraw: string[] = []) =>
    core.run('source.setWordings', { program, confirm: confirm.map(wording), withdraw })
  using edge = new TestEdge(core)
  const { directory } = edge.machine.machine
  /** @returns the wordings that a new link has carried */
  const reconnect = () => {
    edge.cut()
    edge.follow(100)
    const changes = edge.effects.splice(0).filter((effect) => effect.e === 'changed')
    for (const { kind, id, members } of changes) directory.refresh(kind, id, members)
    return changes.filter(({ kind }) => kind === 'wording').map(({ id }) => id)
  }
  change(near, ['a', 'b'])
  change(far, ['c'])
  expect(reconnect()).toEqual([`${near} a`, `${near} b`])
  expect(directory.wordings.of(near).get('a')).toMatchObject({ rule: 'rule', text: '' })

  change(near, ['d'], ['a'])
  change(far, ['e'])
  core.add(ward, [idOf('p', 3)])
  expect(reconnect().sort()).toEqual([`${near} a`, `${near} d`])
  expect([...directory.wordings.of(near).keys()]).toEqual(['b', 'd'])

  core.add(ward, [far])
  expect(reconnect()).toEqual([`${far} c`, `${far} e`])
})
