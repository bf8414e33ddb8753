import type { MessagePost } from '@holdfast/api/contract/messages'
import { priorities } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import type { AlarmSource } from '../../../state/alarms/alarm.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { alarmKeyOf, hashOf, type Received } from './alarm.ts'
import type { Lookup } from './history/entry.ts'

/** A fault is flapping once this many messages have joined its open alarm. */
const flappingMessages = 5

export interface RuleContext {
  directory: Directory
  liveAlarms: { readonly overlay: Pick<AlarmSource, 'latestWithKey'> }
}

export type RuleFields = Pick<MessagePost, 'ack' | 'alarmKey' | 'occurrence' | 'allClear' | 'priority'>

export const asksForAck = (
  rule: DeviceRule | null,
  { kind, priority }: Pick<Received, 'kind' | 'priority'>,
): boolean =>
  rule !== null &&
  (kind === 'fault' || kind === 'condition') &&
  priorities.indexOf(priority) >= priorities.indexOf(rule.minPriority)

/** The message fields that the program's alarm rule adds. */
export function ruleFields(
  { directory, liveAlarms }: RuleContext,
  alarm: Received,
  channelNo: number,
  { newId, previous, isOutdated }: Lookup,
): RuleFields {
  const rule = directory.settings.get(`alarms.rule.${alarm.programId}`)
  if (rule === null) return {}
  if (alarm.kind === 'all-clear')
    return { priority: 'normal', ...(!isOutdated && { alarmKey: alarm.key, allClear: true }) }
  if (!asksForAck(rule, alarm)) return {}
  const terms = { ack: rule.ack, priority: 'urgent' } as const
  // An older node's all-clear would not close an extended key.
  if (!coreSupports(directory, 'alarmLifecycle')) return { ...terms, alarmKey: alarm.key }
  const alarmKey = alarmKeyOf(alarm)
  // Each new occurrence invalidates the Acknowledge button, so nobody could take a fault that flaps every second.
  const latest = liveAlarms.overlay.latestWithKey({ channelNo, senderNo: alarm.program.no }, alarmKey)
  const isFlapping = latest?.closed === null && latest.taken === null && latest.grouped >= flappingMessages
  const isSame =
    alarm.run === 'periodic' ||
    (alarm.run === 'continues' && previous?.isUninterrupted) ||
    (previous?.isRecent && isFlapping)
  return { ...terms, alarmKey, occurrence: (isSame && previous?.occurrence) || hashOf([newId]).slice(0, 16) }
}
