import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../test/effort.ts'
import { TestMachine } from '../../state/machine-fixture.ts'
import { type Rotation, stateIn } from '../../state/rotation.ts'
import { leaderStep, memberStep } from './rotation-steps.ts'

const authority = (digits: string) => digits.repeat(32)
const old = authority('00')

/** One node: what is on its disk survives a crash, the rest does not. */
interface Node {
  id: string
  /** The authority's file, written at once. */
  disk: { authority: string; former: string | null }
  /** Authority of its own certificate; etcd reads that file for each connection. */
  shows: string
  /** Authorities that its etcd read at its start; null: it does not run. */
  accepts: string[] | null
  /** What is left of a step that was begun. */
  parts: (() => void)[]
  /** The state as it was last told. */
  seen: Rotation | null
}

/** Members that replace their authority over the real state machine, with certificates reduced to who issued them. */
class Model implements Disposable {
  readonly #machine = new TestMachine().setUp()
  readonly nodes: Node[]
  readonly bridges = new Map<string, string>()
  leader = 0
  #made = 0

  constructor(size: number) {
    this.nodes = Array.from({ length: size }, (_, i) => ({
      id: `n_${i + 1}`,
      disk: { authority: old, former: null },
      shows: old,
      accepts: [old],
      parts: [],
      seen: null,
    }))
    for (const { id } of this.nodes.slice(1))
      this.#machine.db
        .prepare("INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES (?, ?, 'f', 'c', 0)")
        .run(id, id)
    this.#machine.machine.load()
    this.#machine.machine.directory.load()
  }

  get rotation(): Rotation | null {
    return this.#machine.machine.directory.settings.get('interconnect')
  }

  connected(a: Node, b: Node): boolean {
    const accepts = (by: Node, shown: string) =>
      by.accepts?.some((id) => id === shown || id === this.bridges.get(shown)) === true
    return a === b ? a.accepts !== null : accepts(a, b.shows) && accepts(b, a.shows)
  }

  reached(from: Node): Node[] {
    return this.nodes.filter((node) => this.connected(from, node))
  }

  /** A node that reaches a majority; the preferred one, if it does. */
  leads(): Node | null {
    const preferred = this.nodes.slice(this.leader).concat(this.nodes.slice(0, this.leader))
    return preferred.find((node) => this.reached(node).length > this.nodes.length / 2) ?? null
  }

  propose(name: string, payload: object): void {
    this.#machine.control(name, payload)
  }

  crash(node: Node): void {
    node.accepts = null
    node.parts = []
  }

  start(node: Node): void {
    if (node.accepts !== null) return
    // An adoption that was cut off is completed.
    node.shows = node.disk.authority
    node.accepts = acceptedBy(node.disk)
  }

  /** One step of a step: each part can be the last one before a crash. */
  member(node: Node): void {
    if (node.accepts === null) return
    const part = node.parts.shift()
    if (part !== undefined) {
      part()
      return
    }
    const leader = this.leads()
    const isIn = leader !== null && this.connected(node, leader)
    if (!isIn) {
      this.heal(node)
      return
    }
    node.seen = this.rotation
    const { seen } = node
    const step = memberStep({
      rotation: seen,
      state: seen === null ? 'waiting' : stateIn(seen, node.id),
      shows: node.shows,
      hasKey: true,
      votes: true,
      accepts: node.accepts,
    })
    if (step === 'take') this.take(node, seen?.id ?? '')
    else if (step === 'restart') this.restart(node)
    else if (step !== 'none') this.propose('interconnect.step', { id: seen?.id, node: node.id, event: step })
  }

  /** The key comes over the peer link, from anybody who is there and has it. */
  take(node: Node, id: string): void {
    const giver = this.nodes.find((each) => each.accepts !== null && each.disk.authority === id)
    const isOwn = this.makers.get(id) === node.id
    if (giver === undefined && !isOwn) return
    const former = giver === undefined ? (this.bridges.get(id) ?? null) : giver.disk.former
    node.parts = [
      () => {
        node.disk = { authority: id, former }
      },
      () => {
        node.shows = id
      },
    ]
  }

  restart(node: Node): void {
    node.parts = [
      () => {
        node.disk = { ...node.disk, former: null }
      },
      () => {
        node.accepts = acceptedBy(node.disk)
      },
    ]
  }

  /** Its etcd finds no leader. */
  heal(node: Node): void {
    const other = this.nodes.find(
      ({ accepts, disk, seen }) =>
        accepts !== null &&
        disk.authority === seen?.id &&
        disk.authority !== node.disk.authority &&
        seen.no >= (node.seen?.no ?? 0),
    )
    if (other === undefined) return
    this.take(node, other.disk.authority)
    node.parts.push(() => {
      node.accepts = acceptedBy(node.disk)
    })
  }

  readonly makers = new Map<string, string>()

