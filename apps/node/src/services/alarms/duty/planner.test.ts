/** Plans, covers and previews, from the service through a real state machine. */
import { expect, onTestFinished, test } from 'vitest'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { DutyService } from './duty-service.ts'
import { Roster } from './roster.ts'

const hourMs = 3_600_000
const monday = '2027-01-04'
const [anna, ben, cara] = [idOf('p', 2), idOf('p', 3), idOf('p', 4)]
const [crewA, crewB, channel] = [idOf('g', 2), idOf('g', 3), idOf('c', 1)]
const row = (from, to, ...cells) => ({ name: '', from, to, cells })
const names = (people) => people.map(({ name }) => name).join()

/** Monday at 10:00. Crew A is anna and ben, and crew B is cara. */
async function planning() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const { directory } = machine.machine
  const clock = { at: Date.parse(`${monday}T10:00Z`), offMs: 0, now: () => clock.at }
  const control = (name, payload) => expect(machine.control(name, payload)).not.toHaveProperty('refused')
  const addPerson = (n, name, displayName, isMember = true) => {
    const id = idOf('p', n)
    control('person.add', {
      id,
      name,
      displayName,
      role: 'member',
      kind: 'person',
      passwordHash: 'x',
      mustChange: false,
    })
    if (isMember) control('channel.addMembers', { id: channel, members: [id], groups: [] })
  }
  control('group.create', { id: crewA, name: 'crew-a', description: '', members: [anna, ben] })
  control('group.create', { id: crewB, name: 'crew-b', description: '', members: [cara] })
  addPerson(6, 'eberg', 'Berg, Eli')
  const propose = async (name, actor, payload) => {
    const [outcome] = machine.apply([[commandTypes.control, name, actor, payload]], clock.at).outcomes
    if (outcome.refused) throw new Error(JSON.stringify(outcome))
  }
  const roster = new Roster({ directory, db: machine.db, clock, remoteCore: null })
  const presence = { unreachableReason: () => null }
  const service = new DutyService({ directory, roster, clock, presence, proposer: { propose } })
  const as = (n) => {
    const { id, name, role } = directory.people.get(idOf('p', n))
    return { personId: id, name, role, remote: '' }
  }
  const { id: role } = await service.create(
    { name: 'Shift', channel, timeZone: 'UTC', ringFirst: true },
    as(1),
  )
  const call = (name, input = {}, by = 1) => service[name]({ role, ...input }, as(by))
  const view = async () => (await service.list(as(1))).roles[0]
  return {
    ...{ machine, clock, control, addPerson, call },
    save: (rows, more = {}) => call('update', { plan: { startsOn: monday, rows }, ...more }),
    holders: async () => names((await view()).holders),
    gap: async () => {
      const gap = (await view()).warnings.find(({ kind }) => kind === 'gap')
      return gap && [gap.from, gap.until].map((at) => at && new Date(at).toISOString().slice(8, 16))
    },
  }
}
const crews = [row('06:00', '18:00', 'Crew A'), row('18:00', '06:00', 'CREW-B')]

test('the current members of a group hold the role', async () => {
  const { save, holders, control, gap, call } = await planning()
  await save(crews)
  expect(await holders()).toBe('anna,ben')
  control('group.removeMembers', { id: crewA, members: [ben] })
  control('group.addMembers', { id: crewA, members: [idOf('p', 6), idOf('p', 5)] })
  expect([await holders(), await gap()]).toEqual(['anna,eberg', undefined])
  control('group.remove', { id: crewB })
  expect(await gap()).toEqual(['04T18:00', '05T06:00'])
  expect((await call('plan')).notes).toEqual([
    expect.stringMatching(/skipped: dora/),
    expect.stringMatching(/removed/),
  ])
})

test('every wrong cell is reported, and nothing is saved', async () => {
  const { save, call, addPerson } = await planning()
  addPerson(7, 'kim1', 'Kim Lee')
  addPerson(8, 'kim2', 'kim lee')
  addPerson(9, 'guest', 'Guest', false)
  await save(crews)
  const before = await call('plan')
  const rows = [
    row('06:00', '18:00', 'zed + anna', 'Kim Lee', '–'),
    row('18:00', '06:00', 'ben', 'GUEST', 'dora'),
  ]
  const { problems, after } = await call('preview', { plan: { startsOn: monday, rows } })
  expect(after).toBeNull()
  expect(problems).toMatchObject([
    { row: 0, day: 0, message: 'There is no person or group "zed".' },
    { row: 0, day: 1, message: '"Kim Lee" is ambiguous. Write one of these: person:kim1, person:kim2.' },
    { row: 1, day: 1, message: '"GUEST" is not a member of #channel1.' },
    { row: 1, day: 2, message: '"dora" is not a member of #channel1.' },
  ])
  await expect(save(rows)).rejects.toThrow(/Shift 1, day 1.*Shift 1, day 2.*Shift 2, day 2.*Shift 2, day 3/s)
  expect(await call('plan')).toEqual(before)
  await expect(call('preview', { plan: { startsOn: monday, rows } }, 2)).rejects.toThrow('Only a manager')
})

