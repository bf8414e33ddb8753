/** The flags that ask for acknowledgement. */
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { parseDeadline } from '@holdfast/api/contract/deadline'
import { type Command, InvalidArgumentError } from 'commander'
import { oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'

export interface AckFlags {
  /** ms */
  requireAck?: number
  ackFrom?: AckRequest['from']
}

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

function deadline(text: string): number {
  try {
    return parseDeadline(text)
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message)
  }
}

/** @throws UsageError */
export function ackOf(
  { requireAck, ackFrom }: AckFlags,
  defaultFrom: AckRequest['from'],
): AckRequest | undefined {
  if (requireAck !== undefined) return { withinMs: requireAck, from: ackFrom ?? defaultFrom }
  if (ackFrom !== undefined)
    throw new UsageError('--ack-from needs --require-ack, such as --require-ack 10m.')
  return undefined
}
