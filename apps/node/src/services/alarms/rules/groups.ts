/**
 * Decides a monitor's group from the decisions about its firing alerts, so that a rule about 1 alert cannot quiet the others:
 *
 * 1. The alerts that ring are the fault's members, and the most important one gives its terms.
 * 2. If none rings, the alerts that are left hold no alarm, so the report ends the group's fault.
 */
import { priorities } from '@holdfast/api/contract/names'
import type { Decision } from './decision.ts'
import type { Report } from './report.ts'

export function decideGroup(
  { parts = [], ...group }: Report,
  decideOne: (report: Report) => Decision,
): Decision {
  if (parts.length === 0 || group.isClear) return decideOne(group)
  const decided = parts.map(({ members, ...own }) => ({ members, decision: decideOne({ ...group, ...own }) }))
  const decisions = decided
    .map(({ decision }) => decision)
    .sort((a, b) => priorities.indexOf(b.priority) - priorities.indexOf(a.priority))
  const ringing = decisions.filter(({ action }) => action === 'ring')
  const [top] = ringing
  if (top === undefined)
    return withoutMembers(
      group,
      decisions.find(({ action }) => action !== 'ignore') ?? (decisions[0] as Decision),
    )

  const quiet = new Set(
    decided.flatMap(({ members, decision }) => (decision.action === 'ring' ? [] : members)),
  )
  // 1 message has 1 key and 1 channel. Alerts that disagree get those of the group, and wait only as long as all may.
  const agree = (read: (decision: Decision) => unknown) => ringing.every((each) => read(each) === read(top))
  const hasOneKey = agree(({ key }) => key?.name)
  const { members, resolved, isWholeGroup } = hasOneKey ? top.fault : group
  const { delayMs: _, ...options } = top.fault
  const delayMs = Math.min(...ringing.map(({ fault }) => fault.delayMs ?? 0))
  return {
    ...top,
    key: hasOneKey || group.key === undefined ? top.key : { name: group.key },
    channel: agree(({ channel }) => channel) ? top.channel : undefined,
    fault: {
      ...options,
      ...(delayMs > 0 && { delayMs }),
      ...(members && { members: members.filter(([name]) => !quiet.has(name)) }),
      ...(resolved && { resolved }),
      ...(isWholeGroup && { isWholeGroup }),
    },
  }
}

function withoutMembers({ resolved = [] }: Report, decision: Decision): Decision {
  const { action, priority, fault } = decision
  // An urgent message rings by itself.
  if (fault.resolved === undefined || priority === 'urgent' || action === 'clear') return decision
  const ending: Decision = { ...decision, endsGroup: true, isAlarmSource: false }
  if (action === 'ignore')
    return resolved.length === 0 ? decision : { ...ending, action: 'clear', rule: { origin: 'sender' } }
  return resolved.length > 0 || fault.isWholeGroup ? ending : decision
}
