import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Host } from '../../../data/host.ts'
import type { Part } from '../../../data/part.ts'
import { utcValue } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'

const lookEveryMs = 5000

/** An edge node goes by the time of the core. Its own clock still counts after a start without a link, and for the core's certificate. */
export function edgeClock({ clock, alerts, logger }: Pick<Host, 'clock' | 'alerts' | 'logger'>): Part {
  let isOff = false
  const look = () => {
    const wasOff = isOff
    isOff = clock.offMs !== 0
    if (!isOff) return alerts.clear('clock')
    const message = msg`This machine's clock shows ${utcValue(clock.read)}, but the facility's time is ${utcValue(clock.now())}. Set the clock if it is wrong. If it is off by 1 year or more, the link to the core may fail.`
    alerts.raise('warning', 'clock', message)
    // While the link is there, people are shown the alerts of the core.
    if (!wasOff) logger.warn(inEnglish(message))
  }
  return { name: 'time', jobs: [new Job({ name: 'clock', everyMs: lookEveryMs, run: look })] }
}
