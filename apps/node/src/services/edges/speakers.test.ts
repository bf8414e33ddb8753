import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../state/machine-fixture.ts'
import type { SessionGuard } from '../auth/session-guard.ts'
import type { Conversations, Settled } from '../messages/conversations.ts'
import { Speakers } from './speakers.ts'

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
      send: (_by: unknown, _frame: unknown, settled: Settled) => settled(null, { seq: 1 }, 0),
    }
    const speakers = new Speakers({
      ...{ edge: 1, remote: '', directory, has: () => true, log: { admit: () => {} } },
      sessions: sessions as unknown as SessionGuard,
      conversations: conversations as unknown as Conversations,
      wasThere: () => false,
      noteShown: async () => {},
      endSession: async () => {},
      setAside: async () => {},
    })
    await speakers.show({ tokenHash: '', proof: 'proof', nonce: '' })
    const changedAt = directory.people.get(anna)?.updatedAt ?? 0
    const say = () =>
      new Promise((resolve) => {
        const settled: Settled = (error) => resolve(error?.code ?? 'stored')
        void speakers.say([0, 1, 2, 'id', 'text', 0, null], {
          writtenAt: null,
          proof: 'signed',
          writer: { person: anna, changedAt, channel: idOf('c', 1), session: 'of the site' },
          settled,
          isOpen: () => true,
        })
      })
    expect(await say()).toBe('stored')
    expect(machine.control(command, { id: anna, ...payload })).toEqual({ value: null })
    speakers.revalidate()
    expect(await say()).toBe('forbidden')
  },
)
