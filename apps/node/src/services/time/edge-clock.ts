import type { Host } from '../../data/host.ts'
import type { Part } from '../../data/part.ts'
import { utc } from './clock-alert.ts'

const lookEveryMs = 5000

/** An edge node goes by the time of home. Its own clock still counts after a start without a line, and for home's certificate. */
export function edgeClock({ clock, alerts, logger }: Pick<Host, 'clock' | 'alerts' | 'logger'>): Part {
  let timer: NodeJS.Timeout | undefined
  let isOff = false
  const look = () => {
    const wasOff = isOff
    isOff = clock.offMs !== 0
    if (!isOff) return alerts.clear('clock')
    const message = `The clock of this machine says ${utc(clock.read)}, the facility's time here is ${utc(clock.now())}: set the clock if it is wrong. With one that is wrong by a year the line to home may not open.`
    alerts.raise('warning', 'clock', message)
    // While the line is there, people are shown the alerts of home.
    if (!wasOff) logger.warn(message)
  }
  return {
    name: 'time',
    start: () => {
      timer = setInterval(look, lookEveryMs)
    },
    stop: () => clearInterval(timer),
  }
}
