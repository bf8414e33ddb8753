/** An alarm in each state of the life cycle, a roll call with a request for help, and alarms that ring again. */
import { eventually } from '../../harness.ts'
import { perform } from '../operations.ts'
import { alarmsOf, fromAny, soon, weekMs } from './alarms.ts'
import { ownerName, type Recording } from './recording.ts'

export async function addAlarmLifecycle(recording: Recording): Promise<void> {
  await addStates(recording)
  await addRollCall(recording)
  await addReopenings(recording)
}

async function addStates(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('plant', ['anna', 'ben'])
  await using owner = await recording.client(ownerName)
  await using anna = await recording.client('anna')
  const raise = async (text: string, fields: object = {}) => ({
    channel,
    seq: (await owner.say(channel, text, { ack: fromAny, ...fields })).seq,
  })
  const take = (alarm: object) => perform(anna, { t: 'acknowledge', ...alarm })
  const clear = (alarmKey: string) => owner.say(channel, 'Normal', { alarmKey, allClear: true })

  await raise('Boiler at 72 C', { id: 'boiler-72', alarmKey: 'boiler', priority: 'high' })
  await raise('Boiler at 118 C', { id: 'boiler-118', alarmKey: 'boiler', priority: 'urgent' })
  await take(await raise('Taken', { alarmKey: 'valve', occurrence: 'first' }))
  const edited = await raise('Leak at berth 4')
  await take(edited)
  await owner.edit(channel, edited.seq, 'Leak at berth 5')
  const clearedByMember = await raise('Taken and marked as cleared')
  await take(clearedByMember)
  await perform(anna, { t: 'clearAlarm', ...clearedByMember })
  await take(await raise('Taken and cleared by its source', { alarmKey: 'filter' }))
  await clear('filter')
  await raise('Flapping', { alarmKey: 'door' })
  await clear('door')
  await raise('Flapping', { alarmKey: 'door' })
  await raise('Flapping', { alarmKey: 'door' })
}

/** anna is safe, ben needs help and cleo is missing. The request for help has escalated to dora. */
async function addRollCall(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('muster', ['anna', 'ben', 'cleo'])
  const rescue = await recording.addChannel('rescue', ['dora'])
  await recording.mutate('alarmPolicy.set', { channel, steps: [{ channels: [rescue] }] })
  await using owner = await recording.client(ownerName)
  const ack = { withinMs: weekMs, from: 'all', rollCall: true }
  const { seq } = await owner.say(channel, 'Fire in hall 2', { ack, priority: 'urgent' })
  for (const [name, answer] of Object.entries({ anna: 'safe', ben: 'help' })) {
    await using client = await recording.client(name)
    await perform(client, { t: 'acknowledge', channel, seq, answer })
  }
  await eventually(
    'the escalation of the request for help',
    async () => (await alarmsOf(recording, rescue))[0],
  )
}

async function addReopenings(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('repairs', ['anna'])
  await using owner = await recording.client(ownerName)
  await using anna = await recording.client('anna')
  const raiseAndTake = async (text: string, clearWithinMs: number) => {
    await recording.mutate('alarmPolicy.set', { channel, clearWithinMs })
    const { seq } = await owner.say(channel, text, { ack: fromAny })
    await perform(anna, { t: 'acknowledge', channel, seq })
  }
  await raiseAndTake('Reopened', soon.withinMs)
  await eventually('the reopening', async () => (await alarmsOf(recording, channel))[0]?.reopened)
  await raiseAndTake('Reopens in a week', weekMs)
}
