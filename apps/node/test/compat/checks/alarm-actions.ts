/** Since 0.5.0: the alarms and the source of generate/alarm-actions.ts. */
import type { SilenceView } from '@holdfast/api/contract/silences'
import { expect } from 'vitest'
import type { OpenedFixture } from '../opened-fixture.ts'

export async function checkAlarmActions(facility: OpenedFixture): Promise<void> {
  const alarms = () => facility.alarms('turbines')
  const [shelved, handedBack, , rollCall] = await alarms()
  const { channel, silencedUntil } = shelved ?? expect.unreachable()
  expect(silencedUntil).toEqual(expect.any(Number))
  const { silences } = await facility.query<{ silences: SilenceView[] }>('silences.list', { channel })
  // Any member may end a silence that shelves a fault.
  await facility.perform('ben', { t: 'endSilence', channel, silence: silences[0]?.id })
  await facility.perform('ben', { t: 'acknowledge', channel, seq: handedBack?.seq })
  const [copy, ...others] = await facility.alarms('engineers')
  expect(others).toEqual([])
  await facility.perform('dora', { t: 'acknowledge', channel: copy?.channel, seq: copy?.seq })
  // ben is marked as safe, so the roll call ends without his own answer.
  await facility.perform('anna', { t: 'acknowledge', channel, seq: rollCall?.seq, answer: 'safe' })

  const by = (name: string) => ({ reason: 'acknowledged', by: { person: facility.account(name).id } })
  await expect.poll(alarms).toMatchObject([
    { text: 'Shelved', state: 'ringing' },
    { text: 'Handed back', closed: by('ben') },
    { text: 'Escalated early', step: 1, closed: by('dora') },
    { text: 'Leave the hall', closed: { reason: 'acknowledged' } },
  ])
  expect((await alarms())[0]?.silencedUntil).toBeUndefined()
}

export async function checkSourceRules(facility: OpenedFixture): Promise<void> {
  for (const text of ['Mains A restored', 'Mains B restored', 'Self-test 12', 'Mains C failed'])
    await facility.node.post(`/hooks/power/${facility.manifest.sourceToken}`, { text })
  await expect
    .poll(() => facility.alarms('power'))
    .toMatchObject([
      { text: 'Mains A failed', state: 'ended' },
      { text: 'Mains B failed', state: 'cleared' },
      { text: 'Mains C failed', state: 'ringing' },
    ])
  expect((await facility.messages('power')).filter(({ body }) => /self-test/i.test(body))).toEqual([])
}
