import { weekdays } from '@holdfast/api/contract/duty'
import { expect, test } from 'vitest'
import { cutLink } from '../../../../../test/edge-harness.ts'
import { Phone } from '../../../../../test/pager-client.ts'
import { nextId } from '../../../../../test/raw-client.ts'
import { settled } from '../../../../../test/settled.ts'
import { changeSettings, sharedFacility, uniqueName } from '../../../../../test/shared-facility.ts'

const shared = sharedFacility()
const dayMs = 86_400_000
const iso = (inMs) => new Date(Date.now() + inMs).toISOString()
const always = (...people) => [
  { days: [...weekdays], from: '00:00', to: '00:00', people: people.map(({ id }) => id) },
]

async function crew() {
  const core = shared.node
  const { api } = core.owner
  await changeSettings(core, { deviceApproval: 'auto' })
  const people = []
  for (const displayName of ['Anna', 'Ben', 'Cem'].map(uniqueName)) {
    const person = await core.newPerson()
    await api.people.update.mutate({ id: person.id, displayName })
    people.push({ ...person, displayName })
  }
  const channel = await core.newChannel(people)
  const name = uniqueName('Watch ')
  const { id: role } = await api.duty.create.mutate({ name, channel, timeZone: 'UTC' })
  const perform = (client, t, answer = 'ack') => {
    const id = nextId()
    client.send({ t, channel, id, role })
    return client.next(answer, (each) => each.id === id)
  }
  return { core, api, people, channel, name, role, perform }
}

/** The stored direct messages of a person. */
async function noticesOf({ api }) {
  const direct = (await api.channels.list.query({})).rows.find(({ kind }) => kind === 'direct')
  return direct ? (await api.messages.page.query({ channel: direct.id })).entries : []
}

const kindsOf = async (person) =>
  (await noticesOf(person))
    .filter(({ kind }) => kind === 'text')
    .map(({ id }) => id.split('-').at(-1))
    .join(' ')
const expectTold = (people, kinds) => expect.poll(() => Promise.all(people.map(kindsOf))).toEqual(kinds)
const lastText = async (person) => (await noticesOf(person)).at(-1).body

async function phoneOf(node, person) {
  const credential = await node.api(person.token).pagers.add.mutate({ name: 'Phone' })
  return new Phone(node, credential).stream()
}

test('both sides are told once of every change, whatever its cause, and the calendar keeps the past', async () => {
  const { core, api, people, channel, name, role, perform } = await crew()
  const [anna, ben, cem] = people
  const quietHours = {
    from: iso(-3_600_000).slice(11, 16),
    to: iso(3_600_000).slice(11, 16),
    timeZone: 'UTC',
  }
  await anna.api.messages.setQuietHours.mutate({ quietHours })
  await cem.api.auth.setLanguage.mutate({ language: 'de' })
  const [phone, germanPhone] = [await phoneOf(core, anna), await phoneOf(core, cem)]
  const head = async () => (await api.messages.page.query({ channel })).head
  const headBefore = await head()

  await api.duty.update.mutate({ role, shifts: always(anna) })
  await expectTold(people, ['on', '', ''])
  expect(await phone.until(`You are on duty as "${name}" with no planned end.`)).toMatchObject({
    title: 'You are on duty',
    priority: 3,
  })

  await api.duty.addOverride.mutate({ role, people: [ben.id], from: iso(7 * dayMs), until: iso(8 * dayMs) })
  await expectTold(people, ['on plan', 'plan', ''])
  expect(await lastText(ben)).toMatch(/^Your shifts as .* have changed\.\nOn duty: .* – .* \(UTC\)\.$/)
  expect(await lastText(anna)).toContain('No longer on duty: ')
  expect(await ben.api.duty.mine.query()).toMatchObject({
    isOnDuty: false,
    current: [],
    next: { role: { name } },
  })

  await api.duty.update.mutate({ role, shifts: always(cem) })
  await expectTold(people, ['on plan off plan', 'plan', 'on plan'])
  expect((await noticesOf(cem))[0].body).toMatch(
    new RegExp(`until .* \\(UTC\\)\\.\\nYou relieve ${anna.displayName}\\.$`),
  )
  expect(await phone.until(({ title }) => title === 'Your duty has ended')).toMatchObject({
    message: `You are no longer on duty as "${name}".\nNow on duty: ${cem.displayName}.`,
    priority: 2,
  })
  expect((await germanPhone.until(({ title }) => title === 'Sie sind im Dienst')).message).toContain(
    `Sie lösen ${anna.displayName} ab.`,
  )
  expect(await head()).toBe(headBefore)

  const atBen = await core.connect(ben)
  await perform(atBen, 'takeDuty')
  await expectTold([ben, cem], ['plan on', 'on plan off'])
  await api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  await expectTold([ben, cem], ['plan on off', 'on plan off on'])
  await api.people.suspend.mutate({ id: cem.id })

  const past = async () => {
    const { days } = await anna.api.duty.calendar.query({
      role,
      from: iso(-dayMs).slice(0, 10),
      days: 3,
      past: true,
    })
    const periods = new Map(days.flatMap((day) => day.periods).map((each) => [each.whole.from, each]))
    return [...periods.values()].map((each) => each.people[0]?.id ?? 'nobody').slice(-5)
  }
  await expect.poll(past).toEqual([anna.id, cem.id, ben.id, cem.id, 'nobody'])
  expect((await anna.api.duty.shifts.query({ from: Date.now() - dayMs })).shifts).toMatchObject([
    { role: { id: role } },
  ])
  expect((await ben.api.duty.shifts.query({ from: Date.now() - dayMs })).shifts).toEqual([])

  await api.people.erase.mutate({ id: cem.id })
  expect(JSON.stringify([await noticesOf(anna), await noticesOf(ben)])).not.toContain(cem.displayName)
  await api.duty.update.mutate({ role, shifts: always(anna) })
  await expectTold([anna], ['on plan off plan on'])
  await api.duty.remove.mutate({ role })
  await expectTold([anna], ['on plan off plan on off'])
  expect(await lastText(anna)).toContain('The duty role was removed.')
})

test('a site tells its users during an outage, and the core neither repeats nor keeps an outdated notice', async () => {
  const { core, api, people, role, perform } = await crew()
  const [anna, ben, cem] = people
  const edge = await shared.edge()
  const [atAnna, atBen] = await Promise.all([anna, ben].map((each) => edge.node.connect(each)))
  const [annas, bens] = [await phoneOf(edge.node, anna), await phoneOf(edge.node, ben)]
  const titles = ({ messages }) => messages.map(({ title }) => title).filter((title) => /duty/.test(title))
  await api.duty.addOverride.mutate({ role, people: [anna.id], until: iso(4000) })
  await annas.until(({ title }) => title === 'You are on duty')
  await settled(core, edge.node)
  await cutLink(edge)

  // Both sides see the override end. Only the site sees the take, and Ben has no conversation for notices yet.
  await annas.until(({ title }) => title === 'Your duty has ended')
  await expectTold([anna], ['on off'])
  await perform(atBen, 'takeDuty', 'pending')
  await bens.until(({ title }) => title === 'You are on duty')
  await perform(await core.connect(cem), 'takeDuty')
  edge.line.repair()

  await expectTold(people, ['on off', 'on off', 'on'])
  await bens.until(({ title }) => title === 'Your duty has ended')
  await atAnna.next('entry', ({ id }) => id.endsWith('-off'))
  for (const phone of [annas, bens]) expect(titles(phone)).toEqual(['You are on duty', 'Your duty has ended'])
})
