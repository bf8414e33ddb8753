import { expect, test } from 'vitest'
import { firstEscalated, pauseOf } from './alarm-policy.ts'
import { owner } from './machine-fixture.ts'
import { anna, helpdesk, operator, SourceSite } from './source-fixture.ts'

function save(
  site: SourceSite,
  channel: string,
  step: { people?: string[]; channels?: string[] },
  by = anna,
) {
  const steps = [{ afterMs: 0, people: [], channels: [], ...step }]
  site.run('alarmPolicy.set', { channel, steps, newSender: { id: site.newId('p'), name: 'alarms' } }, by)
}
const setRole = (site: SourceSite, id: string, person: string, role: string) =>
  site.run('channel.setMemberRole', { id, person, role, byRole: true })
const remove = (site: SourceSite, id: string, person = anna.id) =>
  site.run('channel.removeMembers', { id, members: [person], groups: [], byRole: true })

/** Anna, a poster of `all-staff`, escalates her own channel to it. */
function escalated(site: SourceSite, kind = 'announcement') {
  const all = site.channel('all-staff', { kind, members: [anna.id], by: owner })
  setRole(site, all, anna.id, 'poster')
  const own = site.channel('own', { members: [helpdesk.id, owner.id] })
  save(site, own, { channels: [all] })
  return { all, own, pause: () => pauseOf(site.directory, own, all) }
}

test.each<[string, (site: SourceSite, all: string) => void]>([
  ['removed', (site, all) => remove(site, all)],
  ['demoted', (site, all) => setRole(site, all, anna.id, 'member')],
  ['suspended', (site) => site.run('person.suspend', { id: anna.id })],
  ['made an auditor', (site) => site.run('person.setRole', { id: anna.id, role: 'auditor' })],
  ['erased', (site) => site.run('person.eraseAndKeepName', { id: anna.id })],
])('a target channel is told of a step, which pauses when its author is %s', (_, endAccess) => {
  using site = new SourceSite()
  const { all, own, pause } = escalated(site)
  const notice = 'Unanswered alarms of #own now escalate to this channel.'
  save(site, own, { channels: [all] })
  expect([pause(), site.notices(all, 'target')]).toEqual([null, [notice]])

  endAccess(site, all)
  expect([pause(), firstEscalated(site.directory, own, all)]).toEqual(['author-cannot-post', Infinity])
  setRole(site, own, helpdesk.id, 'manager')
  save(site, own, { channels: [all] }, helpdesk)
  expect(pause()).toBe('author-cannot-post')

  save(site, own, { channels: [all] }, owner)
  expect([pause(), site.notices(all, 'target')]).toEqual([null, [notice, notice]])
})

test('a target outlasts the membership of an administrator who has set it up, but not the role', () => {
  using site = new SourceSite()
  const leads = site.channel('leads', { by: operator })
  const own = site.channel('own', { by: operator })
  save(site, own, { channels: [leads] }, operator)
  for (const id of [leads, own]) remove(site, id, operator.id)
  expect([pauseOf(site.directory, own, leads), site.notices(leads, 'target')]).toEqual([null, []])
  site.run('person.setRole', { id: operator.id, role: 'member' })
  expect(pauseOf(site.directory, own, leads)).toBe('author-cannot-post')
})

test('both channels are told of a removed target', () => {
  using site = new SourceSite()
  const [gas, leads] = [
    site.channel('gas', { members: [helpdesk.id] }),
    site.channel('leads', { kind: 'announcement' }),
  ]
  const team = site.channel('team')
  save(site, gas, { people: [helpdesk.id, operator.id], channels: [gas, leads, team] })
  save(site, gas, { people: [operator.id] })
  site.run(
    'alarmPolicy.set',
    { channel: gas, steps: [], newSender: { id: site.newId('p'), name: 'x' } },
    anna,
  )
  const notices = [gas, leads, team].map((id) => site.notices(id, 'untarget'))
  const expected = [
    [
      'Unanswered alarms no longer escalate to the members of #leads, #team.',
      'Unanswered alarms no longer escalate to otto.',
    ],
    ['Unanswered alarms of #gas no longer escalate to this channel.'],
    [],
  ]
  expect(notices).toEqual(expected)
})

test('a target without an author pauses only in an announcement channel in which no manager may post', () => {
  const pauses = ['announcement', 'group'].map((kind) => {
    using site = new SourceSite()
    const { all, own, pause } = escalated(site, kind)
    const key = `alarms.policy.${own}`
    const sql = "UPDATE setting SET value = json_set(value, '$.authors', json(?)) WHERE key = ?"
    site.db.prepare(sql).run(JSON.stringify({ [all]: { from: 1 } }), key)
    site.directory.refresh('setting', key)
    const before = pause()
    remove(site, all)
    return [before, pause()]
  })
  expect(pauses).toEqual([
    [null, 'author-cannot-post'],
    [null, null],
  ])
})

test('a manager’s targets outlast the manager, except those through which the manager would keep reading', () => {
  using site = new SourceSite()
  const ward = site.channel('ward')
  const [hideout, lobby] = [site.channel('hideout'), site.channel('lobby', { kind: 'open' })]
  save(site, ward, { people: [anna.id, helpdesk.id], channels: [ward, hideout, lobby] })
  const pauses = () =>
    [anna.id, helpdesk.id, ward, hideout, lobby].map((target) => pauseOf(site.directory, ward, target))
  remove(site, ward)
  expect(pauses()).toEqual(['author-left', null, null, 'author-left', 'author-left'])
  site.run('person.suspend', { id: anna.id })
  expect(pauses()).toEqual(['author-left', null, null, 'author-cannot-post', null])
})

test('the targets of a self-appointed manager end with the membership', () => {
  using site = new SourceSite()
  const ward = site.channel('ward')
  site.add(ward, [operator.id], operator)
  site.run(
    'channel.setMemberRole',
    { id: ward, person: operator.id, role: 'manager', byRole: true },
    operator,
  )
  save(site, ward, { people: [operator.id, helpdesk.id] }, operator)
  remove(site, ward, operator.id)
  expect([operator, helpdesk].map(({ id }) => pauseOf(site.directory, ward, id))).toEqual([
    'author-left',
    'author-left',
  ])
})
