import type { Applying } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'
import { storedRoles } from './admit.ts'

/** Corrects times from a clock that was ahead. They would prolong a silence, and make a take win against all later ones. */
export function restampDuty(applying: Applying, at: number): void {
  const { directory } = applying
  for (const role of storedRoles(directory)) {
    if (role.overrides.every((each) => each.at <= at)) continue
    const overrides = role.overrides.map((each) => {
      const aheadMs = Math.max(0, each.at - at)
      return {
        ...each,
        at: each.at - aheadMs,
        until: each.isTaken && each.until !== null ? each.until - aheadMs : each.until,
      }
    })
    storeSetting(applying, `duty.role.${role.id}`, { ...role, overrides })
  }
  for (const id of [...directory.channels.keys()].sort()) {
    const silences = directory.settings.get(`alarms.silences.${id}`)
    if (silences.some((each) => each.at > at))
      storeSetting(
        applying,
        `alarms.silences.${id}`,
        silences.map((each) => (each.at > at ? { ...each, at, until: at } : each)),
      )
    const policy = directory.settings.get(`alarms.policy.${id}`)
    if (policy.clearing && policy.clearing.since > at)
      storeSetting(applying, `alarms.policy.${id}`, {
        ...policy,
        clearing: { ...policy.clearing, since: at },
      })
  }
}