  make(leader: Node): string {
    this.#made += 1
    const id = authority(this.#made.toString(16).padStart(2, '0'))
    this.makers.set(id, leader.id)
    this.bridges.set(id, leader.disk.authority)
    return id
  }

  lead(isPatienceOver: boolean): void {
    const leader = this.leads()
    const { rotation } = this
    if (leader === null) return
    const isHeld = this.nodes.some(
      (node) =>
        node.accepts !== null &&
        (node.disk.authority === rotation?.id || this.makers.get(rotation?.id ?? '') === node.id),
    )
    const step = leaderStep({
      rotation,
      isDue: rotation === null,
      isKeyLost: !isHeld,
      isPatienceOver,
      nodeId: leader.id,
      members: this.nodes.map((node) => ({
        nodeId: node.id,
        state: rotation === null ? 'waiting' : stateIn(rotation, node.id),
        votes: true,
        alive: this.connected(leader, node),
      })),
    })
    if (step.do === 'begin') {
      const id = leader.disk.former === null ? this.make(leader) : leader.disk.authority
      this.propose('interconnect.begin', { id, urgent: false })
    } else if (step.do === 'ask') {
      const left = this.reached(leader).filter((node) => node.id !== step.node)
      expect(left.length).toBeGreaterThan(this.nodes.length / 2)
      this.propose('interconnect.step', { id: rotation?.id, node: step.node, event: 'ask' })
    } else if (step.do === 'miss')
      this.propose('interconnect.step', { id: rotation?.id, node: step.node, event: 'miss' })
    else if (step.do === 'end') this.propose('interconnect.end', { id: rotation?.id })
    else if (step.do === 'hand-over') this.leader = (this.nodes.indexOf(leader) + 1) % this.nodes.length
  }

  [Symbol.dispose](): void {
    this.#machine[Symbol.dispose]()
  }
}

const acceptedBy = ({ authority: id, former }: Node['disk']) => (former === null ? [id] : [id, former])

/** What happens, by how often. */
const weights = { member: 14, lead: 4, elect: 1, crash: 1, start: 2, miss: 1 }
/** [what, which node] */
const happening = fc.tuple(
  fc.constantFrom(
    ...Object.entries(weights).flatMap(([what, weight]) => Array.from({ length: weight }, () => what)),
  ),
  fc.nat({ max: 4 }),
)

test('the authority is replaced through crashes at any point and changes of leader, and no two nodes lose each other', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(3, 5),
      fc.array(happening, { minLength: 80, maxLength: 160 }),
      (size, happenings) => {
        using model = new Model(size)
        const { nodes } = model
        for (const [what, which] of happenings) {
          const node = nodes[which % size] as Node
          if (what === 'member') model.member(node)
          else if (what === 'crash') model.crash(node)
          else if (what === 'start') model.start(node)
          else if (what === 'elect') model.leader = which % size
          else model.lead(what === 'miss')
          const { rotation } = model
          const there = nodes.filter(
            ({ id, accepts }) => accepts !== null && (rotation === null || stateIn(rotation, id) !== 'away'),
          )
          for (const a of there) for (const b of there) expect(model.connected(a, b)).toBe(true)
        }
        for (const node of nodes) model.start(node)
        for (let round = 0; round < 60; round += 1) {
          model.lead(false)
          for (const node of nodes) model.member(node)
        }
        const { rotation } = model
        expect(rotation?.state).toBe('done')
        for (const node of nodes) expect(node).toMatchObject({ shows: rotation?.id, accepts: [rotation?.id] })
      },
    ),
    { numRuns: cases(200), endOnFailure: true },
  )
})

const facts = {
  rotation: { state: 'running', urgent: false },
  isDue: false,
  isKeyLost: false,
  isPatienceOver: false,
  nodeId: 'n_1',
} as const
const member = (nodeId: string, state: 'adopted' | 'waiting' | 'switched', alive = true) => ({
  nodeId,
  state,
  alive,
  votes: true,
})

test('with two voters no etcd starts again, unless it is urgent', () => {
  const members = [member('n_1', 'adopted'), member('n_2', 'adopted')]
  expect(leaderStep({ ...facts, members })).toEqual({ do: 'wait', for: 'quorum' })
  const urgent = { ...facts, rotation: { state: 'running', urgent: true } } as const
  expect(leaderStep({ ...urgent, members })).toEqual({ do: 'ask', node: 'n_2' })
  expect(leaderStep({ ...urgent, members: [member('n_1', 'adopted'), member('n_2', 'switched')] })).toEqual({
    do: 'hand-over',
  })
})

test('a node that is away is waited for; when it is urgent, the others go on at once', () => {
  const members = [member('n_1', 'adopted'), member('n_2', 'adopted'), member('n_3', 'waiting', false)]
  expect(leaderStep({ ...facts, members })).toEqual({ do: 'wait', for: 'absent' })
  const urgent = { ...facts, rotation: { state: 'running', urgent: true } } as const
  expect(leaderStep({ ...urgent, members })).toEqual({ do: 'miss', node: 'n_3' })
})

test('regression: the last node does not restart its etcd while a removed node still has a vote', () => {
  const facts = {
    ...{
      rotation: { state: 'running', urgent: true },
      isDue: false,
      isKeyLost: false,
      isPatienceOver: false,
    },
    ...{ nodeId: 'n_1', members: [{ nodeId: 'n_1', state: 'adopted', votes: true, alive: true }] },
  } as const
  expect(leaderStep({ ...facts, hasFormerVoter: true })).toEqual({ do: 'wait', for: 'quorum' })
  expect(leaderStep({ ...facts, hasFormerVoter: false })).toEqual({ do: 'ask', node: 'n_1' })
})
