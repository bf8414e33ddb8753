import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test } from 'vitest'
import type { Answer, EdgeFrame } from '../../../../edge/link/protocol.ts'
import type { LeftMessage } from '../../../../state/apply/undelivered.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import type { Conversations } from '../../../messaging/messages/conversations.ts'
import { ForwardedWrites } from '../inbound/forwarded-writes.ts'
import { returnQueueOfRemoved } from './removed-node.ts'

// The fixture: anna is person 2, and in channel 1 of two.
const anna = idOf('p', 2)

test('what still waited at an edge node that was removed is set aside for who wrote it, and nothing is stored', async () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  machine.control('channel.create', {
    ...{ id: idOf('c', 9), kind: 'group', name: 'hidden', topic: '', directKey: null, retentionDays: null },
    ...{ members: [idOf('p', 3)], groups: [] },
  })
  const sessions = {
    find: async (hash: string) => {
      if (hash !== 'anna') throw new HoldfastError('session-ended', 'It has ended.')
      return { id: idOf('s', 1), personId: anna, deviceId: null }
    },
    authenticateAtEdge: async () => ({ personId: anna, sessionId: idOf('s', 1) }),
    judge: () => null,
  }
  const undelivered: LeftMessage[] = []
  const ended: string[] = []
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: 1, remote: 'courier', directory, log: { admit: () => {} } },
    ...{ has: () => false, isRemoved: true, noteShown: async () => {} },
    endSession: async ({ id }) => void ended.push(id),
    sessions: sessions as unknown as SessionGuard,
    conversations: { sentBefore: () => null } as unknown as Conversations,
    clock: { now: () => 0 },
    wasThere: () => false,
    wasUndelivered: () => false,
    openDirect: async () => {},
    storeUndelivered: async (message) => {
      undelivered.push(message)
    },
  })
  const message = (channelNo: number, personNo: number, id: string) => [
    0,
    channelNo,
    personNo,
    id,
    id,
    0,
    null,
  ]
  async function* edgeFrames(): AsyncGenerator<EdgeFrame> {
    yield { t: 'show', n: 0, tokenHash: 'anna', proof: null, nonce: '' }
    yield { t: 'show', n: 0, tokenHash: 'somebody', proof: null, nonce: '' }
    const hidden = directory.channels.get(idOf('c', 9))?.no ?? 0
    const commands = [message(1, 2, 'kept'), message(1, 3, 'not shown'), message(hidden, 2, 'guessed')]
    commands.push([1, 1, 2, 'edit', 7, 'edit'])
    yield { t: 'say', said: commands.map((command, i) => [i + 1, command, 5, null]) }
    yield { t: 'end', n: 0, tokenHash: 't9' }
  }
  const answers: Answer[] = []
  for await (const frame of returnQueueOfRemoved(forwardedWrites, edgeFrames()))
    answers.push(...(frame.answers ?? []))
  expect(answers.map(([n, code]) => [n, code])).toEqual([
    [1, 'forbidden'],
    [2, 'unauthenticated'],
    [3, 'forbidden'],
    [4, 'forbidden'],
  ])
  expect(ended).toEqual([idOf('s', 1)])
  // An edge node learns by no number what a channel is called that its people are not in.
  expect(undelivered.map(({ id, channel, reason }) => [id, channel, reason])).toEqual([
    ['kept', idOf('c', 1), 'The edge node was removed before this message reached the core.'],
    ['guessed', '', 'The edge node was removed before this message reached the core.'],
    [
      'edit',
      idOf('c', 1),
      'It was to replace message 7. The edge node was removed before this message reached the core.',
    ],
  ])
})
