/** Scenarios in which a node owes a later ring. They can start at any time, so the drill starts them just before a node fails. */
import { phaseMs } from './holder-scenarios.ts'
import { always } from './plans.ts'
import type { Scenario } from './scenario.ts'
import { everyone, hourMs, type Scene } from './scene.ts'

const silenced = { people: [], cause: 'maintenance', isSilence: true }

/** Silences the scene's source. @returns the ID of the silence, after a pause for its replication */
async function silence(scene: Scene, forMs: number): Promise<string> {
  const { stage, channel, source } = scene
  const id = await scene.perform(stage.owner, {
    t: 'silence',
    channel,
    source: source.id,
    forMs,
    reason: 'Service',
  })
  await scene.listed(['ann'])
  return id
}

export const followThroughScenarios = {
  async handover({ newScene, sleep }) {
    const scene = await newScene()
    return async () => {
      await scene.listed([])
      await scene.take('cem')
      await scene.listed(['cem'])
      const alarm = await scene.alarm({ people: ['cem'], cause: 'taken role' })
      await scene.rung(alarm)
      await sleep(phaseMs / 2)
      scene.expect(alarm, { people: ['ben'], cause: 'handover' })
      await scene.take('ben')
      await scene.finish('ben', alarm)
    }
  },

  /** The deadline passes during the silence, and must not ring either. */
  async 'silence expires'({ newScene, ledger }) {
    const scene = await newScene()
    await scene.plan(always('ann'))
    return async () => {
      const [startedAt, forMs] = [ledger.now(), 1.5 * phaseMs]
      await silence(scene, forMs)
      const alarm = await scene.alarm(silenced, { withinMs: phaseMs })
      const afterMs = Math.max(startedAt + forMs - alarm.sentAt, 0)
      scene.expect(alarm, { people: ['ann'], cause: 'end of maintenance', afterMs }, alarm.sentAt)
      await scene.finish('ann', alarm)
    }
  },

  async 'silence is ended'({ newScene, owner, sleep }) {
    const scene = await newScene()
    const { channel } = scene
    await scene.plan(always('ann'))
    const id = await silence(scene, 24 * hourMs)
    return async () => {
      await scene.allClear(await scene.alarm(silenced))
      await scene.closed()
      const alarm = await scene.alarm(silenced)
      await sleep(phaseMs)
      scene.expect(alarm, { people: ['ann'], cause: 'end of maintenance', place: owner.place })
      await scene.perform(owner, { t: 'endSilence', channel, silence: id })
      await scene.finish('ann', alarm)
    }
  },

  async 'ring again'({ newScene, owner, ledger, sleep }) {
    const scene = await newScene()
    await scene.plan(always('ben'))
    await owner.api.alarmPolicy.set.mutate({ channel: scene.channel, clearWithinMs: phaseMs })
    return async () => {
      const alarm = await scene.alarm({ people: ['ben'], cause: 'plan' })
      await scene.rung(alarm)
      const takenAt = ledger.now()
      scene.expect(alarm, { people: [], cause: 'taken' }, takenAt)
      scene.expect(alarm, { people: ['ben'], cause: 'not cleared', afterMs: phaseMs }, takenAt)
      await scene.acknowledge('ben', alarm)
      await scene.rung(alarm)
      await scene.acknowledge('ben', alarm)
      await scene.allClear(alarm)
      scene.expect(alarm, { people: [], cause: 'cleared' })
      await sleep(1.2 * phaseMs)
      await scene.closed()
    }
  },

  async 'repeated escalation to a role'({ newScene, owner, sleep }) {
    const [scene, target] = [await newScene(['ann']), await newScene(['ben', 'cem'])]
    const afterMs = 10_000
    await target.plan(always('cem'))
    await owner.api.alarmPolicy.set.mutate({
      channel: scene.channel,
      steps: [{ roles: [target.role.id] }],
      repeat: { times: 2, afterMs },
    })
    const steps = async () => {
      const { entries } = await owner.api.messages.page.query({ channel: target.channel })
      return entries.flatMap(({ data }) => data?.escalates?.step ?? [])
    }
    return async () => {
      const alarm = await scene.alarm({ people: ['ann'], cause: 'nobody on duty' }, { withinMs: phaseMs })
      scene.expect(alarm, { people: ['ann', 'cem'], cause: 'escalation', afterMs: phaseMs }, alarm.sentAt)
      const copyDeadline = { people: everyone, cause: 'deadline of the copy', afterMs: phaseMs + afterMs }
      scene.expect(alarm, copyDeadline, alarm.sentAt)
      await scene.until('the escalation steps', [1, 2, 3], steps)
      await sleep(afterMs)
      await target.finish('cem', alarm)
      await scene.closed()
      await scene.until('the escalation steps after the last repeat', [1, 2, 3], steps)
    }
  },
} satisfies Record<string, Scenario>
