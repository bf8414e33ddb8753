/** Duty roles with a rotation, an override and a taken shift, repeated escalation to a role, and silences. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { DutyCalendar } from '@holdfast/api/contract/duty'
import { eventually } from '../../harness.ts'
import { perform } from '../operations.ts'
import { alarmsOf, fromAny, soon, weekMs } from './alarms.ts'
import { ownerName, type Recording } from './recording.ts'

/** Long enough for the node to record a holder. */
const heldMs = 3000
const allDay = { days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'], from: '06:00', to: '06:00' }

/** Creates a role that these people hold at all times. @returns its id */
export async function addRole(
  recording: Recording,
  name: string,
  channel: string,
  shift: object,
): Promise<string> {
  const { id } = await recording.mutate('duty.create', { name, channel, timeZone: 'Europe/Oslo' })
  await recording.mutate('duty.update', { role: id, shifts: [{ ...allDay, ...shift }] })
  return id
}

/** No handover is due within 4 days, so the holders are the same during a test. */
export async function addDutyRoles(recording: Recording): Promise<void> {
  // The rotation is at anna, whom dora replaces. cleo has an override in the future.
  const electrical = await recording.addChannel('electrical', ['anna', 'ben', 'cleo', 'dora'])
  const rotation = { startsOn: recording.date(-2), everyDays: 7 }
  const role = await addRole(recording, 'Duty electrician', electrical, { people: ['anna', 'ben'], rotation })
  await recording.mutate('duty.addOverride', { role, people: ['dora'], until: recording.date(10) })
  const later = { from: recording.date(20), until: recording.date(22) }
  await recording.mutate('duty.addOverride', { role, people: ['cleo'], ...later }, 'cleo')
  await recording.mutate('messages.post', { channel: electrical, text: 'Lamp out, @duty-electrician' })

  // anna has taken ben's shift.
  const managers = await recording.addChannel('managers', ['anna', 'ben'])
  const manager = await addRole(recording, 'Duty manager', managers, { people: ['ben'] })
  await using anna = await recording.client('anna')
  await perform(anna, { t: 'takeDuty', channel: managers, role: manager, forMs: weekMs })

  const channel = await recording.addChannel('cranes', ['cleo'])
  const repeat = { times: 1, afterMs: soon.withinMs }
  await recording.mutate('alarmPolicy.set', { channel, steps: [{ roles: [manager] }], repeat })
  await recording.mutate('messages.post', { channel, text: 'Escalated twice', ack: soon })
  await eventually('the repeat', async () => (await alarmsOf(recording, managers))[1])
}

export async function addSilences(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('maintenance', ['anna', 'pump-3'])
  await using owner = await recording.client(ownerName)
  await using anna = await recording.client('anna')
  await using pump = await recording.client('pump-3')
  const silence = (reason: string, scope: object) =>
    perform(owner, { t: 'silence', channel, forMs: weekMs, reason, ...scope })

  await perform(owner, { t: 'endSilence', channel, silence: await silence('Ended early', { key: 'fan' }) })
  await silence('Seal change', { source: recording.account('pump-3').id })
  await silence('Smoke test', { key: 'smoke' })
  await pump.say(channel, 'Silenced', { ack: fromAny, alarmKey: 'pressure' })
  const { seq } = await pump.say(channel, 'Taken during the silence', { ack: fromAny, alarmKey: 'flow' })
  await perform(anna, { t: 'acknowledge', channel, seq })
}

/** A plan that is a cycle of days with an intended gap, a cover, and the recorded holders. */
export async function addDutyCycle(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('lookouts', ['anna', 'ben', 'cleo'])
  const { id: role } = await recording.mutate('duty.create', { name: 'Lookout', channel, timeZone: 'UTC' })
  const holders = async () =>
    (await recording.query<DutyCalendar>('duty.calendar', { role, past: true })).days
      .flatMap(({ periods }) => periods)
      .map(({ people }) => people[0]?.name)
  const cells = [...Array<string>(6).fill('anna'), 'ben', '']
  const plan = { startsOn: recording.date(-2), rows: [{ name: 'Day', from: '06:00', to: '06:00', cells }] }
  await recording.mutate('duty.update', { role, plan, allowsGaps: true })
  await sleep(heldMs)
  const cover = { people: ['cleo'], replaces: 'anna', until: recording.date(3) }
  await recording.mutate('duty.addOverride', { role, ...cover })
  await eventually('the recorded holder', async () => (await holders()).find(Boolean) === 'anna')
}
