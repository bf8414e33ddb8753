/** Formatted messages, reactions, preferences, profiles, and the ways to join and leave a channel. */
import { perform } from '../operations.ts'
import { changeSettings } from './facility.ts'
import { ownerName, type Recording } from './recording.ts'

/** A PNG image of 1 pixel. */
const picture =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=='

export async function addChat(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('bridge', [], { groups: ['crew'] })
  const [anna, ben] = [await recording.connect('anna'), await recording.connect('ben')]
  const format = 'markdown'
  const { seq } = await ben.say(channel, '**Draught** is `11.2 m`, @anna', { format })
  const reply = await anna.say(channel, 'Noted, @crew', { format, reply: seq })
  await ben.say(channel, '**Plain** text', { reply: reply.seq })
  await recording.mutate('messages.post', { channel, text: '@channel _Drill_ at noon', format })
  const edited = await ben.say(channel, 'Ask @cleo', { format })
  await perform(ben, { t: 'edit', channel, seq: edited.seq, body: 'Ask *@anna*', format })
  for (const emoji of ['👍', '👩‍✈️', '❌']) await perform(anna, { t: 'react', channel, seq, emoji })
  await perform(anna, { t: 'react', channel, seq, emoji: '❌', remove: true })
  await perform(ben, { t: 'react', channel, seq, emoji: '👍' })
  await perform(anna, {
    t: 'prefer',
    channel,
    notify: 'mentions',
    favourite: true,
    unreadFrom: seq,
    seq,
    saved: true,
  })
  await perform(ben, { t: 'prefer', channel, notify: 'none' })
  const quietHours = { from: '22:00', to: '06:30', timeZone: 'Europe/Oslo' }
  await recording.mutate('messages.setQuietHours', { quietHours }, 'anna')

  const until = recording.context.clock.now() + 30 * 86_400_000
  await recording.mutate('profiles.update', { picture, status: { emoji: '⚓', text: 'On watch' } }, 'anna')
  await recording.mutate('profiles.update', { status: { emoji: '🌴', text: 'On leave', until } }, 'ben')
  const group = await recording.mutate('channels.directGroup', { people: ['ben', 'cleo'] }, 'anna')
  await ben.say(group.id, 'For the 3 of us')
  for (const client of [anna, ben]) await client.close()
}

/** A member's own channel, thread-only replies, of which anna has 1 unread, and languages. */
export async function addThreadsAndLanguages(recording: Recording): Promise<void> {
  await changeSettings(recording, { memberChannels: true })
  const own = { name: 'mess', kind: 'group', topic: 'By a member', members: ['ben', ownerName] }
  const { id: channel } = await recording.mutate('channels.createOwn', own, 'anna')
  await using anna = await recording.client('anna')
  await using ben = await recording.client('ben')
  const { seq: reply } = await anna.say(channel, 'Who cooks today?')
  await ben.say(channel, 'Only in the thread', { reply, threadOnly: true })
  await ben.say(channel, 'Also in the channel', { reply })
  await recording.mutate('auth.setLanguage', { language: 'de', browserLanguage: 'fr' }, 'anna')
}

export async function addMemberships(recording: Recording): Promise<void> {
  await recording.mutate('groups.create', { name: 'day-shift', members: ['anna', 'ben', 'cleo'] })
  await recording.mutate('groups.create', { name: 'night-shift', members: ['cleo'] })
  // anna is a member by name and by group, ben by 1 group and cleo by 2.
  const id = await recording.addChannel('shifts', ['anna', 'dora'], { groups: ['day-shift', 'night-shift'] })
  await recording.mutate('channels.setMemberRole', {
    id,
    person: recording.account('anna').id,
    role: 'manager',
  })
  await recording.mutate('messages.post', { channel: id, text: 'From a former member' }, 'dora')
  await recording.mutate('channels.removeMembers', { id, members: ['dora'] })

  const lobby = await recording.addChannel('lobby', [], { kind: 'open' })
  await recording.mutate('channels.setDefault', { id: lobby, isDefault: true, addEveryone: true })
  await recording.mutate('channels.leave', { id: lobby }, 'ben')

  // An owner who adds herself to a private channel cannot read its history.
  const council = await recording.addChannel('council', ['anna'])
  await recording.mutate('channels.setMemberRole', {
    id: council,
    person: recording.account('anna').id,
    role: 'manager',
  })
  await recording.mutate('channels.leave', { id: council })
  await recording.mutate('messages.post', { channel: council, text: 'Before the owner joined' }, 'anna')
  await recording.mutate('channels.addMembers', { id: council, members: [ownerName] })
  await recording.mutate('messages.post', { channel: council, text: 'After the owner joined' }, 'anna')

  // A password reset by an administrator hides the account's history until the user is confirmed.
  const sofia = recording.account('σοφία')
  const current = 'fixture-temporary-password'
  await recording.mutate('people.setPassword', { id: sofia.id, password: current })
  const { token } = await recording.core.signIn({ ...sofia, password: current })
  await recording.core.mutate(token, 'auth.changePassword', { current, next: sofia.password })
}