test('a cell takes login names, display names and groups, and is shown in a form that reads the same', async () => {
  const { save, call, addPerson } = await planning()
  addPerson(7, 'kim', 'Crew A')
  const cells = ['berg,eli, @ANNA;\nben', "'@cara / Berg, Eli", 'group: Crew A & kim', '']
  await save([row('06:00', '06:00', ...cells)])
  const { plan } = await call('plan')
  expect(plan.rows[0].cells).toEqual(['eberg + anna + ben', 'cara + eberg', 'group:crew-a + kim', ''])
  expect(await call('preview', { plan })).toMatchObject({ problems: [], firstChange: null })
})

test('a preview shows the change of the holders, and a save that is based on an older version fails', async () => {
  const { save, call, holders } = await planning()
  await save(crews)
  const plan = { startsOn: monday, rows: [crews[0], row('18:00', '06:00', 'eberg')] }
  const { before, after, firstChange, version } = await call('preview', { plan })
  expect([before, after].map((each) => `${names(each.holders)} ${names(each.next.people)}`)).toEqual([
    'anna,ben cara',
    'anna,ben eberg',
  ])
  expect([firstChange.from, after.next.until]).toEqual(
    [`${monday}T18:00Z`, '2027-01-05T06:00Z'].map(Date.parse),
  )
  await save([row('06:00', '06:00', 'cara')], { version })
  await expect(call('update', { plan, version })).rejects.toThrow('Someone else changed')
  expect(await holders()).toBe('cara')
})

test('an intended gap raises no warning, but an empty group still does', async () => {
  const { save, gap, control } = await planning()
  const office = [row('08:00', '17:00', 'crew-a', 'crew-b', '')]
  await save(office)
  expect(await gap()).toEqual(['04T17:00', '05T08:00'])
  await save(office, { allowsGaps: true })
  expect(await gap()).toBeUndefined()
  control('group.removeMembers', { id: crewB, members: [cara] })
  expect(await gap()).toEqual(['05T08:00', '05T17:00'])
})

test.each([false, true])(
  'regression: a roster of overrides warns before it runs out (intended gaps: %s)',
  async (allowsGaps) => {
    const { call, gap, clock } = await planning()
    await call('update', { allowsGaps })
    await call('addOverride', { people: ['anna'], from: '2027-01-05', until: '2027-01-09' })
    expect(await gap()).toBeUndefined()
    clock.at += 48 * hourMs
    expect(await gap()).toEqual(['09T00:00', null])
    clock.at += 72 * hourMs
    expect(await gap()).toEqual(['09T10:00', null])
  },
)

test('regression: a cover replaces 1 person, and leaves the crew and the other shifts alone', async () => {
  const { save, call, holders, clock, control } = await planning()
  await save(crews)
  const cover = { people: ['eberg'], until: '2027-01-08', replaces: 'anna' }
  await expect(call('addOverride', { ...cover, from: '2027-01-07 20:00' })).rejects.toThrow(
    'anna is not on duty',
  )
  expect(names((await call('preview', { override: cover }, 6)).after.holders)).toBe('ben,eberg')
  await call('addOverride', cover, 6)
  expect(await holders()).toBe('ben,eberg')
  clock.at += 12 * hourMs
  expect(await holders()).toBe('cara')
  clock.at += 12 * hourMs
  control('person.suspend', { id: anna })
  expect(await holders()).toBe('ben,eberg')
  await call('addOverride', { people: ['cara'], until: '2027-01-06' })
  expect(await holders()).toBe('cara')
})

test('an ambiguous zone, shift or time keeps its meaning, and gets a warning', async () => {
  const { call, save } = await planning()
  const saved = await save([row('09:00', '05:00', 'crew-a')], { timeZone: 'EST' })
  expect(saved).toMatchObject({ timeZone: 'EST', shiftWarnings: [expect.stringContaining('09:00-17:00')] })
  expect((await call('calendar', { days: 1 })).role.timeZoneWarning).toContain('America/New_York')
  expect((await call('plan')).notes).toEqual(saved.shiftWarnings)
  expect(await call('addOverride', { people: [cara], until: '4.7.2027' })).toMatchObject({
    until: Date.parse('2027-07-04T05:00Z'),
    timeWarnings: ['The override ends at 00:00 on 2027-07-04. To include that day, end it on 2027-07-05.'],
  })
  expect(await call('update', { timeZone: 'America/New_York' })).not.toHaveProperty('timeZoneWarning')
})

test('an override refuses the abbreviations that a role refuses', async () => {
  const { call } = await planning()
  const add = (from: string, until: string) => call('addOverride', { people: [cara], from, until })
  await expect(add('2027-07-01 08:00 BST', '2027-07-02')).rejects.toThrow('Europe/London')
  await expect(add('2027-07-01', '2027-07-02 08:00 (ist)')).rejects.toThrow('Europe/Dublin')
  expect(await add('2027-07-01 08:00 Europe/London', '2027-07-02 08:00 UTC+0200')).toMatchObject({
    from: Date.parse('2027-07-01T07:00Z'),
    until: Date.parse('2027-07-02T06:00Z'),
  })
})
