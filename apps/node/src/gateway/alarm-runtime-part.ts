import type { Part } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import type { Clock } from '../platform/clock.ts'
import type { AlarmAges } from '../services/alarms/runtime/alarm-ages.ts'
import type { AlarmBoard } from '../services/alarms/runtime/alarm-board.ts'
import { AlarmRepeats, type AlarmRepeatsOptions } from '../services/alarms/runtime/alarm-repeats.ts'
import type { AlarmRinger } from '../services/alarms/runtime/alarm-ringer.ts'
import { Escalator, type EscalatorOptions } from '../services/alarms/runtime/escalator.ts'
import { AlarmFrames } from './alarm-frames.ts'
import type { Gateway } from './gateway.ts'

/** The resolution of deadlines, repeats and reminders. */
const tickMs = 250

interface AlarmRuntimeOptions
  extends Omit<EscalatorOptions, 'board' | 'ages' | 'clock' | 'standing'>,
    Pick<AlarmRepeatsOptions, 'db'> {
  liveAlarms: AlarmBoard
  alarmAges: AlarmAges
  alarmFeed: AlarmRinger
  gateway: Pick<Gateway, 'fanOut'>
  standing: Standing
  clock: Clock
}

/**
 * Runs the open alarms: frames, repeats, escalation and expiry. See services/alarms/runtime/DESIGN.md.
 * @param isWorker a worker process only rings its own connections
 */
export function alarmRuntimePart(options: AlarmRuntimeOptions, { isWorker = false } = {}): Part {
  const { liveAlarms: board, alarmAges: ages, alarmFeed: ringer, gateway, standing } = options
  const frames = new AlarmFrames({ ...options, board, fanOut: gateway.fanOut })
  const listeners = [frames, new AlarmRepeats({ ...options, board, ringer })]
  const escalator = isWorker || standing.isGateway ? null : new Escalator({ ...options, board, ages })
  let timer: NodeJS.Timeout | undefined
  const tick = () => {
    board.replayIfDue()
    escalator?.check()
    ringer.ringDue()
    frames.sendCountsIfDue()
    if (!isWorker) ages.saveIfDue()
  }
  return {
    name: 'alarm-runtime',
    committed: board.committed,
    async start() {
      ages.load()
      ringer.listen({ ring: (personNo, alarms) => frames.ring(personNo, alarms), ended: () => {} })
      await board.start({
        changed: (current, previous) => {
          for (const listener of listeners) listener.changed(current, previous)
        },
        acknowledged: (current, personNo) => {
          for (const listener of listeners) listener.acknowledged(current, personNo)
        },
      })
      timer = setInterval(tick, tickMs)
    },
    stop() {
      clearInterval(timer)
      board.stop()
      if (!isWorker) ages.save()
    },
  }
}
