'use client'

import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { joinBlockedText, unavailableVoters } from '@holdfast/api/contract/replace-node'
import { t } from '@lingui/core/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import { RenderedText } from '../../../../live/use-node-text.ts'

export interface JoinBlockedProps {
  view: ClusterView
  onReplace: (member: ClusterMember) => void
}

/** Says that no node can join while a voter is unavailable, and offers to replace that voter. */
export function JoinBlocked({ view, onReplace }: JoinBlockedProps) {
  const [member] = unavailableVoters(view)
  if (member === undefined) return null
  return (
    <Alert
      variant="warning"
      isInline
      component="h2"
      title={<RenderedText text={joinBlockedText(member.name)} />}
      actionLinks={
        <AlertActionLink onClick={() => onReplace(member)}>
          {t`Replace ${{ name: member.name }}…`}
        </AlertActionLink>
      }
    />
  )
}
