/** Since 0.4.0: the heartbeats and the spool of generate/equipment.ts. */
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { expect } from 'vitest'
import type { OpenedFixture } from '../opened-fixture.ts'

async function heartbeatOf(facility: OpenedFixture, program: string): Promise<ProgramView['heartbeat']> {
  return (await facility.query<ProgramView[]>('tokens.list')).find(({ name }) => name === program)?.heartbeat
}

export async function checkHeartbeatAlarm(facility: OpenedFixture): Promise<void> {
  expect(await heartbeatOf(facility, 'logger')).toMatchObject({ state: 'missing' })
  await facility.node.get(`/api/v1/heartbeat/${facility.manifest.heartbeatToken}`, '')
  await expect
    .poll(async () => (await facility.alarms('heartbeats'))[0])
    .toMatchObject({ closed: { reason: 'all-clear' } })
}

/** Beats and the spool are not in a backup. */
export async function checkBeatsAndSpool(facility: OpenedFixture): Promise<void> {
  expect(await heartbeatOf(facility, 'nightly-job')).toMatchObject({
    state: 'healthy',
    lastBeatAt: expect.any(Number),
  })

  expect(await facility.alarms('cold-store')).toHaveLength(1)
  await facility.mutate('tokens.rotate', { program: 'chiller' })
  const open = (text: string) => ({ text: expect.stringContaining(text), closed: null })
  const alarms = () => facility.alarms('cold-store')
  await expect
    .poll(alarms)
    .toMatchObject([
      open('Compressor stopped'),
      { ...open('Cold store at -9 C'), files: [{ name: 'readings.txt' }] },
      open('Cold store door is open'),
    ])
  const path = `/files/${(await alarms())[1]?.files?.[0]?.id}`
  expect((await facility.node.get(path, `Bearer ${(await facility.session()).token}`)).trim()).toBe(
    '-18 -14 -9',
  )
}
