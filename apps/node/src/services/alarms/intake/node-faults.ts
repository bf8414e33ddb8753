/**
 * The alarms that the node raises itself: heartbeats and ringing alerts. A fault's latest alarm says which report is due, and the
 * message ID derives from that alarm. 2 nodes, or both sides of an outage, therefore store 1 message.
 */

import { hash } from 'node:crypto'
import { type AckRequest, alarmId } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import { type NodeText, textFields } from '@holdfast/api/contract/node-text'
import { type Alarm, revisionId } from '../../../state/alarms/alarm.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
import type { ChannelRecord, PersonRecord } from '../../../state/directory.ts'
import type { Report } from '../rules/report.ts'
import type { QueuedAlarms } from '../runtime/queued-alarms.ts'
import { isTemporary } from './alarm-poster.ts'
import { faultKeys } from './fault-keys.ts'
import type { Spool } from './spool/spool.ts'
import type { Submitter } from './submit.ts'

/** The IDs that are tried for 1 report. */
const maxAttempts = 5

export interface NodeFault {
  program: PersonRecord
  channel: Pick<ChannelRecord, 'id' | 'no'>
  key: string
  idPrefix: string
  /** The program's own request, if it has reported the fault. */
  caller?: Caller | undefined
}

export interface FaultState {
  /** `waiting`: in the spool. `ended`: it was deleted, was cancelled or expired, so the fault may still exist. */
  status: 'waiting' | 'ringing' | 'taken' | 'cleared' | 'ended'
  occurrence: string | undefined
  /** Identifies the message that last asked for acknowledgement. */
  revision: string
}

export interface FaultSource {
  liveAlarms: { readonly overlay: Pick<QueuedAlarms, 'latestWithKey' | 'withContent'> }
}

export interface NodeFaultsOptions extends FaultSource {
  submitter: Pick<Submitter, 'submit'>
  spool: Pick<Spool, 'lanes'>
  isEdge: boolean
}

/** Null: the report is stored, or was not due. An error: the reason why it waits in the spool. */
export type Delay = Error | null

export const isActive = (state: FaultState | undefined): state is FaultState =>
  state !== undefined && state.status !== 'cleared' && state.status !== 'ended'

const alarmKeyOf = ({ key }: NodeFault): string => faultKeys({ name: key, text: '' }).alarmKey

function statusOf(alarm: Alarm): FaultState['status'] {
  return alarm.clearedAt === null ? stateOf(alarm) : 'cleared'
}

/** The state of the fault's latest stored or queued alarm. */
export function storedState({ liveAlarms }: FaultSource, fault: NodeFault): FaultState | undefined {
  const { overlay } = liveAlarms
  const origin = { channelNo: fault.channel.no, senderNo: fault.program.no }
  const alarm = overlay.latestWithKey(origin, alarmKeyOf(fault))
  if (alarm === undefined) return undefined
  // An alarm without `fault` has its occurrence only in the message.
  const occurrence = alarm.fault?.members?.[0]?.[1] ?? overlay.withContent(alarm).content?.data?.occurrence
  return { status: statusOf(alarm), occurrence, revision: revisionId(alarm) }
}

export const messageIdOf = ({ idPrefix }: Pick<NodeFault, 'idPrefix'>, facts: readonly unknown[]): string =>
  idPrefix + hash('sha256', JSON.stringify(facts)).slice(0, 32)

export class NodeFaults {
  readonly #o: NodeFaultsOptions

  constructor(options: NodeFaultsOptions) {
    this.#o = options
  }

  /** Includes the reports in this node's spool. Undefined: the fault has no alarm. */
  stateOf(fault: NodeFault): FaultState | undefined {
    const { program, channel } = fault
    const key = alarmKeyOf(fault)
    const last = this.#o.spool
      .lanes()
      .flatMap(({ waiting }) => waiting.map(({ alarm }) => alarm))
      .filter((each) => each.programId === program.id && each.request?.channel === channel.id)
      .filter((each) => each.protocol === 'node' && each.key === key)
      .sort((a, b) => a.no - b.no)
      .at(-1)
    if (last === undefined) return storedState(this.#o, fault)
    return {
      status: last.kind === 'all-clear' ? 'cleared' : 'waiting',
      occurrence: last.terms.occurrence,
      revision: alarmId({ from: program.id, id: last.request?.id ?? '' }),
    }
  }

  /**
   * Rings, unless this occurrence has an active alarm. Without an occurrence, any active alarm counts.
   * @throws if the report is neither stored nor spooled
   */
  raise(fault: NodeFault, text: string | NodeText, ack: AckRequest, occurrence?: string): Promise<Delay> {
    return this.#report(
      fault,
      { ...textFields(text), priority: 'urgent', ack, occurrence },
      (state) => !isActive(state) || (occurrence !== undefined && state.occurrence !== occurrence),
    )
  }

  /** Posts the all-clear of an active alarm. @throws if it is neither stored nor spooled */
  clear(fault: NodeFault, text: string | NodeText): Promise<Delay> {
    const occurrence = this.stateOf(fault)?.occurrence
    return this.#report(
      fault,
      { ...textFields(text), priority: 'normal', isClear: true, occurrence },
      isActive,
    )
  }

  /** Posts a message that changes no fault. @throws if it is not stored */
  async post(
    { program, channel }: Pick<NodeFault, 'program' | 'channel'>,
    id: string,
    report: Report,
  ): Promise<void> {
    await this.#o.submitter.submit({ protocol: 'node', channel: channel.id, id, report }, program)
  }

  async #report(
    fault: NodeFault,
    report: Report,
    isDue: (state: FaultState | undefined) => boolean,
  ): Promise<Delay> {
    const { submitter, isEdge } = this.#o
    const { program, channel, key, caller = program } = fault
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const state = this.stateOf(fault)
      if (!isDue(state)) return null
      const facts = [channel.id, key, report.isClear, report.occurrence, state?.revision, attempt]
      const id = messageIdOf(fault, facts)
      try {
        const { duplicate } = await submitter.submit(
          { protocol: 'node', channel: channel.id, id, report: { ...report, key } },
          caller,
        )
        // A duplicate is a read barrier at the core. If the report is then still due, a message that has outlasted its alarm has the ID.
        if (!duplicate || isEdge) return null
      } catch (error) {
        if (isTemporary(error) && !isDue(this.stateOf(fault))) return error as Error
        throw error
      }
    }
    throw new Error(`No message ID is free for the alarm ${key} of ${program.name}`)
  }
}
