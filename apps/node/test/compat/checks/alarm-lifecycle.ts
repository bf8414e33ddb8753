/** Since 0.4.0: the alarms of generate/alarm-lifecycle.ts continue by the rules of their state. */
import { expect } from 'vitest'
import type { OpenedFixture } from '../opened-fixture.ts'

const ack = { withinMs: 7 * 86_400_000, from: 'any' }

export async function checkAlarmStates(facility: OpenedFixture): Promise<void> {
  const [boiler, taken, edited, , , , flapping] = await facility.alarms('plant')
  const { channel, seq } = boiler ?? expect.unreachable()
  const post = (text: string, fields: object) =>
    facility.mutate('messages.post', { channel, text, ...fields })

  // An acknowledgement covers only the text that its author was shown.
  const ben = await facility.node.connect((await facility.session('ben')).token)
  await ben.refused({ t: 'acknowledge', channel, seq, shown: 'boiler-72' })
  await ben.close()
  await facility.perform('ben', { t: 'acknowledge', channel, seq, shown: 'boiler-118' })
  await facility.perform('ben', { t: 'acknowledge', channel, seq: edited?.seq, shown: edited?.revision })
  // Unchanged repeats are counted: of a taken alarm, because it is the same occurrence, and of an open one.
  await post('Taken', { ack, alarmKey: 'valve', occurrence: 'first' })
  await post('Flapping', { ack, alarmKey: 'door' })
  await post('Normal', { alarmKey: 'valve', allClear: true })

  const cleared = { closed: { reason: 'acknowledged' }, clearedAt: expect.any(Number) }
  await expect
    .poll(() => facility.alarms(channel))
    .toMatchObject([
      { text: 'Boiler at 118 C', priority: 'urgent', closed: { reason: 'acknowledged' } },
      { ...cleared, text: 'Taken', grouped: 1, takenBy: taken?.takenBy },
      { text: 'Leak at berth 5', closed: { by: { person: facility.account('ben').id } } },
      cleared,
      cleared,
      { text: 'Flapping', closed: { reason: 'all-clear' }, takenBy: null },
      { text: 'Flapping', closed: null, grouped: 2, revision: flapping?.revision },
      { text: 'With a file', closed: null, files: [{ name: 'gauge.txt' }] },
    ])
}

export async function checkRollCall(facility: OpenedFixture): Promise<void> {
  const [{ channel, seq } = expect.unreachable()] = await facility.alarms('muster')
  const [copy] = await facility.alarms('rescue')
  const rollCall = async () => (await facility.alarms(channel))[0]
  await facility.perform('dora', { t: 'acknowledge', channel: copy?.channel, seq: copy?.seq })
  await facility.perform('cleo', { t: 'acknowledge', channel, seq, answer: 'safe' })
  // Everyone has answered, but ben still needs help.
  await expect.poll(rollCall).toMatchObject({ acknowledged: 3, helpRequests: 1, closed: null })
  expect(await facility.query('alarms.list', { channel }, 'ben')).toMatchObject({
    alarms: [{ needsHelp: true, helpTakenBy: 'Dora' }],
  })
  await facility.perform('ben', { t: 'acknowledge', channel, seq, answer: 'safe' })
  await expect.poll(rollCall).toMatchObject({ closed: { reason: 'acknowledged' } })
  // The request for help has escalated only once.
  expect(await facility.alarms('rescue')).toHaveLength(1)
}

export async function checkReopenings(facility: OpenedFixture): Promise<void> {
  const [{ channel, seq } = expect.unreachable()] = await facility.alarms('repairs')
  // Only a reopened alarm can be marked as cleared while it is open.
  await facility.perform('anna', { t: 'clearAlarm', channel, seq })
  await facility.mutate('alarmPolicy.set', { channel, clearWithinMs: 1000 })
  await expect
    .poll(() => facility.alarms(channel))
    .toMatchObject([
      { text: 'Reopened', closed: { reason: 'all-clear' } },
      { text: 'Reopens in a week', closed: null, reopened: true },
    ])
}
