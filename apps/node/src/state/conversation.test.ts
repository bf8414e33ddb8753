import type { ChannelKind, MemberRole } from '@holdfast/api/contract/names'
import type { Role } from '@holdfast/api/contract/policy'
import { expect, test } from 'vitest'
import { admit, admitChange, type ConversationAction, may } from './conversation.ts'
import type { ChannelRecord, PersonRecord } from './directory.ts'
import { idOf, TestMachine } from './machine-fixture.ts'

const { channel, person } = (() => {
  using machine = new TestMachine().setUp().populate()
  const { channels, people } = machine.machine.directory
  return { channel: channels.get(idOf('c', 1))!, person: people.get(idOf('p', 2))! }
})()

function given(
  kind: ChannelKind,
  role: MemberRole | null,
  more: { archived?: true; suspended?: true; role?: Role } = {},
): [ChannelRecord, PersonRecord] {
  const members = new Map(role === null ? [] : [[person.no, { role, via: null, from: 1 }]])
  return [
    { ...channel, kind, members, archivedAt: more.archived ? 1 : null },
    { ...person, status: more.suspended ? 'suspended' : 'active', role: more.role ?? 'member' },
  ]
}

test.each<[string, ReturnType<typeof given>, ConversationAction[]]>([
  ['a member of a group', given('group', 'member'), ['read', 'change', 'send', 'pin']],
  ['a person of a direct channel', given('direct', 'member'), ['read', 'change', 'send', 'pin']],
  ['a member of an announcement channel', given('announcement', 'member'), ['read', 'change']],
  ['a poster of an announcement channel', given('announcement', 'poster'), ['read', 'change', 'send']],
  [
    'a manager of an announcement channel',
    given('announcement', 'manager'),
    ['read', 'change', 'send', 'pin'],
  ],
  ['a manager of an archived channel', given('group', 'manager', { archived: true }), ['read']],
  ['a suspended member', given('group', 'member', { suspended: true }), ['read']],
  ['an owner outside', given('open', null, { role: 'owner' }), []],
])('%s', (_, [where, who], allowed) => {
  const actions = ['read', 'change', 'send', 'pin'] as const
  expect(actions.filter((action) => may(action, where, who))).toEqual(allowed)
})

test('a channel that does not exist is refused like one that the person is not in', () => {
  const [where, who] = given('group', null)
  const outside = { code: 'not-member', message: 'You are not a member of this channel.' }
  expect(() => admit('read', where, who)).toThrow(expect.objectContaining(outside))
  expect(() => admit('read', undefined, who)).toThrow(expect.objectContaining(outside))
})

test.each<[string, ReturnType<typeof given>, boolean]>([
  ['a manager', given('group', 'manager'), true],
  ['an owner of the facility', given('group', 'member', { role: 'owner' }), true],
  ['another member', given('group', 'member', { role: 'security' }), false],
])('%s and what others wrote', (_, [where, who], mayDelete) => {
  const by = { channel: where, person: who }
  const attempt = (action: 'edit' | 'delete', sender: number) => () => admitChange(action, { sender }, by)
  expect(attempt('edit', who.no)).not.toThrow()
  expect(attempt('edit', who.no + 1)).toThrow('Only its author may edit a message.')
  if (mayDelete) expect(attempt('delete', who.no + 1)).not.toThrow()
  else expect(attempt('delete', who.no + 1)).toThrow('Only its author or a manager')
})
