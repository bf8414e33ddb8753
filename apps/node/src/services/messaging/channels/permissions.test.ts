/** A page knows only its session and a view. From these, the shared rules must predict the state machine's outcome. */
import type { ChannelView } from '@holdfast/api/contract/channels'
import { type AccountAction, accountRefusal } from '@holdfast/api/contract/permissions/accounts'
import { alarmSettingsRefusal } from '@holdfast/api/contract/permissions/alarms'
import {
  addMembersRefusal,
  joinRefusal,
  leaveRefusal,
  makeDefaultRefusal,
  memberChangeRefusal,
} from '@holdfast/api/contract/permissions/channels'
import { dutyCreateRefusal } from '@holdfast/api/contract/permissions/duty'
import type { User } from '@holdfast/api/contract/permissions/facts'
import { conversationRefusal, messageChangeRefusal } from '@holdfast/api/contract/permissions/messages'
import type { Refusal } from '@holdfast/api/contract/permissions/refusal'
import { type Role, roles } from '@holdfast/api/contract/policy'
import { talkers } from '@holdfast/api/contract/policy-rule'
import { expect, test } from 'vitest'
import { idOf, type TestMachine } from '../../../state/machine-fixture.ts'
import { machinePool } from '../../../state/machine-pool-fixture.ts'
import { encodeOperation, operationOf } from '../../../state/operations/codec.ts'
import { ChannelViews } from './channel-views.ts'

const [anna, eva, fred, group] = [idOf('p', 2), idOf('p', 6), idOf('p', 7), idOf('g', 1)]
const actor = { id: eva, name: 'eva', remote: '' }
const populated = machinePool()

function addPerson(machine: TestMachine, id: string, role: Role, kind = 'person'): void {
  const name = id === eva ? 'eva' : 'fred'
  const person = { id, name, displayName: name, role, kind, passwordHash: null, mustChange: false }
  expect(machine.control('person.add', person)).toEqual({ value: null })
}

const codeOf = (outcome: unknown) => (outcome as { refused?: [string] }).refused?.[0] ?? 'accepted'
const predicted = (refusal: Refusal | null) => refusal?.code ?? 'accepted'

const standings = ['outsider', 'through a group', 'member', 'poster', 'manager', 'self-appointed'] as const

function enter(machine: TestMachine, id: string, standing: (typeof standings)[number]): void {
  if (standing === 'outsider') return
  if (standing === 'through a group') {
    machine.control('channel.addMembers', { id, members: [], groups: [group] })
    machine.control('group.addMembers', { id: group, members: [eva] })
    return
  }
  machine.control('channel.addMembers', { id, members: [eva], groups: [] })
  if (standing === 'self-appointed')
    machine.control('channel.setMemberRole', { id, person: eva, role: 'manager' }, actor)
  else machine.control('channel.setMemberRole', { id, person: eva, role: standing })
}

