import { sameTimeMs } from '@holdfast/api/contract/time'

const dayMs = 86_400_000
/** A machine that seems to have been off for longer may have a wrong clock, which dates all that is written now. */
export const doubtedOffMs = 30 * dayMs

export interface ClockFacts {
  /** The facility's time, what most clocks say, what this machine's says, and what has been reached for sure. */
  facility: number
  clocks: number
  own: number
  certain: number
  /** Whether any channel deletes old messages. */
  keepsSome: boolean
}

export interface ClockAlert {
  level: 'info' | 'warning' | 'alert'
  message: string
}

/** What a person has to know about the clocks; null: nothing. */
export function clockAlert({ facility, clocks, own, certain, keepsSome }: ClockFacts): ClockAlert | null {
  if (Math.abs(own - clocks) > sameTimeMs)
    return {
      level: 'alert',
      message: `This machine's clock shows ${utc(own)}, but most nodes show ${utc(clocks)}. Set the clock under Settings > Clock or on the machine.`,
    }
  if (Math.abs(clocks - facility) > sameTimeMs)
    return {
      level: 'alert',
      message: `The clock shows ${utc(clocks)}, but the latest messages are dated ${utc(facility)}. Set the clock if it is wrong, or confirm it under Settings > Clock or with: holdfast time confirm`,
    }
  const behindMs = facility - certain
  if (behindMs > doubtedOffMs)
    return {
      level: 'warning',
      message: `The clock shows ${utc(clocks)}, ${Math.round(behindMs / dayMs)} d after this machine was switched off. New messages get this date. Set the clock if it is wrong, or confirm it under Settings > Clock or with: holdfast time confirm`,
    }
  if (keepsSome && behindMs > dayMs)
    return {
      level: 'info',
      message: `Old messages are kept ${Math.round(behindMs / dayMs)} d longer because the time has not been confirmed since this machine was switched off. Confirm it under Settings > Clock or with: holdfast time confirm`,
    }
  return null
}

export const utc = (atMs: number): string =>
  `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
