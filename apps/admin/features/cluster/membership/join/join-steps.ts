import type { ClusterView } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'

export const joinSteps = [
  { title: t`Certificate`, text: t`The new node is registered and receives its certificate.` },
  { title: t`Joining`, text: t`The node joins as a learner, without a vote.` },
  { title: t`Restoring`, text: t`The node copies the facility’s data from another node.` },
  { title: t`Voter`, text: t`The node is up to date and counts towards the quorum.` },
] as const

/** How far a node is on its way in: the step that is under way, from 0; `joinSteps.length` when it has arrived. */
export function joinStep(view: ClusterView, name: string): number {
  const member = view.members.find((each) => each.name === name)
  if (member === undefined) return 0
  if (member.state === 'online') return joinSteps.length
  if (member.state === 'restoring' || member.state === 'diverged') return 2
  return 1
}
