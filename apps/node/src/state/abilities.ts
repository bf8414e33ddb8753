import type { Ability } from '@holdfast/api/contract/policy'

interface Account {
  can: readonly Ability[] | null
  isPaused?: true
}

/** What a program's tokens may do now: a paused program loses `read`. Null: the account is no program. */
export const abilitiesOf = ({ can, isPaused }: Account): Account['can'] =>
  can && isPaused ? can.filter((ability) => ability !== 'read') : can
