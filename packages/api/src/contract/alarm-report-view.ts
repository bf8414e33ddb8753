/** The alarm report's result and limits. The SDK and the chat import this file, so it has no schemas. */

export const alarmReportLimits = {
  defaultDays: 30,
  days: 366,
  sources: 10,
  /** Of the lists of floods and of long-standing faults. */
  listed: 10,
  /** Limits the time for which 1 report occupies the search thread. */
  alarms: 500_000,
} as const

/** The thresholds of ISA-18.2. */
export const alarmThresholds = {
  /** A flood has more than `floodAlarms` alarms within `floodMs`. */
  floodAlarms: 10,
  floodMs: 600_000,
  longStandingMs: 86_400_000,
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
  /** Median time from the receipt to the first acknowledgement; null without acknowledged alarms. */
  ackMedianMs: number | null
  /** Its 90th percentile, interpolated like `PERCENTILE` in a spreadsheet. */
  ackP90Ms: number | null
  /** By the highest priority that an alarm has had. `share` is from 0 to 1, or null without alarms. */
  priorities: Record<'urgent' | 'high' | 'normal', { alarms: number; share: number | null }>
}

/** Overlapping windows with too many alarms are 1 flood. Alarms that began during a silence do not count. */
export interface AlarmFlood {
  /** The times of its first and its last alarm. */
  from: number
  to: number
  alarms: number
  /** The most alarms within 10 minutes. */
  peak: number
}

/** A fault that rang again without an all-clear in between is 1 fault. */
export interface LongStandingFault {
  /** Its latest alarm. */
  channel: string
  channelName: string | null
  seq: number
  source: { id: string; name: string; displayName: string }
  since: number
  /** Null: it is still active. */
  clearedAt: number | null
  /** Until its all-clear, or until now. */
  durationMs: number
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
  /** Only for an ambiguous time zone, such as EST: how it is read, and the alternative. */
  timeZoneWarning?: string
  /** An edge node answered without the core, so alarms from other sites and older alarms may be missing. */
  partial: boolean
  total: AlarmFigures
  /** Every day of the period, oldest first. */
  days: AlarmDay[]
  /** The 10 sources with the most alarms, in descending order. */
  sources: AlarmSourceFigures[]
  /** `alarms` counts those in all floods, and `largest` lists 10 floods. */
  floods: { count: number; alarms: number; largest: AlarmFlood[] }
  /** The faults of the period that were active for over 24 hours, also if they began before it. */
  longStanding: { count: number; longest: LongStandingFault[] }
}
