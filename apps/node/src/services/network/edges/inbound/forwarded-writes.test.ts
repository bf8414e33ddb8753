import { HoldfastError } from '@holdfast/api/contract/errors'
import { bodyFields, joinTexts, personValue } from '@holdfast/api/contract/node-text'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import { expect, test } from 'vitest'
import type { LeftMessage } from '../../../../state/apply/undelivered.ts'
import { directChannelId } from '../../../../state/direct-pairs.ts'
import { maxChannelNo } from '../../../../state/keys.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { deviceSession } from '../../../../state/newest-token.ts'
import { operationOf, operationText } from '../../../../state/operations/codec.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import type { Conversations, Settled } from '../../../messaging/messages/conversations.ts'
import { ForwardedWrites } from './forwarded-writes.ts'

// The fixture: anna is person 2, with device 1, and in channel 1.
const [anna, device] = [idOf('p', 2), idOf('d', 1)]

test.each([
  ['a new password', 'person.setPassword', { passwordHash: 'y', mustChange: true, keepSession: null }],
  ['a suspension', 'person.suspend', {}],
])(
  'regression: %s ends to speak for who signed in at a site that was cut off',
  async (_, command, payload) => {
    using machine = new TestMachine().setUp().populate()
    const certificate = { pem: 'pem', serial: '01', expiresAt: 1e15 }
    machine.control('device.approve', { id: device, certificate })
    const { directory } = machine.machine
    const sessions = {
      find: () => Promise.reject(new HoldfastError('session-ended', 'Home does not know this session.')),
      deviceAtEdge: async () => directory.devices.get(device),
    }
    const conversations = {
      perform: (_by: unknown, _frame: unknown, settled: Settled) => settled(null, { seq: 1 }, 0),
    }
    const forwardedWrites = new ForwardedWrites({
      ...{ edge: 1, remote: '', directory, has: () => true, log: { admit: () => {} } },
      sessions: sessions as unknown as SessionGuard,
      conversations: conversations as unknown as Conversations,
      clock: { now: () => 0 },
      wasThere: () => false,
      wasUndelivered: () => false,
      noteShown: async () => {},
      endSession: async () => {},
      openDirect: async () => {},
      storeUndelivered: async () => {},
    })
    await forwardedWrites.delegated.show({ tokenHash: '', proof: 'proof', nonce: '' })
    const changedAt = directory.people.get(anna)?.updatedAt ?? 0
    const say = () =>
      new Promise((resolve) => {
        const settled: Settled = (error) => resolve(error?.code ?? 'stored')
        void forwardedWrites.say([0, 1, 2, 'id', 'text', 0, null], {
          writtenAt: null,
          proof: 'signed',
          writer: { person: anna, changedAt, channel: idOf('c', 1), session: 'of the site' },
          settled,
          isOpen: () => true,
        })
      })
    expect(await say()).toBe('stored')
    expect(machine.control(command, { id: anna, ...payload })).toEqual({ value: null })
    forwardedWrites.delegated.revalidate()
    expect(await say()).toBe('forbidden')
  },
)

