/** What the facility asks of a person besides the password, by role and group; the strictest rule counts. */
import type { FactorDemand, FactorDue } from '@holdfast/api/contract/factors'
import type { Directory, PersonRecord } from './directory.ts'
import { facilitySettings } from './facility-settings.ts'

const dayMs = 86_400_000

export function factorDemand(directory: Directory, person: PersonRecord): FactorDemand | null {
  // Programs have neither a phone nor a finger.
  if (person.kind === 'service' || person.status !== 'active') return null
  const demands = Object.entries(facilitySettings(directory).factorRules)
    .filter(([of]) => of === person.role || directory.groups.get(of)?.members.has(person.id))
    .map(([, demand]) => demand)
  return demands.includes('passkey') ? 'passkey' : (demands[0] ?? null)
}

/** What the person still has to add, with these factors; null: nothing. */
export function lackingFactor(
  directory: Directory,
  person: PersonRecord,
  factors = person.factors,
): FactorDemand | null {
  if (factors.includes('passkey')) return null
  const demand = factorDemand(directory, person)
  return demand === 'factor' && factors.length > 0 ? null : demand
}

/** Since when the person should have been asked, and whether their time is over, at this time. */
export function factorTime(
  directory: Directory,
  person: PersonRecord,
  at: number,
): Pick<PersonRecord, 'factorAskedAt' | 'factorOverdue'> {
  if (lackingFactor(directory, person) === null) return { factorAskedAt: null, factorOverdue: false }
  const askedAt = person.factorAskedAt ?? at
  return { factorAskedAt: askedAt, factorOverdue: until(directory, askedAt) <= at }
}

/**
 * What the person still has to add; null: nothing, or they were not asked yet.
 * @param isAtEdge a replica may lack the groups to find their rule by, so an edge node goes by the core's record
 */
export function factorDue(directory: Directory, person: PersonRecord, isAtEdge = false): FactorDue | null {
  const { factorAskedAt, factorOverdue: isOver } = person
  if (factorAskedAt === null) return null
  const demand = lackingFactor(directory, person) ?? (isAtEdge ? 'factor' : null)
  if (demand === null) return null
  return { demand, until: until(directory, factorAskedAt), isOver }
}

const until = (directory: Directory, askedAt: number): number =>
  askedAt + facilitySettings(directory).factorGraceDays * dayMs

/** `staffFactor` is on without anybody's choice, so a shorter grace period that was meant for other rules does not apply to it. */
const minStaffGraceMs = 14 * dayMs
/** The warning begins this long before the deadline. */
export const staffWarningMs = 7 * dayMs

/**
 * From when an owner or security officer without a second factor is refused privileged actions; null: never. The grace period begins
 * with the setting, or with the last change of the account, which includes its appointment.
 */
export function staffFactorDeadline(directory: Directory, person: PersonRecord): number | null {
  const { role, kind, factors, updatedAt } = person
  if ((role !== 'owner' && role !== 'security') || kind === 'service' || factors.length > 0) return null
  const { staffFactor, factorGraceDays } = facilitySettings(directory)
  if (!staffFactor) return null
  const since = Math.max(updatedAt, directory.settings.get('factors.staffSince') ?? 0)
  return since + Math.max(factorGraceDays * dayMs, minStaffGraceMs)
}

/** Null until the warning begins. */
export function staffFactorDue(directory: Directory, person: PersonRecord, at: number): FactorDue | null {
  const until = staffFactorDeadline(directory, person)
  return until === null || at < until - staffWarningMs
    ? null
    : { demand: 'factor', until, isOver: until <= at }
}
