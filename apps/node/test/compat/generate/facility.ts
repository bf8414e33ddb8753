/** The first day of a fixture's facility: settings, people, groups, channels, devices and messages. */
import { createHash } from 'node:crypto'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import type { RawClient } from '../../raw-client.ts'
import type { Account, Manifest } from '../fixture.ts'
import { runJson, totpCode } from '../fixture-node.ts'
import { ownerName, type Recording } from './recording.ts'

const staffRoles = ['security', 'operator', 'installer', 'auditor', 'helpdesk']
const members = { anna: 'Anna Ødegård', ben: 'Ben O’Neill', cleo: 'Cléo 🌊', dora: 'Dora' }
const scripts = {
  ирина: 'Ирина Волкова',
  ليلى: 'ليلى حداد',
  דוד: 'דוד לוי',
  σοφία: 'Σοφία',
  山本: '山本 花子',
}
const password = (index: number) => `fixture-test-password-${index}`

/** Names that have several Unicode forms. */
export const unusualNames = {
  people: ['민준', '\u795e田'],
  channel: '항구',
  group: '선원',
}

export async function initialise(recording: Recording): Promise<Pick<Manifest, 'recoveryCode'>> {
  const [created] = await runJson<{ recoveryCodes: string[] }>(
    recording.context,
    ...['init', '--data', recording.paths.core, '--facility', 'Kaldvik Hamn', '--node', 'tower-1'],
    ...['--admin', ownerName, '--admin-password-file', recording.scratchFile('password', password(0))],
  )
  await recording.startCore()
  const owner = { id: '', name: ownerName, password: password(0) }
  recording.accounts.push({ ...owner, id: (await recording.core.signIn(owner)).person.id })
  const discovery = { enabled: false, mdns: false, beacon: false, interfaces: 'lan', staticPeers: [] }
  await recording.mutate('settings.updateNode', { discovery })
  await changeSettings(recording, { sessionDays: 90, lockoutAttempts: 7, passwordMinLength: 14 })
  return { recoveryCode: created?.recoveryCodes[0] ?? '' }
}

export async function changeSettings(recording: Recording, settings: object): Promise<void> {
  const { version } = await recording.query<{ version: number }>('settings.get')
  await recording.mutate('settings.update', { version, ...settings })
}

export async function addPeople(recording: Recording): Promise<void> {
  const people = [
    ...staffRoles.map((role) => ({ name: `${role}-1`, role })),
    ...Object.entries({ ...members, ...scripts }).map(([name, displayName]) => ({ name, displayName })),
    ...unusualNames.people.map((name) => ({ name })),
    ...['suspended-1', 'erased-1'].map((name) => ({ name })),
    { name: 'pump-3', kind: 'service' },
  ]
  for (const person of people) {
    const account = { name: person.name, password: password(recording.accounts.length) }
    const { id } = await recording.mutate('people.add', { ...person, ...account })
    recording.accounts.push({ id, ...account })
  }
  const secret = newCodeSecret()
  const code = totpCode(secret, recording.context.clock.now())
  await recording.mutate('factors.addCode', { name: 'phone', secret, code }, 'security-1')
  recording.account('security-1').totpSecret = secret
}

/** Leaves approved, revoked and pending devices, and the profiles of the owner, anna and pump-3. */
export async function addDevices(recording: Recording): Promise<void> {
  await changeSettings(recording, { deviceApproval: 'auto' })
  for (const name of [ownerName, 'anna', 'cleo']) await recording.login(name)
  await recording.login('pump-3', { device: false })
  const deviceOf = async (name: string) => {
    const person = recording.account(name).id
    return (await recording.query<{ rows: { id: string }[] }>('devices.list', { person })).rows[0]?.id
  }
  const labels = { name: 'Bridge terminal', site: 'Nordkai', tags: ['bridge', 'shared'] }
  await recording.mutate('devices.update', { id: await deviceOf('anna'), ...labels })
  await recording.mutate('devices.revoke', { id: await deviceOf('cleo'), reason: 'Fell overboard' })
  await changeSettings(recording, { deviceApproval: 'manual' })
  await recording.login('dora')
}

