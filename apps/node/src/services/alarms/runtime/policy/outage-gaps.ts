import type { EscalationTarget } from '@holdfast/api/contract/alarm-policy'
import type { ChannelRecord, Directory } from '../../../../state/directory.ts'
import { isServedAt, peopleAt, sitesOf } from '../../../../state/edge-scope.ts'

/** Returns a function that adds `unreachableFrom` to an escalation target of the channel `source`. */
export function withOutageGaps(directory: Directory, source: ChannelRecord) {
  const sites = sitesOf(directory)
    .filter((edge) => isServedAt(directory, edge, source))
    .map((edge) => ({ edge, people: peopleAt(directory, edge) }))
  return (target: EscalationTarget): EscalationTarget => {
    if (target.name === null || target.problem !== null) return target
    const channel = directory.channels.get(target.id)
    const members = channel ? [...channel.members.keys()] : [directory.people.get(target.id)?.no ?? 0]
    const gaps = sites.filter(
      ({ edge, people }) =>
        (channel && !isServedAt(directory, edge, channel)) || !members.some((no) => people.has(no)),
    )
    return gaps.length === 0
      ? target
      : { ...target, unreachableFrom: gaps.map(({ edge }) => edge.name).sort() }
  }
}
