import { durationValue, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { sameTimeMs } from '@holdfast/api/contract/time'
import { utcValue } from '../../../platform/alerts.ts'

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
  message: NodeText
}

/** What a person has to know about the clocks; null: nothing. */
export function clockAlert({ facility, clocks, own, certain, keepsSome }: ClockFacts): ClockAlert | null {
  if (Math.abs(own - clocks) > sameTimeMs)
    return {
      level: 'alert',
      message: msg`This machine's clock shows ${utcValue(own)}, but most nodes show ${utcValue(clocks)}. Set the clock on the node's Time tab or on the machine.`,
    }
  if (Math.abs(clocks - facility) > sameTimeMs)
    return {
      level: 'alert',
      message: msg`The clock shows ${utcValue(clocks)}, but the latest messages are dated ${utcValue(facility)}. Set the clock if it is wrong, or confirm it on the node's Time tab or with: holdfast time confirm`,
    }
  const behindMs = facility - certain
  const days = Math.round(behindMs / dayMs)
  const behind = durationValue(days * dayMs, `${days} d`)
  if (behindMs > doubtedOffMs)
    return {
      level: 'warning',
      message: msg`The clock shows ${utcValue(clocks)}, ${behind} after this machine was switched off. New messages get this date. Set the clock if it is wrong, or confirm it on the node's Time tab or with: holdfast time confirm`,
    }
  if (keepsSome && behindMs > dayMs)
    return {
      level: 'info',
      message: msg`Old messages are kept ${behind} longer because the time has not been confirmed since this machine was switched off. Confirm it on the node's Time tab or with: holdfast time confirm`,
    }
  return null
}
