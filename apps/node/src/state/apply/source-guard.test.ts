import { heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import { mayDisconnect, type SourceFacts } from '@holdfast/api/contract/permissions/sources'
import { describe, expect, test } from 'vitest'
import { unassignedChannels } from '../../services/messaging/tokens/assignment-alerts.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { clearingFields, shelvingFields } from '../alarms/alarm-view.ts'
import type { Actor } from '../commands.ts'
import { contentOf, owner, rowsOf, sequenceFault, storedDirectory } from '../machine-fixture.ts'
import { assignedChannels } from '../program-channels.ts'
import { anna, helpdesk, operator, SourceSite, security } from '../source-fixture.ts'

const device = { can: ['post', 'device'], networks: ['10.0.0.1'] }
const chatBot = { can: ['read', 'post'] }
const disconnected = (by: string, source = 'panel') =>
  `${by} disconnected ${source} from this channel. No further alarms are passed on.`
const withHeartbeat = (site: SourceSite, program: string) =>
  site.run('token.setHeartbeat', { program, expectEveryMs: 60_000 })
const assigned = (site: SourceSite, id: string) =>
  assignedChannels(site.directory, site.person(id))
    .map(({ name }) => name)
    .sort()

/** The panel is in `fire` by name, or only through a group. */
function withPanel(site: SourceSite, isGrouped = false) {
  const fire = site.channel('fire', { kind: 'announcement' })
  const log = site.channel('fire-log')
  const panel = site.program('panel', isGrouped ? [log] : [fire, log], device)
  const group = site.newId('g')
  if (isGrouped) {
    site.run('group.create', { id: group, name: 'panels', description: '', members: [panel] })
    site.run('channel.addMembers', { id: fire, members: [], groups: [group], byRole: true })
    site.run('channel.setMemberRole', { id: fire, person: panel, role: 'poster', byRole: true })
  }
  return { fire, log, panel, group }
}

type Ids = ReturnType<typeof withPanel>
interface Way {
  command: string
  payload: (ids: Ids) => object
  /** Staff who may use the command. */
  by: Actor
  /** The fact by which a page hides its control from a manager. Absent: only staff have the control. */
  mark?: (site: SourceSite, ids: Ids) => SourceFacts
  isGrouped?: true
}
const ofMember: Way['mark'] = (site, { fire, panel }) =>
  site.marks.ofMember(site.record(fire), site.person(panel))
const removal = ({ fire, panel }: Ids) => ({ id: fire, members: [panel], groups: [], byRole: false })
const account = ({ panel }: Ids) => ({ id: panel })

const ways: Record<string, Way> = {
  'removing it': { command: 'channel.removeMembers', payload: removal, by: operator, mark: ofMember },
  'demoting it': {
    command: 'channel.setMemberRole',
    payload: ({ fire, panel }) => ({ id: fire, person: panel, role: 'member', byRole: false }),
    by: operator,
    mark: ofMember,
  },
  'removing its group': {
    command: 'channel.removeMembers',
    payload: ({ fire, group }) => ({ id: fire, members: [], groups: [group], byRole: false }),
    by: operator,
    mark: (site, { fire, group }) => site.marks.ofGroup(site.record(fire), group),
    isGrouped: true,
  },
  'removing it from its group': {
    command: 'group.removeMembers',
    payload: ({ panel, group }) => ({ id: group, members: [panel] }),
    by: operator,
    isGrouped: true,
  },
  'deleting its group': {
    command: 'group.remove',
    payload: ({ group }) => ({ id: group }),
    by: operator,
    isGrouped: true,
  },
  'archiving its channel': {
    command: 'channel.archive',
    payload: ({ fire }) => ({ id: fire, archived: true }),
    by: operator,
    mark: (site, { fire }) => site.marks.ofChannel(site.record(fire)),
  },
  'suspending it': { command: 'person.suspend', payload: account, by: helpdesk },
  'ending its sessions': { command: 'person.endSessions', payload: account, by: helpdesk },
  'revoking its token': {
    command: 'token.revoke',
    payload: ({ panel }) => ({ program: panel }),
    by: helpdesk,
  },
}

describe('disconnecting a source', () => {
  test.each(Object.entries(ways))('by %s is left to staff, and tells the channel', (_, way) => {
    using site = new SourceSite()
    const ids = withPanel(site, way.isGrouped)
    site.raise(ids.panel, ids.fire, 'smoke')
    const [rows, notices] = [rowsOf(site.db, ['applied']), site.notices(ids.fire)]
    const mark = way.mark?.(site, ids)
    if (mark)
      expect([anna, way.by].map(({ id }) => mayDisconnect(site.person(id), mark))).toEqual([false, true])

    expect(site.attempt(way.command, way.payload(ids), anna)).toBe('forbidden')
    expect(rowsOf(site.db, ['applied'])).toEqual(rows)
    expect(contentOf(site.directory)).toEqual(contentOf(storedDirectory(site.db)))

    site.run(way.command, way.payload(ids), way.by)
    expect(site.notices(ids.fire)).toEqual([...notices, disconnected(site.person(way.by.id).displayName)])
    const seq = site.record(ids.fire).head
    for (const t of ['edit', 'delete'])
      expect(site.perform(anna.id, ids.fire, { t, seq, ...(t === 'edit' && { body: 'x' }) })).not.toBe('done')
  })

  test('by reporting a lost edge node stays open to operators, and tells the channel', () => {
    using site = new SourceSite()
    const { fire, panel } = withPanel(site)
    const edge = site.newId('e')
    site.run('edge.invite', {
      id: edge,
      name: 'pier',
      hash: 'h',
      lifeMs: 60_000,
      channels: null,
      groups: null,
      days: 7,
    })
    site.db.prepare("UPDATE edge SET key = 'k', joinedAt = 1").run()
    site.machine.load()
    site.run('edge.shown', { edge, session: site.sessionOf(panel) })
    site.run('edge.remove', { id: edge, isLost: true }, operator)
    expect(site.notices(fire)).toEqual([disconnected('otto')])
  })

  test('by erasure tells the channel without the name', () => {
    using site = new SourceSite()
    const { fire, panel } = withPanel(site)
    site.run('person.eraseAndKeepName', { id: panel })
    expect(site.notices(fire)).toEqual([disconnected('Olga', 'an erased program')])
  })

  test.each<[string, object, ((site: SourceSite, program: string, channel: string) => unknown)?]>([
    ['an outgoing webhook', { can: ['read'], pushTo: 'https://tannoy.internal/' }],
    ['a program with a heartbeat', {}, withHeartbeat],
    ['an incoming webhook that has not rung yet', {}],
    ['a chat bot that has raised an alarm', chatBot, (site, bot, fire) => site.raise(bot, fire, 'pump')],
    ['a chat bot with a heartbeat', chatBot, withHeartbeat],
    [
      'a chat bot with an alarm rule',
      chatBot,
      (site, program) =>
        site.run('token.setAlarmRule', {
          program,
          alarmRule: { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'high' },
        }),
    ],
    ['a device that waits for a new token', device, (site, program) => site.run('token.revoke', { program })],
    ['a suspended device', device, (site, id) => site.run('person.suspend', { id })],
  ])('is refused for %s', (_, fields, prepare) => {
    using site = new SourceSite()
    const fire = site.channel('fire')
    const panel = site.program('panel', [fire], fields)
    prepare?.(site, panel, fire)
    const payload = { id: fire, members: [panel], groups: [], byRole: false }
    expect(site.attempt('channel.removeMembers', payload, anna)).toBe('forbidden')
  })

  test('is refused for a webhook, except where a manager added it', () => {
    using site = new SourceSite()
    const [fire, lounge] = [site.channel('fire'), site.channel('lounge')]
    const hook = site.program('hook', [fire])
    const remove = (id: string) =>
      site.attempt('channel.removeMembers', { id, members: [hook], groups: [], byRole: false }, anna)
    expect(site.marks.ofMember(site.record(fire), site.person(hook))).toEqual({ source: 'equipment' })
    expect(site.attempt('channel.archive', { id: fire, archived: true }, anna)).toBe('forbidden')
    expect(remove(fire)).toBe('forbidden')
    site.add(lounge, [hook], anna)
    expect([remove(fire), remove(lounge)]).toEqual(['forbidden', 'done'])
    // A request names its channel, so the second channel does not receive the alarms of the first.
    site.add(lounge, [hook])
    expect([site.notices(fire), site.notices(lounge)]).toEqual([[], ['Olga connected hook to this channel.']])
  })

  test('a manager still removes a chat bot, an unassigned device and a redundant group', () => {
    using site = new SourceSite()
    const { fire, log, panel, group } = withPanel(site, true)
    const remove = (id: string, members: string[], groups: string[] = []) =>
      site.run('channel.removeMembers', { id, members, groups, byRole: false }, anna)
    const bot = site.program('bot', [log], chatBot)
    expect(site.marks.ofMember(site.record(log), site.person(bot))).toEqual({})
    remove(log, [bot, site.program('display', [log], { can: ['read'] })])
    expect(site.notices(log).at(-1)).toBe(disconnected(site.person(anna.id).displayName, 'bot'))
    site.add(log, [bot], anna)
    expect(site.perform(bot, log, { t: 'send', body: 'Build passed' })).toBe('done')
    remove(site.channel('lounge', { members: [panel] }), [panel])
    site.add(fire, [panel])
    expect(site.marks.ofGroup(site.record(fire), group)).toEqual({})
    remove(fire, [], [group])
  })

  test('suspending or revoking a chat bot adds no entry to its channel', () => {
    using site = new SourceSite()
    const log = site.channel('log')
    const id = site.program('bot', [log], chatBot)
    for (const command of ['person.suspend', 'person.resume']) site.run(command, { id })
    site.run('token.revoke', { program: id })
    expect(site.notices(log)).toEqual([])
  })

  test('a refusal also takes back the notices that the command has posted', () => {
    using site = new SourceSite()
    const fire = site.channel('fire', { members: [helpdesk.id] })
    const panel = site.program('panel', [fire], device)
    const steps = [{ afterMs: 0, people: [helpdesk.id], channels: [] }]
    site.run(
      'alarmPolicy.set',
      { channel: fire, steps, newSender: { id: site.newId('p'), name: 'alarms' } },
      anna,
    )
    const { head } = site.record(fire)
    const payload = { id: fire, members: [helpdesk.id, panel], groups: [], byRole: false }
    const send = [0, site.record(fire).no, site.person(anna.id).no, 'next', 'Text', 0, null]
    const { outcomes } = site.apply([[4, 'channel.removeMembers', anna, payload], send])
    expect(outcomes).toEqual([
      { refused: ['forbidden', expect.stringContaining('disconnect panel')] },
      head + 1,
    ])
    expect(sequenceFault(site.db)).toBeNull()
  })

  test.each([device, {}])(
    'equipment or a heartbeat without a channel raises an alert, until it has one or is revoked: %o',
    (fields) => {
      using site = new SourceSite()
      const fire = site.channel('fire')
      const panel = site.program('panel', [fire], fields)
      if (fields !== device) withHeartbeat(site, panel)
      const alerts = () =>
        [...unassignedChannels(site.directory)].map(({ level, code }) => `${level} ${code}`)
      for (const archived of [true, false]) {
        site.run('channel.archive', { id: fire, archived }, archived ? owner : operator)
        expect(alerts()).toEqual(archived ? ['alert program-unassigned:panel'] : [])
      }
      expect(site.notices(fire)).toEqual([disconnected('Olga'), 'otto connected panel to this channel.'])
      site.run('channel.removeMembers', { id: fire, members: [panel], groups: [], byRole: true })
      expect(alerts()).toEqual(['alert program-unassigned:panel'])
      site.run('token.revoke', { program: panel }, helpdesk)
      expect(alerts()).toEqual([])
    },
  )
})

test.each([device, {}])('a source whose channels ring nobody raises an alert: %o', (fields) => {
  using site = new SourceSite()
  const gas = site.channel('gas', { members: [owner.id] })
  const leads = site.channel('leads', { members: [helpdesk.id], by: owner })
  const panel = site.program('panel', [gas], fields)
  const alerts = () =>
    [...unassignedChannels(site.directory)].flatMap(({ level, code }) => (level === 'alert' ? code : []))
  const leave = (id: string, by: Actor) =>
    site.run('channel.removeMembers', { id, members: [by.id], groups: [], byRole: true }, by)
  const save = (steps: object[]) =>
    site.run('alarmPolicy.set', { channel: gas, steps, newSender: { id: site.newId('p'), name: 'alarms' } })
  const raised = ['program-unassigned:panel']
  // A manager's own channel must not hide the alert.
  site.channel('lounge', { members: [panel] })
  expect(alerts()).toEqual([])
  site.run('channel.setMemberRole', { id: gas, person: owner.id, role: 'manager', byRole: false }, anna)
  site.add(gas, [operator.id], anna)
  save([{ afterMs: 0, people: [helpdesk.id], channels: [leads] }])
  for (const each of [anna, operator, owner]) leave(gas, each)
  leave(leads, owner)
  expect(alerts()).toEqual([])
  site.run('person.suspend', { id: helpdesk.id })
  expect(alerts()).toEqual(raised)
  site.add(gas, [owner.id])
  expect(alerts()).toEqual([])
  save([])
  leave(gas, owner)
  expect(alerts()).toEqual(raised)
  site.run('token.revoke', { program: panel })
  expect(alerts()).toEqual([])
})

describe('subscribing to a source', () => {
  test('a heartbeat rings only in assigned channels', () => {
    using site = new SourceSite()
    const vault = site.channel('vault', { by: owner })
    const camera = site.program('camera', [vault])
    withHeartbeat(site, camera)
    site.channel('created', { members: [camera] })
    site.add(site.channel('added', { by: helpdesk }), [camera], helpdesk)
    const group = site.newId('g')
    site.run('group.create', { id: group, name: 'trap', description: '', members: [camera] }, helpdesk)
    site.channel('grouped', { groups: [group], by: helpdesk })
    expect(assigned(site, camera)).toEqual(['vault'])
    expect([...unassignedChannels(site.directory)]).toMatchObject([
      { level: 'warning', code: 'program-unassigned:camera' },
    ])
    expect(site.notices(vault)).toEqual([])
  })

  test('both channels are told of an assignment, and of a removed heartbeat', () => {
    using site = new SourceSite()
    const [vault, gate] = [site.channel('vault'), site.channel('gate')]
    const camera = site.program('camera', [vault])
    withHeartbeat(site, camera)
    site.add(gate, [camera], security)
    site.run('token.setHeartbeat', { program: camera, expectEveryMs: null })
    const removed = 'Olga removed the heartbeat of camera. A missing heartbeat no longer raises an alarm.'
    expect([site.notices(vault), site.notices(gate)]).toEqual([
      ['sam connected camera to another channel, whose members now receive the same alarms.', removed],
      ['sam connected camera to this channel.', removed],
    ])
  })
})

describe('alerts and heartbeat alarms', () => {
  const terms = { t: 'silence', forMs: 3_600_000, reason: 'Work' }
  const alarmAt = (site: SourceSite, channel: string, seq: number) =>
    AlarmRows.of(site.db).ofMessage(site.record(channel).no, seq)

  test('only those who may mute alerts silence, shelve, cancel or delete them', () => {
    using site = new SourceSite()
    const ops = site.channel('ops', { members: [operator.id] })
    const source = site.alertRule(ops)
    const seq = site.raise(source, ops, 'disk-low')
    const frames = [
      { ...terms, source },
      { ...terms, source, key: 'disk-low' },
      { t: 'cancelAlarm', seq },
      { t: 'delete', seq },
      { t: 'edit', seq, body: 'All is well' },
    ]
    expect(frames.map((frame) => site.perform(anna.id, ops, frame))).toEqual(frames.map(() => 'forbidden'))
    const alarm = alarmAt(site, ops, seq)
    expect(
      [anna, operator].map(({ id }) => alarm && shelvingFields(site.directory, alarm, site.person(id).no)),
    ).toEqual([{}, { shelveKey: 'disk-low' }])
    expect(site.perform(operator.id, ops, { ...terms, source })).toBe('done')
    expect(site.perform(owner.id, ops, { t: 'delete', seq })).toBe('done')
  })

  test('only those who may mute alerts are offered to clear the taken alarm of an active alert', () => {
    using site = new SourceSite()
    const ops = site.channel('ops', { members: [operator.id] })
    const seq = site.raise(site.alertRule(ops), ops, 'disk-low')
    expect(site.perform(anna.id, ops, { t: 'acknowledge', seq })).toBe('done')
    const alarm = alarmAt(site, ops, seq)
    const offerTo = ({ id }: Actor) =>
      alarm && clearingFields(site.directory, { alarm, reopensAt: undefined }, site.person(id).no)
    expect([anna, operator].map(offerTo)).toEqual([{}, { canClear: true }])
    const clear = ({ id }: Actor) => site.perform(id, ops, { t: 'clearAlarm', seq })
    expect([anna, operator].map(clear)).toEqual(['forbidden', 'done'])
  })

  test('a member clears the test alarm of a rule, for which no all-clear comes', () => {
    using site = new SourceSite()
    const ops = site.channel('ops')
    const policy = {
      channel: ops,
      clearWithinMs: 600_000,
      newSender: { id: site.newId('p'), name: 'alarms' },
    }
    site.run('alarmPolicy.set', policy, anna)
    site.perform(site.alertRule(ops), ops, {
      t: 'send',
      body: 'Test',
      ack: { withinMs: 60_000, from: 'any' },
    })
    const seq = site.record(ops).head
    const results = ['acknowledge', 'clearAlarm'].map((t) => site.perform(anna.id, ops, { t, seq }))
    expect(results).toEqual(['done', 'done'])
  })

  test.each([
    [anna, [undefined, true]],
    [operator, [true, true]],
  ])('the silence of a key by %o covers alerts only with that right', (by, silenced) => {
    using site = new SourceSite()
    const ops = site.channel('ops', { members: [operator.id] })
    const senders = [site.alertRule(ops), site.program('panel', [ops], device)]
    expect(site.perform(by.id, ops, { ...terms, key: 'disk-low' })).toBe('done')
    const dataOf = (seq: number) => AlarmRows.of(site.db).message(site.record(ops).no, seq)?.data
    expect(senders.map((id) => dataOf(site.raise(id, ops, 'disk-low'))?.silenced)).toEqual(silenced)
  })

  test('a manager cannot archive the channel of a delivery rule, and removing the rule tells it', () => {
    using site = new SourceSite()
    const ops = site.channel('ops')
    site.alertRule(ops)
    expect(site.attempt('channel.archive', { id: ops, archived: true }, anna)).toBe('forbidden')
    site.run(
      'alert.removeRule',
      { version: site.directory.settings.version('alerts.config'), id: 'rule' },
      operator,
    )
    expect(site.notices(ops)).toEqual([disconnected('otto', 'Holdfast alerts')])
  })

  test('a manager may silence a heartbeat for maintenance, but deletes its alarm only once it is cleared', () => {
    using site = new SourceSite()
    const vault = site.channel('vault')
    const camera = site.program('camera', [vault])
    withHeartbeat(site, camera)
    const seq = site.raise(camera, vault, heartbeatAlarmKey)
    expect(site.perform(anna.id, vault, { t: 'delete', seq })).toBe('forbidden')
    expect(site.perform(anna.id, vault, { t: 'acknowledge', seq })).toBe('done')
    // As an edge node forwards it after an outage.
    expect(site.perform(anna.id, vault, { t: 'delete', seq }, { writtenAt: 1 })).toBe('forbidden')
    site.perform(camera, vault, { t: 'send', body: 'Back', alarmKey: heartbeatAlarmKey, allClear: true })
    expect(site.perform(anna.id, vault, { t: 'delete', seq })).toBe('done')
    expect(site.perform(anna.id, vault, { ...terms, source: camera })).toBe('done')
  })
})