export async function addConversations(recording: Recording): Promise<void> {
  const unusual = unusualNames
  const idsOf = (...names: string[]) => names.map((name) => recording.account(name).id)
  const create = async (procedure: string, input: object) => (await recording.mutate(procedure, input)).id
  const crew = await create('groups.create', {
    name: 'crew',
    description: 'Everyone on the quay',
    members: idsOf(...Object.keys(members), ...Object.keys(scripts)),
  })
  const sailors = await create('groups.create', { name: unusual.group, members: idsOf(...unusual.people) })
  const channel = (name: string, kind: string, more: object) =>
    create('channels.create', { name, kind, ...more })
  const harbour = await channel('harbour', 'group', {
    topic: 'Arrivals, departures, 潮汐',
    groups: [crew],
    members: idsOf('pump-3', 'suspended-1', 'erased-1'),
  })
  const port = await channel(unusual.channel, 'group', { groups: [sailors] })
  const canteen = await channel('canteen', 'open', { retentionDays: 365 })
  const notices = await channel('notices', 'announcement', { groups: [crew] })
  const archived = await channel('old-pier', 'group', { members: idsOf('anna') })
  await recording.mutate('channels.setMemberRole', { id: notices, person: idsOf('ben')[0], role: 'poster' })
  await recording.mutate('channels.join', { id: canteen }, 'anna')
  const direct = (await recording.mutate('channels.direct', { person: 'ben' }, 'anna')).id

  const clients = new Map<string, RawClient>()
  const as = async (name: string) => {
    if (!clients.has(name)) clients.set(name, await recording.connect(name))
    return clients.get(name) as RawClient
  }
  const [anna, ben] = [await as('anna'), await as('ben')]
  const first = await anna.say(harbour, 'Aurelia Star abeam the fairway buoy')
  await ben.say(harbour, 'Pilot is on the way', { reply: first.seq, priority: 'high' })
  await anna.edit(harbour, (await anna.say(harbour, 'Berth 4 is misspelled')).seq, 'Berth 5 is corrected')
  await ben.remove(harbour, (await ben.say(harbour, 'This text is withdrawn')).seq)
  await ben.say(harbour, 'Two lines,\n\t"quoted" \\ <b>and</b> 👩‍✈️ e\u0301', { priority: 'urgent' })
  await anna.say(harbour, 'A long manifest. '.repeat(200))
  const texts = {
    ирина: 'Буксир готов',
    ليلى: 'السفينة وصلت',
    דוד: 'הספינה הגיעה',
    σοφία: 'Καλημέρα λιμάνι',
    山本: '東京 から 到着',
  }
  for (const [name, text] of Object.entries(texts)) await (await as(name)).say(harbour, text)
  for (const name of ['suspended-1', 'erased-1']) await (await as(name)).say(harbour, 'Signing off')
  for (const [index, name] of unusual.people.entries())
    await (await as(name)).say(port, `${unusual.channel} report ${index}`)
  await anna.say(canteen, 'Fish soup at noon')
  await ben.say(notices, 'Gate 4 is closed')
  await anna.say(archived, 'Last ship at the old pier')
  await ben.say(direct, 'Only for you', { reply: (await anna.say(direct, 'Is the pilot aboard?')).seq })
  ben.send({ t: 'mark', channel: harbour, delivered: 5, read: 3 })
  await anna.next('marks', ({ person, read }) => person === idsOf('ben')[0] && read >= 3)
  for (const client of clients.values()) await client.close()
  await recording.mutate('channels.archive', { id: archived })
  await recording.mutate('messages.pin', { channel: harbour, seq: first.seq, pinned: true })
}

/** Suspends one account and erases another. */
export async function lockOut(recording: Recording): Promise<Account[]> {
  const [suspended, erased] = [recording.account('suspended-1'), recording.account('erased-1')]
  await recording.mutate('people.suspend', { id: suspended.id })
  await recording.mutate('people.erase', { id: erased.id })
  return [suspended, erased]
}

export async function addFiles(recording: Recording): Promise<void> {
  // Longer than one 64 KB chunk of the encrypted format.
  const binary = createHash('shake256', { outputLength: 70_000 }).update('chart').digest()
  const files = [
    recording.scratchFile('chart.bin', binary),
    recording.scratchFile('潮汐 tides.txt', 'High 06:12\n'),
  ]
  await recording.run('anna', 'send', 'harbour', 'Chart and tides', '--file', ...files)
}

export async function addToken(recording: Recording): Promise<NonNullable<Manifest['token']>> {
  const input = { name: 'wall-display', channels: ['harbour'], can: ['read'] }
  const { token } = await recording.mutate<{ token: string }>('tokens.create', input)
  return { secret: token, channel: 'harbour' }
}
