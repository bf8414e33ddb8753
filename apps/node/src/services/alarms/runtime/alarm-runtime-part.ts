import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { AlarmAges } from './alarm-ages.ts'
import { AlarmAlerts, type AlarmAlertsOptions } from './alarm-alerts.ts'
import type { AlarmBoard, BoardListener } from './alarm-board.ts'
import type { AlarmListener } from './alarm-feed.ts'
import { AlarmRepeats } from './alarm-repeats.ts'
import type { AlarmRinger } from './alarm-ringer.ts'
import { Escalator, type EscalatorOptions } from './escalator.ts'
import { Reopener, type ReopenerOptions } from './reopening/reopener.ts'
import type { Deliveries } from './routing/deliveries.ts'

/** The resolution of deadlines, repeats and reminders. */
const tickMs = 250
/** A crash loses at most this much of an age, which delays a deadline by as much. */
const saveAgesEveryMs = 5000
const alertsEveryMs = 2000
const reopenEveryMs = 2000
const critical = { everyMs: tickMs, alertAfterMs: 10_000, alertLevel: 'alert' } as const

/** Sends alarms to the connected clients. */
interface AlarmOutput extends BoardListener, Pick<AlarmListener, 'ring'> {
  sendCountsIfDue(): void
}

interface AlarmRuntimeOptions
  extends Omit<EscalatorOptions, 'board' | 'ages' | 'clock' | 'standing' | 'conversations'>,
    Pick<ReopenerOptions, 'roster' | 'remoteCore'>,
    Pick<AlarmAlertsOptions, 'alerts' | 'db' | 'presence'> {
  conversations: EscalatorOptions['conversations'] & ReopenerOptions['conversations']
  liveAlarms: AlarmBoard
  alarmAges: AlarmAges
  alarmFeed: AlarmRinger
  alarmFrames: AlarmOutput
  connectionRings: { helpRequests: BoardListener }
  deliveries: Pick<Deliveries, 'tick'>
  timelineWriter: { routing: BoardListener | null }
  standing: Standing
  clock: Clock
}

/**
 * Runs the open alarms: frames, repeats, escalation and expiry. See DESIGN.md.
 * @param isWorker a worker process only rings its own connections
 */
export function alarmRuntimePart(options: AlarmRuntimeOptions, { isWorker = false } = {}): Part {
  const { liveAlarms: board, alarmAges: ages, alarmFeed: ringer, alarmFrames: frames, standing } = options
  const { routing } = options.timelineWriter
  const listeners = [
    ...(routing ? [routing] : []),
    frames,
    options.connectionRings.helpRequests,
    new AlarmRepeats({ board, ringer }),
  ]
  const repeat = () => {
    options.deliveries.tick()
    board.update()
    ringer.ringDue()
    frames.sendCountsIfDue()
  }
  const jobs = [new Job({ name: 'alarm-repeats', ...critical, run: repeat })]
  if (!isWorker && !standing.isGateway) {
    const escalator = new Escalator({ ...options, board, ages })
    const reopener = new Reopener({ ...options, board })
    const alerts = new AlarmAlerts({ ...options, board, ages })
    const escalate = () => {
      board.update()
      escalator.check()
    }
    jobs.push(
      new Job({ name: 'alarm-escalation', ...critical, run: escalate }),
      new Job({ name: 'alarm-reopening', ...critical, everyMs: reopenEveryMs, run: () => reopener.run() }),
      new Job({ name: 'alarm-alerts', everyMs: alertsEveryMs, run: () => alerts.check() }),
    )
  }
  if (!isWorker) jobs.push(new Job({ name: 'alarm-ages', everyMs: saveAgesEveryMs, run: () => ages.save() }))
  return {
    name: 'alarm-runtime',
    jobs,
    committed: board.committed,
    async start() {
      ages.load()
      ringer.listen({
        ring: (personNo, alarms, cause) => frames.ring(personNo, alarms, cause),
        ended: () => {},
      })
      await board.start({
        changed: (current, previous) => {
          for (const listener of listeners) listener.changed(current, previous)
        },
        acknowledged: (current, personNo) => {
          for (const listener of listeners) listener.acknowledged(current, personNo)
        },
      })
    },
    stop() {
      board.stop()
      if (!isWorker) ages.save()
    },
  }
}
