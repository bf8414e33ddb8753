import {
  type AlarmFlood,
  type AlarmReport,
  alarmReportLimits,
  alarmThresholds,
} from '@holdfast/api/contract/alarm-report-view'

/** The window slides, so a flood does not depend on the clock's 10-minute marks. @param times of the alarms, in any order */
export function floodsOf(times: readonly number[]): NonNullable<AlarmReport['floods']> {
  const { floodAlarms, floodMs } = alarmThresholds
  const sorted = new Float64Array(times).sort()
  const floods: AlarmFlood[] = []
  /** The indexes of the window's first alarm, and of the latest flood's last one. */
  let [first, counted] = [0, -1]
  for (let last = 0; last < sorted.length; last++) {
    const to = sorted[last]!
    while (to - sorted[first]! >= floodMs) first += 1
    const alarms = last - first + 1
    if (alarms <= floodAlarms) continue
    const flood = first <= counted ? floods.at(-1) : undefined
    if (flood === undefined) floods.push({ from: sorted[first]!, to, alarms, peak: alarms })
    else
      Object.assign(flood, { to, alarms: flood.alarms + last - counted, peak: Math.max(flood.peak, alarms) })
    counted = last
  }
  return {
    count: floods.length,
    alarms: floods.reduce((sum, { alarms }) => sum + alarms, 0),
    largest: floods.sort((a, b) => b.alarms - a.alarms).slice(0, alarmReportLimits.listed),
  }
}
