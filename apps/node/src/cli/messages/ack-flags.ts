/** The flags that ask for acknowledgement. */

import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { deadline } from '../time-arguments.ts'

export interface AckFlags {
  /** ms */
  requireAck?: number
  ackFrom?: AckRequest['from']
  rollCall?: true
  eachRole?: true
  onShift?: true
}

/** The flags that select who must answer, apart from `--ack-from`. */
export const withAnswerFlags = (command: Command): Command =>
  command
    .option('--roll-call', 'ask everyone to answer "I am safe" or "I need help"')
    .option('--on-shift', 'ask every member who holds a duty role now, instead of all members')
    .option('--each-role', "ask for 1 answer from each of the channel's duty roles")

export const withAckFlags = (command: Command, defaultFrom: AckRequest['from']): Command =>
  withAnswerFlags(
    command
      .option(
        '--require-ack <deadline>',
        'ask for acknowledgement within this time, such as 30s, 10m, 2h or 1d',
        deadline,
      )
      .option(
        '--ack-from <who>',
        `recipients who must acknowledge: any (1 is enough) or all; default: ${defaultFrom}`,
        oneOf(['any', 'all']),
      ),
  )

/** @throws UsageError */
export function ackOf(
  { requireAck, ackFrom, rollCall, eachRole, onShift }: AckFlags,
  defaultFrom: AckRequest['from'],
): AckRequest | undefined {
  if (rollCall && ackFrom === 'any')
    throw new UsageError('A roll call waits for everyone; omit --ack-from any.')
  if (eachRole && (rollCall || onShift))
    throw new UsageError('--each-role cannot be combined with --roll-call or --on-shift.')
  const flag = (rollCall && '--roll-call') || (eachRole && '--each-role') || (onShift && '--on-shift')
  if (flag && ackFrom === 'any')
    throw new UsageError(`${flag} waits for several answers; omit --ack-from any.`)
  if (flag && requireAck === undefined)
    throw new UsageError(`${flag} needs --require-ack, such as --require-ack 10m.`)
  if (flag && requireAck !== undefined)
    return {
      withinMs: requireAck,
      from: 'all',
      ...(rollCall && { rollCall }),
      ...(eachRole && { eachRole }),
      ...(onShift && { onShift }),
    }
  if (requireAck !== undefined) return { withinMs: requireAck, from: ackFrom ?? defaultFrom }
  if (ackFrom !== undefined)
    throw new UsageError('--ack-from needs --require-ack, such as --require-ack 10m.')
  return undefined
}
