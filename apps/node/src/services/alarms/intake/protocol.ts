import type { EventEmitter } from 'node:events'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { ErrorBoundary } from '../../../platform/error-boundary.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Trust } from '../../../trust/files.ts'
import type { SnmpCredentials } from '../../../trust/snmp-keys.ts'
import type { Alarm } from './alarm.ts'
import type { DropReason } from './drops.ts'
import type { SourceTraits } from './source-traits.ts'

/** The intake as one protocol sees it. */
export interface ProtocolIntake {
  /** Whether a device with this address may send. A refusal is counted and logged. */
  knows(address: string): boolean
  /** @returns whether the alarm is on disk: in all of its channels, in an edge node's outbox, or in the spool; also true if a rule ignores it */
  take(alarm: Alarm, address: string): Promise<boolean>
  /** Counts and logs input that is refused. `detail` is logged and must not contain a secret. */
  drop(address: string, reason: DropReason, detail: string | NodeText): void
  /** Of the source with this address. */
  traitsAt(address: string): SourceTraits
  /** Remembers what a known sender calls itself: a syslog host name, a mail's envelope sender or an MQTT client ID. */
  heardName(address: string, name: string): void
  /** Whether to read the name of a sender that `knows` has refused, because it may be known equipment with a new address. */
  wantsName(address: string): boolean
  refusedName(address: string, name: string): void
  /** The SNMPv3 user of the program with this address. */
  snmpUserAt(address: string): SnmpCredentials | null
}

export interface ProtocolOptions {
  port: number
  host: string
  intake: ProtocolIntake
  /** The node's certificate, as it is now. */
  trust: () => Pick<Trust, 'node' | 'domain'>
  logger: Logger
  /** Present on a machine that can hold a cluster's shared address. */
  sharedAddress?: EventEmitter<{ acquired: [] }> | undefined
}

/** One way in which devices speak: listens, and returns what ends it. */
export type Protocol = (options: ProtocolOptions) => Promise<() => void>

/**
 * The error boundary of one connection or datagram of a device. A failure also counts as dropped input, which raises an alert.
 * @param end closes the connection
 */
export function deviceBoundary(
  { intake, logger }: { intake: Pick<ProtocolIntake, 'drop'>; logger: Pick<Logger, 'error'> },
  transport: string,
  address: string,
  end?: () => void,
): ErrorBoundary {
  return new ErrorBoundary(logger, { transport, address }, () => {
    end?.()
    intake.drop(address, 'not-stored', 'internal error; see the node log')
  })
}

/** Input that its protocol cannot read, with as much of it as can be shown. */
export interface Unreadable extends Partial<Alarm> {
  text: string
  note: NodeText
}

/** A source that rings also rings what it cannot read. For any other, the input is dropped. @returns whether it is on disk */
export async function takeUnreadable(
  intake: Pick<ProtocolIntake, 'take' | 'drop' | 'traitsAt'>,
  address: string,
  { note, notes = [], ...alarm }: Unreadable,
  [reason, detail]: [DropReason, string],
): Promise<boolean> {
  if (intake.traitsAt(address).rings)
    return await intake.take(
      { priority: 'normal', ...alarm, notes: [...notes, note], isUnreadable: true },
      address,
    )
  intake.drop(address, reason, detail)
  return false
}
