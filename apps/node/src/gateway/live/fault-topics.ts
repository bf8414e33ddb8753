/** Reports the changes of alarms by channel. They come from the board, so they include routing and a site's queue. */
import type { AlarmBoard } from '../../services/alarms/runtime/alarm-board.ts'
import type { Alarm } from '../../state/alarms/alarm.ts'
import type { Directory } from '../../state/directory.ts'
import type { Topic } from './topics.ts'

export interface FaultTopicsOptions {
  directory: Directory
  liveAlarms: Pick<AlarmBoard, 'overlay' | 'watch'>
}

export function watchFaults(
  { directory, liveAlarms }: FaultTopicsOptions,
  report: (topics: ReadonlySet<Topic>) => void,
): void {
  /** An answer to a roll call reports the same record again. It changes no count, and every chat follows the counts. */
  const seen = new WeakSet<Alarm>()
  let topics = new Set<Topic>()
  const flush = () => {
    const changed = topics
    topics = new Set()
    report(changed)
  }
  liveAlarms.watch((alarm) => {
    if (topics.size === 0) queueMicrotask(flush)
    const isNew = !seen.has(alarm)
    seen.add(alarm)
    const hasEscalated = isNew && alarm.escalates === null && alarm.step > 0 && alarm.closed !== null
    for (const { channelNo } of [
      alarm,
      ...(hasEscalated ? liveAlarms.overlay.escalationsOf(alarm.id) : []),
    ]) {
      const id = directory.channelsByNo.get(channelNo)?.id
      topics.add(`faults:${id}`)
      if (isNew) topics.add(`fault_counts:${id}`)
    }
  })
}
