/** Alarms in every state, escalation policies and pagers. Each alarm's text names its state. */
import { join } from 'node:path'
import type { AddedPager } from '@holdfast/api/contract/pagers'
import { openDatabase } from '@holdfast/db'
import { eventually } from '../../harness.ts'
import { alarmsIn, perform } from '../operations.ts'
import { ownerName, type Recording } from './recording.ts'

const hourMs = 3_600_000
/** A deadline that passes neither during the recording nor during a test. */
export const weekMs = 7 * 24 * hourMs
export const soon = { withinMs: 1000, from: 'any' }
export const fromAny = { withinMs: weekMs, from: 'any' }
const fromAll = { withinMs: weekMs, from: 'all' }

export async function addAlarms(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('alarms', ['anna', 'ben', 'cleo'])
  const owner = await recording.connect(ownerName)
  const [anna, ben] = [await recording.connect('anna'), await recording.connect('ben')]
  const raise = async (text: string, fields: object) => ({
    channel,
    seq: (await owner.say(channel, text, { priority: 'urgent', ...fields })).seq,
  })
  await perform(owner, { t: 'remind', ...(await raise('Open', { ack: fromAny })) })
  await perform(anna, { t: 'acknowledge', ...(await raise('Partly acknowledged', { ack: fromAll })) })
  const acknowledged = await raise('Acknowledged', { ack: fromAny, priority: 'high' })
  for (const client of [ben, anna]) await perform(client, { t: 'acknowledge', ...acknowledged })
  await perform(owner, { t: 'cancelAlarm', ...(await raise('Cancelled', { ack: fromAll })) })
  await raise('Cleared', { ack: fromAny, alarmKey: 'tank-1' })
  await raise('Tank 1 is normal', { alarmKey: 'tank-1', allClear: true })
  for (const text of ['Grouped', 'Tank 2 is still high'])
    await raise(text, { ack: fromAny, alarmKey: 'tank-2' })
  await raise('Expired', { ack: soon })
  // The recipients now differ from the members.
  await recording.mutate('channels.addMembers', { id: channel, members: ['dora'] })
  await recording.mutate('channels.removeMembers', { id: channel, members: ['cleo'] })
  const direct = await recording.mutate('channels.direct', { person: 'ben' }, 'anna')
  await anna.say(direct.id, 'Open in a direct conversation', { ack: fromAny })

  // A flood of alarms from 1 sender.
  const flood = await recording.addChannel('flood', ['ben'])
  for (let sensor = 1; sensor <= 21; sensor += 1)
    await owner.say(flood, `Sensor ${sensor}`, { ack: fromAny, alarmKey: `sensor-${sensor}` })
}

/** Restarts the core. */
export async function expireAlarm(recording: Recording): Promise<void> {
  await ageAlarms(recording, 25 * hourMs)
  await eventually('the expiry', async () => (await alarmsOf(recording, 'alarms')).at(-1)?.closed)
}

export const alarmsOf = async (recording: Recording, channel: string) =>
  alarmsIn(recording.core, await recording.token(ownerName), channel)

/** Only uptime ages an alarm, so the fixture's clock cannot. */
async function ageAlarms(recording: Recording, ms: number): Promise<void> {
  await recording.stopCore()
  const db = openDatabase(join(recording.paths.core, 'node.db'), { role: 'writer' })
  const saved = db.prepare("SELECT value FROM node_setting WHERE key = 'alarmAges'").pluck().get() as string
  const aged = Object.fromEntries(Object.keys(JSON.parse(saved)).map((id) => [id, [[0, ms]]]))
  db.prepare("UPDATE node_setting SET value = ? WHERE key = 'alarmAges'").run(JSON.stringify(aged))
  db.close()
  await recording.startCore()
  await recording.mutate('time.confirm', { at: recording.context.clock.now() })
}

export async function addEscalations(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('gas', ['ben'])
  const duty = await recording.addChannel('duty', ['anna'])
  await recording.addChannel('chiefs', ['anna'])
  await recording.mutate('alarmPolicy.set', {
    channel,
    steps: [
      { channels: ['duty'], people: ['anna'] },
      { afterMs: weekMs, channels: ['chiefs'] },
    ],
    templates: [{ name: 'Evacuate', text: 'Leave the quay', ack: fromAll, priority: 'high' }],
  })
  const escalate = async (text: string) => {
    await recording.mutate('messages.post', { channel, text, priority: 'urgent', ack: soon })
    return eventually('step 1', async () =>
      (await alarmsOf(recording, duty)).find((each) => each.text.includes(text)),
    )
  }
  const { seq } = await escalate('Acknowledged at step 1')
  await escalate('Escalated')
  const anna = await recording.connect('anna')
  await perform(anna, { t: 'acknowledge', channel: duty, seq })
  await anna.close()
}

/** Gives ben an approved pager, which it returns, a pending one and a revoked one. */
export async function addPagers(recording: Recording): Promise<AddedPager> {
  const add = (name: string) => recording.mutate<AddedPager>('pagers.add', { name }, 'ben')
  const pager = await add('Duty phone')
  await recording.mutate('devices.approve', { id: pager.id })
  await recording.mutate('devices.setOfflineAlert', { id: pager.id, minutes: 10_000 })
  await add('Spare phone')
  await recording.mutate('pagers.remove', { id: (await add('Lost phone')).id }, 'ben')
  return pager
}
