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
}

export const rollCallHelp = 'ask everyone to answer "I am safe" or "I need help"'

export const withAckFlags = (command: Command, defaultFrom: AckRequest['from']): Command =>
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
    )
    .option('--roll-call', rollCallHelp)

/** @throws UsageError */
export function ackOf(
  { requireAck, ackFrom, rollCall }: AckFlags,
  defaultFrom: AckRequest['from'],
): AckRequest | undefined {
  if (rollCall && ackFrom === 'any')
    throw new UsageError('A roll call waits for everyone; omit --ack-from any.')
  if (rollCall && requireAck !== undefined) return { withinMs: requireAck, from: 'all', rollCall }
  if (rollCall) throw new UsageError('--roll-call needs --require-ack, such as --require-ack 10m.')
  if (requireAck !== undefined) return { withinMs: requireAck, from: ackFrom ?? defaultFrom }
  if (ackFrom !== undefined)
    throw new UsageError('--ack-from needs --require-ack, such as --require-ack 10m.')
  return undefined
}
