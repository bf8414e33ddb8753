import { type Feature, features } from '@holdfast/api/contract/features'
import { expect, test } from 'vitest'
import { version } from '../platform/version.ts'
import type { NodeRecord } from './directory.ts'
import { coreSupports, supports } from './feature-gates.ts'
import { Settings } from './settings/settings.ts'

const nodesOf = (...versions: string[]) =>
  new Map(versions.map((each, n) => [`n_${n}`, { version: each } as NodeRecord]))

test.each([
  ['0.4.0', false],
  ['0.5.0-rc.1', false],
  ['0.5.0', true],
  ['0.6.0-rc.1', true],
  ['0.10.0', true],
  ['', true],
])('every gate gives version "%s" a feature of 0.5.0: %s', (other, expected) => {
  expect(supports(other, 'currentRules')).toBe(expected)
  expect(coreSupports({ nodes: nodesOf(version, other) }, 'currentRules')).toBe(expected)
  const settings = new Settings()
  settings.load('followed', { value: JSON.stringify(other), version: 1 })
  expect(coreSupports({ nodes: nodesOf(''), settings }, 'currentRules')).toBe(expected)
})

test('this version supports every feature; for a release candidate, the new rows must name it', () => {
  expect((Object.keys(features) as Feature[]).filter((each) => !supports(version, each))).toEqual([])
})