test('an edge node is not believed: no other command, no other channel, and nothing for who never signed in there', async () => {
  using machine = new TestMachine().setUp().populate()
  const sessions = {
    find: async () => ({ id: idOf('s', 1), deviceId: null }),
    authenticateAtEdge: async () => ({ personId: anna, sessionId: idOf('s', 1) }),
    admitsAlarms: () => false,
  }
  const undelivered: string[] = []
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: '', directory: machine.machine.directory, log: { admit: () => {} } },
    ...{
      has: (no) => no === 1,
      clock: { now: () => 0 },
      wasThere: () => false,
      wasUndelivered: () => false,
      noteShown: async () => {},
      endSession: async () => {},
    },
    sessions: sessions as unknown as SessionGuard,
    conversations: { sentBefore: () => null } as unknown as Conversations,
    openDirect: async () => {},
    storeUndelivered: async ({ id }) => void undelivered.push(id),
  })
  await forwardedWrites.delegated.show({ tokenHash: '', proof: null, nonce: '' })
  const say = (command: unknown, session?: string | null) =>
    new Promise((resolve, reject) => {
      const writer =
        session === undefined ? null : { person: idOf('p', 1), changedAt: 0, channel: idOf('c', 1), session }
      const settled: Settled = (error) => resolve(error?.code)
      forwardedWrites
        .say(command, { writtenAt: 1, proof: null, writer, settled, isOpen: () => true })
        .catch(reject)
    })
  expect(await say([4, 'person.suspend', { id: anna, name: 'anna', remote: '' }, { id: anna }])).toBe(
    'bad-request',
  )
  expect(await say([0, 2, 2, 'elsewhere', 'text', 0, null])).toBe('not-member')
  const forward = { channel: idOf('c', 2), seq: 1 }
  const copy = operationOf({ t: 'send', channel: idOf('c', 1), id: 'copy', body: 'text', forward }, 1, 2)
  expect(await say(JSON.parse(operationText(copy)))).toBe('not-member')
  expect(await say([0, 1, 2, 'huge', 'x'.repeat(1_000_000), 0, null])).toBe('bad-request')
  for (const session of [undefined, null, 'invented', idOf('s', 1)])
    expect(await say([0, 1, 1, 'forged', 'text', 0, null], session)).toBe('unauthenticated')
  expect(undelivered).toEqual(['elsewhere', 'copy'])
})

test("a program's refused message keeps its ID and values, so that an erasure finds the names", async () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  directory.people.get(anna).can = ['send']
  const undelivered: LeftMessage[] = []
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: '', directory, has: () => true, wasThere: () => true },
    sessions: { demandNetwork: () => {}, find: () => null } as unknown as SessionGuard,
    conversations: { sentBefore: () => null } as unknown as Conversations,
    storeUndelivered: async (message) => void undelivered.push(message),
  })
  const { body, nodeText } = bodyFields(joinTexts([personValue({ id: idOf('p', 1), displayName: 'Zoe' })]))
  const operation = operationOf({ t: 'send', channel: idOf('c', 1), id: 'alert', body }, 1, 2)
  const writer = { person: anna, changedAt: 0, channel: idOf('c', 1), session: 'ended' }
  await forwardedWrites.say(JSON.parse(operationText({ ...operation, data: { nodeText } })), {
    ...{ writtenAt: 1, proof: null, writer, settled: () => {}, isOpen: () => true },
  })
  expect(undelivered).toMatchObject([{ body, operation: { nodeText } }])
})

test("a pager's credential authorizes only acknowledgements, and only while the pager is approved", async () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const pager = {
    id: idOf('d', 9),
    name: 'phone',
    thumbprint: 'pager',
    credentialHash: 'c',
    isApproved: true,
  }
  machine.control('pager.add', { ...pager, session: idOf('s', 1) }, { id: anna, name: 'anna', remote: '' })
  const conversations = {
    perform: (_by: unknown, _frame: unknown, settled: Settled) => settled(null, { seq: 1 }, 0),
  }
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: '', directory, has: () => true, log: { admit: () => {} }, clock: { now: () => 0 } },
    sessions: { find: async () => directory.sessionsByHash.get('c') } as unknown as SessionGuard,
    conversations: conversations as unknown as Conversations,
    wasThere: () => true,
    wasUndelivered: () => false,
    noteShown: async () => {},
    endSession: async () => {},
    openDirect: async () => {},
    storeUndelivered: async () => {},
  })
  await forwardedWrites.delegated.show({ tokenHash: 'c', proof: null, nonce: '' })
  const say = (frame: OperationFrame) =>
    new Promise((resolve) => {
      const settled: Settled = (error) => resolve(error?.code ?? 'stored')
      const command = JSON.parse(operationText(operationOf(frame, 1, 2)))
      void forwardedWrites.say(command, {
        writtenAt: null,
        proof: null,
        writer: null,
        settled,
        isOpen: () => true,
      })
    })
  const target = { channel: idOf('c', 1), id: 'id', seq: 1 }
  expect(await say({ t: 'acknowledge', ...target })).toBe('stored')
  expect(await say({ t: 'delete', ...target })).toBe('unauthenticated')
  machine.control('device.revoke', { id: pager.id, reason: '' })
  forwardedWrites.delegated.revalidate()
  expect(await say({ t: 'acknowledge', ...target })).toBe('unauthenticated')
})

