/** Since 0.4.0: the duty roles and silences of generate/duty.ts decide whom an alarm rings. */
import type { DutyCalendar, DutyRoleView } from '@holdfast/api/contract/duty'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { expect } from 'vitest'
import type { OpenedFixture } from '../opened-fixture.ts'

const ack = { withinMs: 3_600_000, from: 'any' }

export async function checkDutyRoles(facility: OpenedFixture): Promise<void> {
  const roles = async () =>
    (await facility.query<{ roles: DutyRoleView[] }>('duty.list')).roles.filter(({ name }) =>
      name.startsWith('Duty'),
    )
  const role = 'Duty electrician'
  // Until the clock is confirmed after the downtime, alarms ignore the plan.
  await facility.mutate('time.confirm', { at: facility.context.clock.now() })
  // An alarm rings everyone if its holder stays unreachable.
  const dora = await facility.node.connect((await facility.session('dora')).token)
  await facility.mutate('messages.post', { channel: 'electrical', text: 'Fuse blown', ack })
  await expect.poll(() => facility.alarms('electrical')).toMatchObject([{ onDuty: ['Dora'] }])
  await dora.close()

  // Without the override and the take, the plans apply.
  const { overrides } = await facility.query<DutyCalendar>('duty.calendar', { role })
  await facility.mutate('duty.removeOverride', { role, id: overrides[0]?.id })
  const manager = (await roles())[1] ?? expect.unreachable()
  await facility.perform('anna', { t: 'releaseDuty', channel: manager.channel?.id, role: manager.id })
  await expect.poll(roles).toMatchObject([
    { source: 'plan', people: ['anna'] },
    { source: 'plan', people: ['ben'] },
  ])
}

export async function checkRepeatedEscalation(facility: OpenedFixture): Promise<void> {
  const states = async (channel: string) =>
    (await facility.alarms(channel)).map(({ closed }) => closed?.reason ?? 'open')
  // The second repeat replaces the first, and no earlier copy is posted again.
  await facility.mutate('alarmPolicy.set', { channel: 'cranes', repeat: { times: 2, afterMs: 1000 } })
  await expect.poll(() => states('managers')).toEqual(['cancelled', 'cancelled', 'open'])
  const copy = (await facility.alarms('managers'))[2]
  await facility.perform('ben', { t: 'acknowledge', channel: copy?.channel, seq: copy?.seq })
  await expect
    .poll(() => facility.alarms('cranes'))
    .toMatchObject([{ step: 3, closed: { reason: 'acknowledged' } }])
}

export async function checkSilences(facility: OpenedFixture): Promise<void> {
  const { silences } = await facility.query<{ silences: SilenceView[] }>('silences.list', {
    channel: 'maintenance',
  })
  const { id, channel } = silences.find(({ reason }) => reason === 'Seal change') ?? expect.unreachable()
  for (const alarmKey of ['smoke', 'fan'])
    await facility.mutate('messages.post', { channel, text: alarmKey, alarmKey, ack })
  // At the end of the pump's silence, its open alarm rings, and so does the taken one that has no all-clear.
  await facility.perform('olga', { t: 'endSilence', channel, silence: id })
  const ringing = async () =>
    (await facility.alarms(channel)).flatMap(({ text, closed, silencedUntil }) =>
      closed || silencedUntil ? [] : text,
    )
  await expect.poll(ringing).toEqual(['Silenced', 'Taken during the silence', 'fan'])
}

/** Since 0.5.0. */
export async function checkDutyCycle(facility: OpenedFixture): Promise<void> {
  const role = 'Lookout'
  const from = new Date(facility.manifest.stoppedAt - 86_400_000).toISOString().slice(0, 10)
  const calendar = () => facility.query<DutyCalendar>('duty.calendar', { role, from, past: true })
  const { overrides, days } = await calendar()
  expect(overrides).toMatchObject([{ people: [{ name: 'cleo' }], replaces: { name: 'anna' } }])
  const holders = days
    .flatMap(({ periods }) => periods)
    .flatMap(({ people }) => people.map(({ name }) => name))
  // anna held the role until the cover began.
  expect(holders.slice(0, 2)).toEqual(['anna', 'cleo'])
  await facility.mutate('duty.removeOverride', { role, id: overrides[0]?.id })
  expect((await calendar()).role).toMatchObject({ source: 'plan', people: ['anna'] })
}
