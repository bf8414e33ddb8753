import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { nextStep } from './next-step.ts'
import { listedNodes } from './own-setup.ts'

const joinKey = 'k'.repeat(32)
const facility = { facility: 'Mill', owner: 'olga', password: 'secret', publicNames: [], joinKey }
const other = fc.record({
  url: fc.webUrl(),
  state: fc.constantFrom('facility' as const, 'empty' as const, 'unreachable' as const),
})
const facts = fc.record({
  setup: fc.constantFrom(null, { joinKey }, facility),
  others: fc.array(other, { maxLength: 4 }),
  isFirst: fc.boolean(),
  newestBackup: fc.constantFrom(null, '/backups/mill.hfbackup'),
})

test('a facility is created, or left to a person, exactly when nothing suggests that one exists', async () => {
  const property = fc.property(facts, (each) => {
    const isNew = each.others.every(({ state }) => state === 'empty') && each.newestBackup === null
    const step = nextStep(each)
    expect(step.do === 'create').toBe(isNew && each.isFirst && each.setup === facility)
    expect(step.do === 'await-set-up').toBe(isNew && each.setup !== facility)
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

test('a node with the key joins any node that has a facility, whatever the others say', () => {
  const others = [
    { url: 'https://a', state: 'unreachable' as const },
    { url: 'https://b', state: 'facility' as const },
  ]
  const known = { others, isFirst: true, newestBackup: '/backups/mill.hfbackup' }
  expect(nextStep({ ...known, setup: facility })).toEqual({ do: 'join', urls: ['https://b'], joinKey })
  expect(nextStep({ ...known, setup: null })).toMatchObject({ do: 'wait' })
})

test('a node finds itself in the list by its address and port', () => {
  const clusterNodes = ['A.example.lan.', 'a.example.lan:7453', '[fd00::1]:443', 'fd00::2']
  expect(listedNodes({ setupFile: null, clusterAddress: 'a.example.lan', clusterNodes }, 7443)).toEqual([
    { host: 'a.example.lan', port: 7443, isSelf: true },
    { host: 'a.example.lan', port: 7453, isSelf: false },
    { host: 'fd00::1', port: 443, isSelf: false },
    { host: 'fd00::2', port: 7443, isSelf: false },
  ])
})