test("an edge node posts as the alerts' program only in its own channels that have a ringing rule", async () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const newSender = { id: idOf('p', 9), name: 'holdfast-alerts' }
  for (const [version, ackWithinMs] of [60_000, null, 60_000].entries()) {
    const target = { kind: 'channel', channel: idOf('c', version + 1) }
    const rule = { id: `ar_${version}`, name: 'Ops', minLevel: 'info', delaySeconds: 0, ackWithinMs, target }
    machine.control('alert.saveRule', { version, rule, isNew: true, newSender })
  }
  const conversations = {
    perform: (_by: unknown, _frame: unknown, settled: Settled) => settled(null, { seq: 1 }, 0),
  }
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: '', directory, log: { admit: () => {} }, clock: { now: () => 0 } },
    has: (no) => no !== 3,
    sessions: { demandNetwork: () => {} } as unknown as SessionGuard,
    conversations: conversations as unknown as Conversations,
    wasThere: () => false,
    wasUndelivered: () => false,
    noteShown: async () => {},
    endSession: async () => {},
    openDirect: async () => {},
    storeUndelivered: async () => {},
  })
  const senderNo = directory.people.get(newSender.id)?.no ?? 0
  const forward = (no: number, fields: { t: 'send'; body: string } | { t: 'delete'; seq: number }) =>
    new Promise((resolve) => {
      const settled: Settled = (error) => resolve(error?.code ?? 'stored')
      const frame = { ...fields, channel: idOf('c', no), id: 'id' }
      const command = JSON.parse(operationText(operationOf(frame, no, senderNo)))
      void forwardedWrites.say(command, {
        writtenAt: null,
        proof: null,
        writer: null,
        settled,
        isOpen: () => true,
      })
    })
  const post = { t: 'send', body: 'Alert' } as const
  expect(await forward(1, post)).toBe('stored')
  expect(await forward(2, post)).toBe('forbidden')
  expect(await forward(3, post)).toBe('not-member')
  expect(await forward(1, { t: 'delete', seq: 1 })).toBe('unauthenticated')
})

test("regression: a site's first duty notice to someone is stored although a setting changes while its conversation is created", async () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const [program, peer] = [anna, idOf('p', 1)]
  const channel = directChannelId(program, peer)
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: '', directory, log: { admit: () => {} }, clock: { now: () => 1 } },
    ...{ has: () => false, wasThere: () => false, wasUndelivered: () => false },
    sessions: { admitsAlarms: () => true },
    conversations: { perform: (_by, _frame, settled) => settled(null, { seq: 1 }, 0) },
    openDirect: async () => {
      machine.control('channel.direct', { id: channel, people: [program, peer], retentionDays: null })
      forwardedWrites.delegated.revalidate()
    },
  })
  const id = `handover-${idOf('dr', 1)}-1-0000001-on`
  const answer = Promise.withResolvers()
  await forwardedWrites.say([0, maxChannelNo + 1, 2, id, 'You are on duty.', 0, null], {
    writtenAt: 1,
    proof: null,
    writer: { person: program, changedAt: 0, channel, peer, session: deviceSession },
    settled: (error) => answer.resolve(error?.code ?? 'stored'),
    isOpen: () => true,
  })
  expect(await answer.promise).toBe('stored')
})
