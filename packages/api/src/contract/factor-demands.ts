/** What a role or group asks of its people: any second factor, or a passkey. */
export const factorDemands = ['factor', 'passkey'] as const

export type FactorDemand = (typeof factorDemands)[number]

/** What the person still has to add, and until when the account works without it. */
export interface FactorDue {
  demand: FactorDemand
  until: number
  isOver: boolean
}
