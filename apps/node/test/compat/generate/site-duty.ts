/** The operations on duty roles, silences, roll calls and threads in an edge node's outbox. */
import { eventually } from '../../harness.ts'
import type { FixtureNode } from '../fixture-node.ts'
import { alarmsIn, perform } from '../operations.ts'
import { fromAny, weekMs } from './alarms.ts'
import { addRole } from './duty.ts'
import type { Recording } from './recording.ts'

/** Creates the targets while the link is up. @returns the frames that ben queues during the outage */
export async function prepareSiteDuty(
  recording: Recording,
  edge: FixtureNode,
  token: string,
): Promise<object[]> {
  const channel = await recording.addChannel('site-duty', ['anna', 'ben'])
  const person = recording.account('ben').id
  await recording.mutate('channels.setMemberRole', { id: channel, person, role: 'manager' })
  const role = await addRole(recording, 'Pier watch', channel, { people: ['anna'] })
  await using anna = await recording.client('anna')
  await using ben = await recording.client('ben')
  const taken = await anna.say(channel, 'To clear', { ack: fromAny })
  await perform(ben, { t: 'acknowledge', channel, seq: taken.seq })
  const rollCall = await anna.say(channel, 'Leave the pier', {
    ack: { withinMs: weekMs, from: 'all', rollCall: true },
  })
  await eventually(
    'the alarms at the site',
    async () => (await alarmsIn(edge, token, channel).catch(() => []))[1],
  )
  return [
    { t: 'takeDuty', channel, role, forMs: weekMs },
    { t: 'silence', channel, key: 'winch', forMs: weekMs, reason: 'New cable' },
    { t: 'clearAlarm', channel, seq: taken.seq },
    { t: 'acknowledge', channel, seq: rollCall.seq, answer: 'help' },
    { t: 'send', channel, body: 'Only in the thread', reply: taken.seq, threadOnly: true },
  ]
}
