/** A shelved fault, an alarm that was handed back, an early escalation, a person marked as safe, and a source's rules. */
import type { NewToken } from '@holdfast/api/contract/tokens'
import { eventually } from '../../harness.ts'
import { perform } from '../operations.ts'
import { alarmsOf, fromAny, weekMs } from './alarms.ts'
import { ownerName, type Recording } from './recording.ts'

/** The longest time for which a fault can be shelved. It outlasts a test. */
const shelveMs = 12 * 3_600_000

export async function addAlarmActions(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('turbines', ['anna', 'ben', 'pump-3'])
  const engineers = await recording.addChannel('engineers', ['dora'])
  await recording.mutate('alarmPolicy.set', { channel, steps: [{ channels: [engineers] }] })
  await using owner = await recording.client(ownerName)
  await using anna = await recording.client('anna')
  const raise = async (text: string, fields: object = {}) => ({
    channel,
    seq: (await owner.say(channel, text, { ack: fromAny, ...fields })).seq,
  })

  await using pump = await recording.client('pump-3')
  await pump.say(channel, 'Shelved', { ack: fromAny, alarmKey: 'vibration' })
  const source = recording.account('pump-3').id
  const shelving = { source, key: 'vibration', forMs: shelveMs, reason: 'Loose sensor' }
  await perform(anna, { t: 'silence', channel, ...shelving })

  const handedBack = await raise('Handed back')
  await perform(anna, { t: 'acknowledge', ...handedBack })
  await perform(anna, { t: 'handBackAlarm', ...handedBack })

  await perform(anna, { t: 'escalateAlarm', ...(await raise('Escalated early')) })
  await eventually('the early escalation', async () => (await alarmsOf(recording, engineers))[0])

  const rollCall = await raise('Leave the hall', { ack: { withinMs: weekMs, from: 'all', rollCall: true } })
  await perform(owner, { t: 'markSafe', ...rollCall, person: recording.account('ben').id })
}

/** Leaves 1 fault of the source `switchgear` taken and 1 ringing. @returns its token */
export async function addSourceRules(recording: Recording): Promise<string> {
  const channel = await recording.addChannel('power', ['anna'])
  const { token } = await recording.mutate<NewToken>('tokens.create', {
    name: 'switchgear',
    channels: [channel],
    can: ['post'],
  })
  await recording.mutate('equipment.setRules', {
    source: 'switchgear',
    presets: ['alertmanager'],
    rules: [
      { when: { contains: ['self-test'] }, do: 'ignore' },
      { when: { contains: ['restored'] }, do: 'clear', key: '{before}' },
      { when: { contains: ['failed'] }, do: 'ring', key: '{before}', ack: fromAny, repeats: true },
    ],
  })
  for (const text of ['Mains A failed', 'Mains B failed', 'Daily self-test'])
    await recording.core.post(`/hooks/power/${token}`, { text })
  const [first] = await alarmsOf(recording, channel)
  await using anna = await recording.client('anna')
  await perform(anna, { t: 'acknowledge', channel, seq: first?.seq })
  return token
}