/** Each action's predicted and actual result. No action changes the permissions for a later one. */
function tryChannelActions(machine: TestMachine, user: User, no: number, ownSeq: number) {
  const { directory } = machine.machine
  const id = idOf('c', no)
  const [channel, person] = [directory.channels.get(id), directory.people.get(eva)]
  if (!channel || !person) throw new Error('The fixture lacks a record.')
  const view: ChannelView = JSON.parse(
    JSON.stringify(new ChannelViews(directory, machine.db).view(channel, person)),
  )
  const membership = channel.members.get(person.no)
  const control = (name: string, payload: object) => machine.control(name, { id, ...payload }, actor)
  const perform = (frame: { t: string } & Record<string, unknown>) => {
    const operation = operationOf(
      { channel: id, id: `${frame.t}${frame.seq}`, ...frame } as never,
      no,
      person.no,
    )
    return machine.apply([encodeOperation(operation)]).outcomes[0]
  }
  const change = (t: 'edit' | 'delete', seq: number): [Refusal | null, unknown] => [
    messageChangeRefusal(t, user, view, { isOwn: seq === ownSeq }),
    perform({ t, seq, body: 'new' }),
  ]
  const role = { id: idOf('dr', 1), name: 'Duty', handle: 'duty', channel: id, timeZone: 'UTC' }
  const policy = { channel: id, newSender: { id: idOf('p', 9), name: 'alarms' }, steps: [], templates: [] }
  const results: Record<string, [Refusal | null, unknown]> = {
    send: [
      conversationRefusal('send', user, view),
      perform({ t: 'send', body: 'hello', priority: 'normal' }),
    ],
    pin: [conversationRefusal('pin', user, view), perform({ t: 'pin', seq: 1, pinned: true })],
    editOther: change('edit', 2),
    deleteOther: change('delete', 2),
    ...(ownSeq > 0 && { editOwn: change('edit', ownSeq), deleteOwn: change('delete', ownSeq) }),
    createDutyRole: [dutyCreateRefusal(user, view), control('duty.create', role)],
    ...(!view.archived && {
      alarmSettings: [alarmSettingsRefusal(user, view), control('alarmPolicy.set', policy)],
    }),
    add: [addMembersRefusal(user, view), control('channel.addMembers', { members: [fred], groups: [] })],
    setRole: [
      memberChangeRefusal(user, view),
      control('channel.setMemberRole', { person: anna, role: 'poster' }),
    ],
    remove: [
      memberChangeRefusal(user, view),
      control('channel.removeMembers', { members: [fred], groups: [] }),
    ],
    makeDefault: [makeDefaultRefusal(view), control('channel.setDefault', { isDefault: true })],
    leave: [leaveRefusal(view, membership), control('channel.leave', {})],
    join: [joinRefusal(view), control('channel.join', {})],
  }
  return Object.entries(results)
}

test.each(talkers)('in every kind of channel, a page predicts the outcome for the role %s', (role) => {
  const seen = new Set<string>()
  for (const no of [1, 2, 3])
    for (const standing of standings)
      for (const archived of [false, true]) {
        using machine = populated()
        const id = idOf('c', no)
        addPerson(machine, eva, role)
        addPerson(machine, fred, 'member')
        enter(machine, id, standing)
        const [sent] = machine.apply([[0, no, 6, 'own', 'mine', 0, null]]).outcomes
        if (archived) machine.control('channel.archive', { id, archived })
        const ownSeq =
          codeOf(sent) === 'accepted' ? (machine.machine.directory.channels.get(id)?.head ?? 0) : 0
        for (const [action, [refusal, outcome]] of tryChannelActions(
          machine,
          { id: eva, role },
          no,
          ownSeq,
        )) {
          expect(predicted(refusal), `${action} in ${no} as ${standing}, archived: ${archived}`).toBe(
            codeOf(outcome),
          )
          seen.add(`${action} ${refusal === null}`)
        }
      }
  expect([...seen]).toEqual(expect.arrayContaining(['deleteOther true', 'deleteOther false', 'add true']))
})

const accountCommands: Record<AccountAction, string> = {
  update: 'person.update',
  setRole: 'person.setRole',
  setPassword: 'person.setPassword',
  resetFactors: 'factor.reset',
  endSessions: 'person.endSessions',
  unlock: 'person.unlock',
  resume: 'person.resume',
  suspend: 'person.suspend',
  erase: 'person.eraseAndKeepName',
}

test.each(roles)('for every kind of account, a page predicts the outcome for the role %s', (role) => {
  for (const other of roles)
    for (const kind of ['person', 'service'] as const) {
      using machine = populated()
      addPerson(machine, eva, role)
      addPerson(machine, fred, other, kind)
      const account = { id: fred, name: 'fred', role: other, kind, isProgram: false, factors: [] }
      const payload = { id: fred, displayName: 'Fred', role: other, passwordHash: 'x', keepSession: null }
      for (const [action, command] of Object.entries(accountCommands) as [AccountAction, string][]) {
        const status = machine.machine.directory.people.get(fred)?.status ?? 'erased'
        expect(
          predicted(accountRefusal(action, { id: eva, role }, { ...account, status })),
          `${action} ${other} ${kind}`,
        ).toBe(codeOf(machine.control(command, payload, actor)))
      }
    }
})
