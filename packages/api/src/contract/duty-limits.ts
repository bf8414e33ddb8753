/** Limits of duty roles and maintenance silences. No schemas here, so that any client can load this file. */
const dayMs = 86_400_000

/** Apart from the table, so that the browser SDK need not load that. */
export const maxOverrideMs = 366 * dayMs

export const dutyLimits = {
  roles: 100,
  /** The roles that 1 person can create, unless that person manages every channel. */
  rolesPerManager: 25,
  nameLength: 60,
  shifts: 50,
  /** Of one shift or override. */
  people: 30,
  turnDays: 31,
  /** The length of a plan's cycle: 53 weeks. */
  cycleDays: 371,
  /** The people and groups in all cells of a plan, with repetitions. */
  planEntries: 3000,
  cellLength: 2000,
  /** Current and future overrides of one role. */
  overrides: 100,
  overrideMs: maxOverrideMs,
  /** Also the range in which the next handover is sought. */
  calendarDays: 42,
  /** Past periods are kept for this long, or for their channel's retention if that is shorter. */
  historyDays: 731,
  /** The roles that one channel rings first. */
  ringFirst: 10,
  /** The notice period for a gap in the plan, and for a holder who cannot be rung. */
  gapWarningMs: 3 * dayMs,
  unreachableWarningMs: 3_600_000,
} as const

export const silenceLimits = {
  perChannel: 50,
  durationMs: 7 * dayMs,
  /** A silence of 1 key for at most this long is shelving, which needs no manager. */
  shelveMs: 12 * 3_600_000,
  reasonLength: 200,
} as const
