/** The alarm report's result and limits. The SDK and the chat import this file, so it has no schemas. */

export const alarmReportLimits = {
  defaultDays: 30,
  days: 366,
  sources: 10,
  /** Limits the time for which 1 report occupies the search thread. */
  alarms: 500_000,
} as const

export interface AlarmFigures {
  /** Without escalation copies and repeats. */
  alarms: number
  /** Further messages that joined these alarms. */
  repeats: number
  /** Alarms that at least 1 person has acknowledged. */
  acknowledged: number
  /** Alarms with at least 1 escalation, for a missed deadline or a request for help. */
  escalated: number
  /** From 0 to 1; null without alarms. */
  escalatedShare: number | null
  /** Median time until the first acknowledgement; null without acknowledged alarms. */
  ackMedianMs: number | null
  /** Its 90th percentile, interpolated like `PERCENTILE` in a spreadsheet. */
  ackP90Ms: number | null
}

export interface AlarmDay extends AlarmFigures {
  /** YYYY-MM-DD. An alarm counts on the day on which it was raised. */
  date: string
}

/** A program, device or person that raised alarms. */
export interface AlarmSourceFigures extends AlarmFigures {
  id: string
  name: string
  displayName: string
}

export interface AlarmReport {
  /** The first and the last day, as YYYY-MM-DD. */
  from: string
  to: string
  timeZone: string
  /** An edge node answered without the core, so alarms from other sites and older alarms may be missing. */
  partial: boolean
  total: AlarmFigures
  /** Every day of the period, oldest first. */
  days: AlarmDay[]
  /** The 10 sources with the most alarms, in descending order. */
  sources: AlarmSourceFigures[]
}
