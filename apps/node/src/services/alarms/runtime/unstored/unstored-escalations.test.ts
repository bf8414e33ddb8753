import { alarmId } from '@holdfast/api/contract/alarm-state'
import { expect, test } from 'vitest'
import { anna, runtime, second, step } from '../jobs-fixture.ts'
import { emptyList } from './spool-list.ts'
import { UnstoredEscalations } from './unstored-escalations.ts'

test.for([true, false])(
  'the rings of an unstored step go to its alarm only if an answer keeps it from being posted (%s)',
  async (isAnswered) => {
    const { setPolicy, send, perform, after, isolate, node, clock } = await runtime()
    setPolicy({ steps: [step(0)] })
    const { seq } = send(10 * second)
    const [{ alarm }] = await after(0)
    const { directory, ages, presence, board } = node()
    const moved = []
    const escalations = new UnstoredEscalations({
      ...{ directory, clock, presence, alarmAges: ages, liveAlarms: board },
      timeline: { onStored: (...ids) => moved.push(ids) },
    })
    isolate()
    clock.advance(10 * second)
    const [rung] = escalations.list(emptyList).alarms
    escalations.settleUnposted()
    expect(moved).toEqual([])

    if (!isAnswered) await after(0)
    perform(anna, { t: 'acknowledge', seq })
    await after(0)
    escalations.settleUnposted()
    expect(moved).toEqual(isAnswered ? [[alarmId(rung), alarm.id]] : [])
  },
)
