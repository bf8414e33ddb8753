'use client'

import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { type Removal, removalOf } from '@holdfast/api/contract/quorum'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Checkbox, Content } from '@patternfly/react-core'
import { type ReactNode, useRef, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import css from './cluster.module.css'
import { doneBy, refreshCluster } from './refresh.ts'

interface RemoveMemberDialogProps {
  view: ClusterView
  member: ClusterMember
  /** The steps of a replacement, of which this is one. */
  progress?: ReactNode
  /** Called instead of `onClose` after the removal. */
  onRemoved?: () => void
  onClose: () => void
}

/** Asks before a member is taken out, with what it means for the quorum. */
export function RemoveMemberDialog({ view, member, progress, onRemoved, onClose }: RemoveMemberDialogProps) {
  const toasts = useToasts()
  const [isStolen, setStolen] = useState(false)
  const isRemoved = useRef(false)
  const removal = removalOf(view, member)
  const others = view.members.filter((each) => !each.self && each.url !== null && each.state === 'online')
  return (
    <ConfirmDialog
      isDanger
      title={t`Remove “${{ name: member.name }}”?`}
      confirm={t`Remove`}
      typed={member.name}
      run={async () => {
        const by = await api.cluster.remove.mutate({ nodeId: member.nodeId, stolen: isStolen })
        toasts.success(t`${{ name: member.name }} was removed from the cluster`, doneBy(by))
        isRemoved.current = true
        void refreshCluster()
      }}
      onClose={() => (isRemoved.current && onRemoved ? onRemoved() : onClose())}
    >
      {progress}
      <Content component="p">
        <Trans>
          The other nodes stop accepting its connections and rotate the keys that it holds. To return, it must
          join the cluster again.
        </Trans>
      </Content>
      <Checkbox
        id="remove-stolen"
        label={t`The node may be lost or stolen: rotate the keys without waiting for nodes that are down`}
        isChecked={isStolen}
        onChange={(_, checked) => setStolen(checked)}
      />
      {progress === undefined && <Sizes removal={removal} />}
      <div className={css.options}>
        <Risk removal={removal} />
        {member.self && (
          <Alert variant="warning" isInline component="h2" title={t`You are signed in to this node`}>
            <Trans>It will stop serving clients.</Trans>{' '}
            {others.length > 0 ? (
              <Trans>
                Continue on another node: <NodeLinks nodes={others} />.
              </Trans>
            ) : (
              t`Continue on another node.`
            )}
          </Alert>
        )}
      </div>
    </ConfirmDialog>
  )
}

function NodeLinks({ nodes }: { nodes: ClusterMember[] }) {
  return nodes.map((each, index) => (
    <span key={each.nodeId}>
      {index > 0 && ', '}
      <a href={each.url ?? ''}>{each.name}</a>
    </span>
  ))
}

function Sizes({ removal: { before, after } }: { removal: Removal }) {
  const rows = [
    [t`Voters`, before.voters, after.voters],
    [t`Available voters`, before.reachable, after.reachable],
    [t`Quorum`, before.quorum, after.quorum],
    [
      t`Failures tolerated`,
      Math.max(0, before.reachable - before.quorum),
      Math.max(0, after.reachable - after.quorum),
    ],
  ] as const
  return (
    <table className={css.sizes} aria-label={t`Effect on the quorum`}>
      <thead>
        <tr>
          <td />
          <th scope="col">
            <Trans>Now</Trans>
          </th>
          <th scope="col">
            <Trans>After removal</Trans>
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.map(([title, now, then]) => (
          <tr key={title}>
            <th scope="row">{title}</th>
            <td>{now}</td>
            <td>{then}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Risk({ removal: { after, risk } }: { removal: Removal }) {
  if (risk === 'fine') return null
  const { reachable, voters, quorum } = after
  return risk === 'stops' ? (
    <Alert variant="danger" isInline component="h2" title={t`The cluster would lose its quorum`}>
      <Trans>
        {reachable} of {voters} voters would be available, but writes need {quorum}. Bring the unavailable
        node back online, or remove that node instead.
      </Trans>
    </Alert>
  ) : (
    <Alert
      variant="warning"
      isInline
      component="h2"
      title={t`1 more failure would make the cluster read-only`}
    >
      <Trans>Add another node soon.</Trans>
    </Alert>
  )
}
