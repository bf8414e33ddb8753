/** Scenarios about the holder of a role. */
import { always, assertChangeDays, assertInvalidPlansRefused, dayAndNight, type Night } from './plans.ts'
import type { Scenario } from './scenario.ts'
import { everyone, hourMs } from './scene.ts'
import { type Actor, absentee } from './stage.ts'

/** Longer than the checker's allowance for a ring. */
export const phaseMs = 45_000

/** An open alarm passes to the next shift, which also gets a new alarm `laterMs` after the handover. */
export const plannedHandover =
  ({ shifts, timeZone, handoverAt }: Night, laterMs: number): Scenario =>
  async ({ newScene, onLedger, sleep, now }) => {
    const scene = await newScene()
    await scene.plan(shifts, timeZone)
    return async () => {
      const alarm = await scene.alarm({ people: ['ann'], cause: 'night shift' })
      scene.expect(alarm, { people: ['ben'], cause: 'planned handover' }, onLedger(handoverAt))
      await sleep(handoverAt + laterMs - now())
      await scene.finish('ben', alarm)
      await scene.finish('ben', await scene.alarm({ people: ['ben'], cause: 'day shift' }))
    }
  }

export const holderScenarios = {
  async 'overlapping overrides'({ newScene, onLedger, startAt }) {
    const scene = await newScene()
    const [from, until] = [startAt + phaseMs, startAt + 2 * phaseMs]
    await scene.plan(always('ann'))
    await scene.override('ben', from + phaseMs / 3, until + hourMs)
    await scene.override('cem', from, until)
    return async () => {
      const alarm = await scene.alarm({ people: ['ann'], cause: 'plan' })
      scene.expect(alarm, { people: ['cem'], cause: 'newer override' }, onLedger(from))
      scene.expect(alarm, { people: ['ben'], cause: 'rest of the older override' }, onLedger(until))
      await scene.finish('ben', alarm)
    }
  },

  async 'suspended holder'({ newScene, now, owner, crew, retry }) {
    const scene = await newScene([...everyone, 'dee'])
    const { id } = crew.dee
    await scene.plan(always('cem'))
    await scene.override('dee', now(), now() + 24 * hourMs)
    return async () => {
      const alarm = await scene.alarm({ people: ['dee'], cause: 'override' })
      await scene.rung(alarm)
      scene.expect(alarm, { people: ['cem'], cause: 'suspended holder', place: owner.place })
      await retry(() => owner.api.people.suspend.mutate({ id }))
      await scene.finish('cem', alarm)
      await scene.listed(['cem'])
      await scene.finish('cem', await scene.alarm({ people: ['cem'], cause: 'suspended holder' }))
      await retry(() => owner.api.people.resume.mutate({ id }))
      await scene.listed(['dee'])
    }
  },

  async 'invalid plan and deadline'({ newScene, owner }) {
    const scene = await newScene()
    const { shifts, timeZone } = dayAndNight('ann', 'cem')
    await scene.plan(shifts, timeZone)
    await assertChangeDays(owner.api, scene.role.id, 'ann', 'cem')
    await scene.plan(always('ben'))
    await assertInvalidPlansRefused(owner.api, scene.role.id, 'ann', absentee)
    return async () => {
      await scene.listed(['ben'])
      const alarm = await scene.alarm({ people: ['ben'], cause: 'previous plan' }, { withinMs: phaseMs })
      scene.expect(alarm, { people: everyone, cause: 'deadline', afterMs: phaseMs }, alarm.sentAt)
      await scene.finish('cem', alarm)
    }
  },

  async 'gap and mention'({ newScene }) {
    const scene = await newScene()
    return async () => {
      await scene.finish('ann', await scene.alarm({ people: everyone, cause: 'nobody on duty' }))
      await scene.take('ben')
      await scene.listed(['ben'])
      await scene.rung(await scene.mention({ people: ['ben'], cause: 'mention' }))
    }
  },

  async 'unreachable holder'({ newScene }) {
    const scene = await newScene([...everyone, absentee])
    await scene.plan(always(absentee))
    return async () =>
      scene.finish(
        'ann',
        await scene.alarm({ people: everyone, cause: 'unreachable holder', afterMs: 30_000 }),
      )
  },
} satisfies Record<string, Scenario>

/** Starts or ends a fault. */
type Switch = (isOn: boolean) => unknown

export const takenOnBothSides: Scenario<[setLinkDown: Switch]> = async ({ newScene, crew, sources }) => {
  const scene = await newScene([...everyone, 'dee'])
  await scene.plan(always('cem'))
  return async (setLinkDown) => {
    await setLinkDown(true)
    const takers = ['ann', 'ben'] as const
    for (const person of takers) {
      await scene.take(person)
      await scene.listed([person], [crew[person]])
    }
    for (const person of takers) {
      const source = sources.find(({ place }) => place === crew[person].place) as Actor
      const alarm = await scene.alarm({ people: [person], cause: 'taken during an outage' }, { source })
      await scene.rung(alarm)
      await scene.acknowledge(person, alarm)
    }
    await setLinkDown(false)
    await scene.listed(['ben'])
    await scene.finish('ben', await scene.alarm({ people: ['ben'], cause: 'later take' }))
  }
}

/** The wrong clock is in an override of `cem`, so a node that believed it would ring only him. */
export const clockErrorMs = 12 * hourMs

export const wrongClock: Scenario<[setClockWrong: Switch]> = async ({
  newScene,
  crew,
  owner,
  now,
  ledger,
  sleep,
}) => {
  const scene = await newScene()
  await scene.plan(always('ann'))
  await scene.override('cem', now() + clockErrorMs / 2, now() + 2 * clockErrorMs)
  const warns = async () => (await scene.view(owner))?.warnings.some(({ kind }) => kind === 'clock')
  // A connected edge node has the core's time, and follows the plan.
  const people = everyone.filter((name) => name === 'ann' || crew[name].place === owner.place)
  return async (setClockWrong) => {
    ledger.record('clock', { isWrong: true })
    await setClockWrong(true)
    await scene.until('the clock warning', true, warns)
    await scene.finish('ann', await scene.alarm({ people, cause: 'wrong clock' }))
    await setClockWrong(false)
    await scene.until('the clock warning', false, warns)
    ledger.record('clock', { isWrong: false })
    await sleep(phaseMs / 3)
    await scene.finish('ann', await scene.alarm({ people: ['ann'], cause: 'corrected clock' }))
  }
}
