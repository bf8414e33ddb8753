import { expect, test } from 'vitest'
import { anna, ben } from '../../../../../test/alarm-machine.ts'
import { ward } from '../../../../../test/escalating-ward.ts'
import { idOf } from '../../../../state/machine-fixture.ts'
import { originalSilence } from './original-silence.ts'

test("an escalation names its original's shelving, and the reason while its channel is a target", () => {
  const w = ward()
  const copy = w.copy(w.send('Pump hot'))
  const silenceAt = (now: number) => {
    const { directory } = w.machine.machine
    const roster = { silences: (id: string) => directory.settings.get(`alarms.silences.${id}`) }
    return originalSilence({ directory, roster, clock: { now: () => now } }, w.rows, w.alarm(copy)).silence
  }
  const { at } = w.perform(ben, {
    t: 'silence',
    source: idOf('p', anna),
    key: 'k',
    forMs: 60_000,
    reason: 'Bad sensor',
  })
  expect(silenceAt(at)).toMatchObject({ shelved: true, by: 'Berg, Ida', reason: 'Bad sensor' })
  expect(silenceAt(at + 60_000)).toBeUndefined()
  w.setSteps([])
  expect(silenceAt(at)).toMatchObject({ shelved: true, reason: '' })
})
