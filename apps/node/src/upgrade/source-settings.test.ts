import { expect, test, vi } from 'vitest'
import type { WireRecord } from '../edge/link/protocol.ts'
import { inviteEdge, TestEdge } from '../services/network/edges/feed/replicator-fixture.ts'
import { owner, storedDirectory } from '../state/machine-fixture.ts'
import { SourceSite } from '../state/source-fixture.ts'
import { sourceOf } from '../state/sources.ts'
import { upgradeState } from './upgrade.ts'

const device = { can: ['post', 'device'], networks: ['10.0.0.1'] }
const ack = { withinMs: 60_000, from: 'any' }
const alarmRule = { ack, minPriority: 'high' }
const rules = [{ when: { contains: ['on battery'] }, do: 'ring' }]

test('the settings of a source become its row, and keep their version', () => {
  using site = new SourceSite()
  const ward = site.channel('ward', { by: owner })
  const [ups, bare, script] = [
    site.program('ups', [ward], device),
    site.program('bare', [ward], device),
    site.program('script', [ward]),
  ]
  site.db.exec('DELETE FROM source')
  const snmpUser = { view: { name: 'ups', auth: 'sha', priv: null }, sealed: 'sealed' }
  const former = {
    [`alarms.source.${ups}`]: { rules, presets: ['ups-mib'], keysSpanTopics: false },
    [`alarms.rule.${ups}`]: alarmRule,
    [`heartbeat.${ups}`]: { everyMs: 60_000, setAt: 5 },
    [`program.channels.${ups}`]: [ward],
    [`snmp.user.${ups}`]: snmpUser,
    [`alarms.rule.${script}`]: null,
    [`heartbeat.${script}`]: null,
  }
  for (const [key, value] of Object.entries(former))
    site.db
      .prepare('INSERT INTO setting (key, value, version, updatedAt) VALUES (?, ?, 3, 7)')
      .run(key, JSON.stringify(value))
  upgradeState(site.db)
  site.machine.load()
  expect(sourceOf(site.directory, ups)).toEqual({
    ...{ version: 3, rules, presets: ['ups-mib'], keysSpanTopics: false, isLog: true, alarmRule },
    hasRung: false,
    ...{ heartbeatEveryMs: 60_000, heartbeatSetAt: 5, channels: [ward], snmpUser, routes: [] },
  })
  expect(sourceOf(site.directory, bare)).toMatchObject({
    version: 0,
    keysSpanTopics: true,
    isLog: true,
    channels: null,
  })
  expect(sourceOf(site.directory, script)).toMatchObject({
    alarmRule: null,
    heartbeatEveryMs: null,
    heartbeatSetAt: 7,
  })
  expect(sourceOf(site.directory, script).isLog).toBeUndefined()
  expect([...site.directory.settings.keys()].filter((key) => key in former)).toEqual([])
  expect(site.attempt('source.setRules', { program: ups, version: 2, presets: [] })).toBe('conflict')
  expect(site.attempt('source.setRules', { program: ups, version: 3, presets: [] })).toBe('done')
})

test('a new device is a log only if staff say so, or if a member will make it one at its update', () => {
  using site = new SourceSite()
  const ward = site.channel('ward', { by: owner })
  site.setVersion('0.5.0')
  const during = site.program('during', [ward], device)
  site.setVersion('0.6.0')
  const [after, chosen] = [
    site.program('after', [ward], device),
    site.program('chosen', [ward], { ...device, isLog: true, encoding: 'latin1' }),
  ]
  upgradeState(site.db)
  const { sources } = storedDirectory(site.db)
  expect([during, after, chosen].map((id) => sources.get(id).isLog)).toEqual([true, undefined, true])
  expect(sources.get(chosen).encoding).toBe('latin1')
})

/** A device with every setting, and an edge node that reports this version. */
function replicated(edgeVersion: string, ownRules: object[]) {
  const core = new SourceSite()
  core.setVersion('0.6.0')
  const ward = core.channel('ward', { by: owner })
  const program = core.program('ups', [ward], device)
  core.run('source.setRules', {
    program,
    rules: ownRules,
    encoding: 'latin1',
    examples: [{ text: 'On battery' }],
  })
  core.run('token.setAlarmRule', { program, alarmRule })
  core.run('token.setHeartbeat', { program, expectEveryMs: 60_000 })
  inviteEdge(core)
  const edge = new TestEdge(core)
  const position = edge.state.place.bind(edge.state)
  edge.state.place = () => ({ ...position(), edgeVersion })
  const store = vi.spyOn(edge.state, 'store')
  const records = (): WireRecord[] => store.mock.calls.flat(2).flatMap((frame) => frame.records ?? [])
  const stack = new DisposableStack()
  for (const each of [core, edge]) stack.use(each)
  return Object.assign(stack, { core, edge, ward, program, records })
}

test.each([
  ['0.5.0', { isLog: true }],
  ['0.6.0', { encoding: 'latin1' }],
])('an edge node stores the source that a core of %s sends, and its changes', (version, expected) => {
  // The records for an edge node of a version are also those that a core of that version sends.
  using site = replicated(version, rules)
  const { core, edge, ward, program } = site
  const stored = () => {
    edge.follow(100, version)
    return sourceOf(storedDirectory(edge.machine.db), program)
  }
  expect(stored()).toEqual({
    ...{ version: 0, rules, presets: [], keysSpanTopics: false, alarmRule, snmpUser: null, ...expected },
    hasRung: false,
    ...{ heartbeatEveryMs: 60_000, heartbeatSetAt: sourceOf(core.directory, program).heartbeatSetAt },
    ...{ channels: [ward], routes: [{ id: ward, name: 'ward', maySend: true }] },
  })
  expect(edge.effects).toContainEqual({ e: 'changed', kind: 'source', id: program })
  core.run('token.setHeartbeat', { program, expectEveryMs: null })
  expect(stored()).toMatchObject({ rules, heartbeatEveryMs: null })
  core.run('channel.removeMembers', { id: ward, members: [program], groups: [] })
  expect(stored()).toMatchObject({ rules: [], alarmRule: null, routes: [] })
})

test('an edge node of 0.5.0 receives no rule that it would apply to more input', () => {
  const quiet = { when: { contains: ['test'] }, do: 'post' }
  using site = replicated('0.5.0', [
    { when: { maxSeverity: 'normal' }, do: 'ignore' },
    quiet,
    { when: { maxSeverity: 'high' }, do: 'ring', priority: 'normal' },
    { when: { contains: ['door'] }, do: 'ignore' },
    { when: {}, do: 'ring', delayMs: 5000, ack: { ...ack, from: 'all', eachRole: true, onShift: true } },
  ])
  site.edge.follow(100)
  const sent = site
    .records()
    .flatMap(([kind, values]) =>
      kind === 'setting' && values[0] === `alarms.source.${site.program}`
        ? [JSON.parse(String(values[1]))]
        : [],
    )
  expect(sent).toEqual([
    {
      rules: [quiet, { when: {}, do: 'ring', ack: { ...ack, from: 'all' } }],
      presets: [],
      keysSpanTopics: false,
    },
  ])
  expect(site.records().map(([kind]) => kind)).not.toContain('source')
})
