/** The SDK's public types for duty roles, maintenance silences and escalation. Like api.ts, they do not refer to the contract. */
import type { CancelOptions } from './cancel-options.ts'

/** A change that an edge node can apply during an outage. */
export interface Applied {
  /** It is queued at the edge node, and applies only at that site until the core has it. */
  pending: boolean
}

/** People are login names, here and in the other types of duty roles. */
export interface DutyRole {
  id: string
  name: string
  /** The name in a mention, without `@`. */
  handle: string
  /** Null: the account is not in the role's channel. */
  channel: { id: string; name: string } | null
  timeZone: string
  /** Only for an ambiguous time zone, such as EST: how it is read, and the alternative. */
  timeZoneWarning?: string
  /** The current holders. */
  people: string[]
  source: 'plan' | 'override' | 'taken'
  /** The next change of the holders; null: none is planned. */
  until: Date | null
  next: { from: Date; people: string[] } | null
  /** A gap in the plan, a holder who cannot be rung, or a doubtful clock. `from` null: now. */
  warnings: { kind: 'gap' | 'unreachable' | 'clock'; from: Date | null; person: string | null }[]
}

export interface Shift {
  /** The days on which the shift starts. */
  days: ('mon' | 'tue' | 'wed' | 'thu' | 'fri' | 'sat' | 'sun')[]
  /** `HH:MM` in the role's time zone. */
  from: string
  /** On the next day, unless it is later than `from`. */
  to: string
  people: string[]
  /** The people take turns, the first from `startsOn`, such as `2027-01-04`. Absent: they hold the role together. */
  rotation?: { startsOn: string; everyDays: number } | undefined
}

export interface DutyPeriod {
  from: Date
  until: Date
  /** Empty in a gap. */
  people: string[]
}

export interface DutyCalendar {
  role: DutyRole
  shifts: Shift[]
  overrides: (DutyPeriod & { id: string })[]
  /** The holders from now on, split at midnight. */
  periods: DutyPeriod[]
}

/** `role` is a name, handle or ID. A program's token allows only `list` and `calendar`. */
export interface Duty {
  list(options?: CancelOptions): Promise<DutyRole[]>
  /** `from` is a date such as `2027-03-01`, by default today. `days` is 7 by default, and at most 42. */
  calendar(role: string, options?: CancelOptions & { from?: string; days?: number }): Promise<DutyCalendar>
  /** Without a `duration`, such as `8h`, it lasts until the next planned handover, or without one until released. */
  take(role: string, options?: CancelOptions & { duration?: string }): Promise<Applied>
  /** Ends the user's take, if there is one. With `force`, a manager ends that of any holder. */
  release(role: string, options?: CancelOptions & { force?: boolean }): Promise<Applied>
  /** By default, the role has this computer's time zone, and the channel's alarms ring its holder first. */
  create(
    name: string,
    channel: string,
    options?: CancelOptions & { timeZone?: string; ringFirst?: boolean },
  ): Promise<DutyRole>
  /** `shifts` replaces the plan. */
  update(
    role: string,
    changes: CancelOptions & { name?: string; timeZone?: string; shifts?: Shift[] },
  ): Promise<DutyRole>
  remove(role: string, options?: CancelOptions): Promise<void>
  /** Resolves with the override's ID. A text such as `2027-03-01 08:00` is in the role's time zone. `from` is by default now. */
  addOverride(
    role: string,
    people: string[],
    options: CancelOptions & { from?: Date | string; until: Date | string },
  ): Promise<string>
  removeOverride(role: string, id: string, options?: CancelOptions): Promise<void>
}

export interface Silence {
  id: string
  /** The channel's ID. */
  channel: string
  /** Null: any sender of `alarmKey`. */
  source: { id: string; name: string } | null
  /** Null: all messages of `source`. */
  alarmKey: string | null
  /** It shelves 1 fault, so anyone who may acknowledge can end it. */
  shelved?: true
  reason: string
  /** Display name of its author. */
  by: string
  at: Date
  until: Date
  /** Number of open alarms that will ring at its end. */
  openAlarms: number
}

/** Give `source`, `alarmKey` or both. */
export interface SilenceOptions extends CancelOptions {
  /** Name or ID of a program or device. A program cannot look up names other than its own. */
  source?: string
  alarmKey?: string
  /** Such as `2h`, up to `7d`. */
  duration: string
  reason: string
}

export interface Silences {
  /** The active silences, by default of all the account's channels. */
  list(options?: CancelOptions & { channel?: string }): Promise<Silence[]>
  /** Replaces a silence with the same source and key. Like `end`, it is for the channel's managers, unless it shelves a fault. */
  add(channel: string, options: SilenceOptions): Promise<Applied & { id: string }>
  end(channel: string, id: string, options?: CancelOptions): Promise<Applied>
}

/** A channel's escalation steps and rules. Targets and roles are set by name or ID, and returned by ID. */
export interface Escalation {
  /** Step 1 is due at the alarm's deadline, and each later step `afterMs` after the previous one. */
  steps: { afterMs?: number; people?: string[]; channels?: string[]; roles?: string[] }[]
  /** The duty roles whose holders an alarm for anyone rings first. */
  ringFirst: string[]
  /** The steps start again `afterMs` after the last one. */
  repeat: { times: number; afterMs: number } | null
  /** A taken alarm rings again unless it is cleared within this time. */
  clearWithinMs: number | null
  /** Members who are not managers may shelve a fault. */
  allowsShelving: boolean
}
