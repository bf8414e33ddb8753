import { expect, test } from 'vitest'
import { owner } from '../../../state/machine-fixture.ts'
import { SourceSite } from '../../../state/source-fixture.ts'
import { demandFreeAddresses } from './source-addresses.ts'

function withUps() {
  const site = new SourceSite()
  const [north, south] = [site.channel('north', { by: owner }), site.channel('south', { by: owner })]
  const ups = site.program('ups', [north], { can: ['post', 'device'], networks: ['10.0.1.7', 'fd00::/64'] })
  site.program('script', [north], { networks: ['10.0.2.0/24'] })
  const isFree = (network: string, { id = 'new', channel = south } = {}) => {
    try {
      demandFreeAddresses(site.directory, { id, networks: [network], channels: [channel] })
      return true
    } catch (error) {
      expect(error).toMatchObject({
        code: 'conflict',
        message: expect.stringContaining(`ups already uses ${network}`),
      })
      return false
    }
  }
  return Object.assign(site, { north, south, ups, isFree })
}

test.each([
  ['10.0.1.7', false],
  ['10.0.1.0/24', false],
  ['FD00:0::5', false],
  ['10.0.1.8', true],
  ['10.0.2.1', true],
])('%s is free for a second source: %s', (network, isFree) => {
  using site = withUps()
  expect(site.isFree(network)).toBe(isFree)
})

test('a source keeps its own address, and a revoked one releases it', () => {
  using site = withUps()
  expect(site.isFree('10.0.1.0/24', { id: site.ups })).toBe(true)
  site.run('token.revoke', { program: site.ups })
  expect(site.isFree('10.0.1.7')).toBe(true)
})

test('sources at different sites may have the same address', () => {
  using site = withUps()
  const addSite = (name: string, channel: string) => {
    site.run('edge.invite', {
      id: site.newId('e'),
      name,
      hash: name,
      lifeMs: 9e9,
      channels: [channel],
      days: null,
    })
    site.db.exec('UPDATE edge SET key = name')
    site.machine.load()
  }
  addSite('north', site.north)
  expect(site.isFree('10.0.1.7')).toBe(false)
  addSite('south', site.south)
  expect([site.isFree('10.0.1.7'), site.isFree('10.0.1.7', { channel: site.north })]).toEqual([true, false])
})
