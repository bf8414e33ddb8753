import { sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { expect, test } from 'vitest'
import { owner } from '../machine-fixture.ts'
import { anna, SourceSite } from '../source-fixture.ts'
import { demandSourceSupport, sourceOf } from '../sources.ts'

const wording = (id: string) => ({ id, rule: 'rule', text: `Text ${id}` })

function withSource() {
  const site = new SourceSite()
  site.setVersion('0.6.0')
  const ward = site.channel('ward', { by: owner })
  const program = site.program('panel', [ward])
  const events = (action: string) =>
    site.db
      .prepare<[string], string>('SELECT event FROM audit_event WHERE action = ? ORDER BY seq')
      .pluck()
      .all(action)
      .map((event) => JSON.parse(event).detail)
  const ids = () => [...site.directory.wordings.of(program).keys()].sort()
  return Object.assign(site, { ward, panel: program, details: events, wordingIds: ids })
}

test('wordings are confirmed and withdrawn once, by those who may edit rules', () => {
  using site = withSource()
  const change = { program: site.panel, confirm: [wording('a'), wording('b'), wording('a')], withdraw: [] }
  expect(site.attempt('source.setWordings', change, anna)).toBe('forbidden')
  site.run('source.setWordings', change)
  site.run('source.setWordings', change)
  site.run('source.setWordings', { ...change, withdraw: ['a', 'unknown'] })
  site.machine.load()
  expect([...site.directory.wordings.of(site.panel).values()]).toMatchObject([
    { ...wording('b'), confirmedBy: owner.id },
  ])
  expect(site.details('token.wordings-changed')).toEqual([
    { name: 'panel', confirmed: 2, withdrawn: 0 },
    { name: 'panel', confirmed: 0, withdrawn: 1 },
  ])
  site.run('person.eraseAndKeepName', { id: site.panel })
  expect(site.attempt('source.setWordings', change)).not.toBe('done')
  expect(site.wordingIds()).toEqual([])
})

test('a change that exceeds the limit of wordings stores neither wordings nor rules', () => {
  using site = withSource()
  const confirm = Array.from({ length: sourceRuleLimits.wordings - 1 }, (_, n) => wording(String(n)))
  site.run('source.setWordings', { program: site.panel, confirm, withdraw: [] })
  const change = { program: site.panel, presets: ['ups-mib'], wordings: [wording('a'), wording('b')] }
  expect(site.attempt('source.setRules', change)).toBe('too-many')
  expect([
    site.directory.wordings.has(site.panel, 'a'),
    sourceOf(site.directory, site.panel).presets,
  ]).toEqual([false, []])
  site.run('source.setRules', { ...change, wordings: [wording('a')] })
  expect(site.directory.wordings.has(site.panel, 'a')).toBe(true)
})

test('the log setting, the encoding and the examples are stored and audited', () => {
  using site = withSource()
  const settings = { isLog: true, encoding: 'latin1', examples: [{ text: 'CODE BLUE' }] }
  site.run('source.setRules', { program: site.panel, ...settings })
  site.run('source.setRules', { program: site.panel, ...settings })
  site.run('source.setRules', { program: site.panel, isLog: false, version: 1 })
  expect(sourceOf(site.directory, site.panel)).toMatchObject({ ...settings, isLog: false, version: 2 })
  expect(site.details('token.rules-changed')).toEqual([
    { name: 'panel', isLog: true, encoding: 'latin1', exampleCount: 1 },
    { name: 'panel', isLog: false },
  ])
})

test("a rule can choose only one of the source's channels", () => {
  using site = withSource()
  const to = (channel: string) => ({ program: site.panel, rules: [{ when: {}, do: 'ring', channel }] })
  expect(site.attempt('source.setRules', to(site.channel('other')))).toBe('bad-request')
  expect(site.attempt('source.setRules', to(site.ward))).toBe('done')
})

test('a rule that the previous release lacks waits for the edge nodes that serve its source', () => {
  using site = withSource()
  site.run('edge.invite', {
    id: site.newId('e'),
    name: 'far',
    hash: 'far',
    lifeMs: 9e9,
    channels: null,
    days: null,
  })
  const change = { program: site.panel, rules: [{ when: { maxSeverity: 'normal' }, do: 'post' }] }
  for (const [version, result] of [
    ['0.5.0', 'conflict'],
    ['0.6.0', 'done'],
  ]) {
    site.db.prepare("UPDATE edge SET key = 'key', version = ?").run(version)
    site.machine.load()
    expect(site.attempt('source.setRules', change)).toBe(result)
  }
})

test('while a member runs the previous release, the new settings are refused before the log and ignored in it', () => {
  using site = withSource()
  site.setVersion('0.5.0')
  const change = { isLog: true, wordings: [wording('a')] }
  const delayed = { rules: [{ when: {}, do: 'ring' as const, delayMs: 5000 }] }
  for (const each of [change, delayed])
    expect(() => demandSourceSupport(site.directory, each)).toThrow('has been updated')
  site.run('source.setRules', { program: site.panel, ...change })
  expect(
    site.attempt('source.setWordings', { program: site.panel, confirm: change.wordings, withdraw: [] }),
  ).toBe('internal')
  expect([sourceOf(site.directory, site.panel).version, site.wordingIds()]).toEqual([0, []])
})
