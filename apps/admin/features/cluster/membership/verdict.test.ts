import type { ClusterMember } from '@holdfast/api/contract/cluster'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { cluster, member } from './cluster-fixture.ts'
import { joinStep } from './join/join-steps.ts'
import { waitingNodes } from './join/waiting-nodes.ts'
import { placeSchema } from './place.ts'
import { faultsOf, formatSkew, verdictOf } from './verdict.ts'

describe('the verdict on a cluster', () => {
  it('is not healthy while the shared address has a problem', () => {
    const view = cluster([member('a'), member('b'), member('c')])
    const lookWith = (...holders: string[]) => verdictOf(view, { holders, problems: ['A problem.'] }).look
    expect([lookWith(), lookWith('a'), lookWith('a', 'b')]).toEqual(['danger', 'warning', 'danger'])
    expect(verdictOf(view, { holders: [], problems: [] }).title).toBe('Online')
  })

  it('is good only with every voter there, in one state, and one to spare', () => {
    const three = [member('a'), member('b'), member('c')]
    expect(verdictOf(cluster(three)).look).toBe('success')
    expect(verdictOf(cluster(three.slice(0, 2))).look).toBe('warning')
    expect(verdictOf(cluster([three[0]!, three[1]!, member('c', { clockSkewMs: 60_000 })])).look).toBe(
      'warning',
    )
  })

  it('names what makes messages slow', () => {
    const slow = 'Messages take 527 ms: b and c confirm slowly.'
    const pace = { ackMs: 527, stages: null, members: [], slow }
    const view = cluster([member('a'), member('b'), member('c')], { pace })
    expect(verdictOf(view)).toMatchObject({ look: 'warning', text: slow })
  })

  it('calls out what is worst', () => {
    const lost = cluster([
      member('a'),
      member('b', { state: 'unreachable' }),
      member('c', { state: 'unreachable' }),
    ])
    expect(verdictOf(lost).title).toContain('Read-only')
    const fragile = cluster([member('a'), member('b'), member('c', { state: 'unreachable' })])
    expect(verdictOf(fragile)).toMatchObject({ look: 'danger', title: '1 voter is unavailable' })
    const diverged = cluster([member('a'), member('b'), member('c', { state: 'diverged' })])
    expect(verdictOf(diverged).title).toBe('State diverged on c')
    const undecided = cluster([member('a', { self: true }), member('b', { chainAgrees: false })])
    expect(verdictOf(undecided)).toMatchObject({ look: 'danger', title: 'b and a have different states' })
  })

  it('regression: does not call a member busy that died while it joined', () => {
    const joining = (link: boolean) => {
      const late = member('d', { state: 'joining', contact: { raft: false, link } })
      const view = cluster([member('a'), member('b'), member('c'), late])
      return { title: verdictOf(view).title, faults: faultsOf(view, late).length }
    }
    expect(joining(true)).toEqual({ title: 'd is catching up', faults: 0 })
    expect(joining(false)).toEqual({ title: 'Waiting for d to connect', faults: 1 })
  })

  it('names every fault of a member once', () => {
    const view = cluster([member('a')])
    expect(faultsOf(view, member('a'))).toEqual([])
    const bad = member('b', { version: '2.0.0', clockSkewMs: -90_000, chainAgrees: false })
    expect(faultsOf(view, bad)).toHaveLength(3)
  })

  it('shows a clock difference with its sign', () => {
    expect([0, 40, -400, 64_000].map(formatSkew)).toEqual(['+0.0 s', '+0.0 s', '−0.4 s', '+64 s'])
  })
})

it('a node that joins goes through its steps', () => {
  const at = (state?: ClusterMember['state']) =>
    joinStep(cluster(state === undefined ? [] : [member('n', { state })]), 'n')
  expect(
    [undefined, 'unreachable', 'joining', 'restoring', 'online'].map((state) => at(state as never)),
  ).toEqual([0, 1, 1, 2, 4])
})

it('nodes that wait for their set-up are listed once, with all their addresses', () => {
  const peer = {
    nodeId: 'p',
    name: 'new',
    facility: '',
    addresses: ['10.0.0.9'],
    port: 7443,
    origin: 'mdns',
    verified: true,
    lastSeenAt: 5,
    self: false,
    setUp: false,
  }
  const found = waitingNodes([
    peer,
    { ...peer, origin: 'beacon', addresses: ['10.0.0.9', 'fd00::9'], lastSeenAt: 7 },
    { ...peer, nodeId: 'q', setUp: true },
    { ...peer, nodeId: 's', self: true },
  ])
  expect(found).toMatchObject([{ key: 'p', addresses: ['10.0.0.9', 'fd00::9'], lastSeenAt: 7 }])
})

describe('the address of a new node', () => {
  it('is read as people write it', () => {
    expect(placeSchema.parse('10.0.0.2')).toEqual({ address: '10.0.0.2', port: 7443 })
    expect(placeSchema.parse(' https://node-2.lan:8443/setup ')).toEqual({
      address: 'node-2.lan',
      port: 8443,
    })
    expect(placeSchema.parse('[fd00::2]:7444')).toEqual({ address: 'fd00::2', port: 7444 })
    expect(placeSchema.parse('fd00::2')).toEqual({ address: 'fd00::2', port: 7443 })
  })

  it('is refused with a word when it is none, whatever it is', async () => {
    for (const text of ['', 'a b', '10.0.0.2:99999', '[fd00::2', 'x'.repeat(300)])
      expect(placeSchema.safeParse(text).error?.issues[0]?.message).toMatch(/^Enter an address such as/)
    await fc.assert(
      fc.property(fc.string({ maxLength: 60 }), (text) => {
        expect(placeSchema.safeParse(text).error?.issues.length ?? 1).toBe(1)
      }),
    )
  })
})
