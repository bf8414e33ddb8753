'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content } from '@patternfly/react-core'
import { Facts } from '../../../../components/details/facts.tsx'
import { HelpLink } from '../../../../components/page/help-link.tsx'
import { TitledCard } from '../../../../components/page/titled-card.tsx'
import { formatNumber } from '../../../../lib/format.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { PaceStages, PaceText } from '../../../operations/node-status/pace-text.tsx'
import { InvitationsCard } from '../../membership/join/invitations-card.tsx'
import { SharedAddressCard } from '../../membership/shared-address-card.tsx'
import { nameOf } from '../../membership/verdict.ts'
import type { TaskProps } from './task-dialog.tsx'

export function AvailabilityTab({ cluster, onTask }: TaskProps) {
  if (cluster.mode === 'single')
    return (
      <>
        <SingleNode cluster={cluster} onTask={onTask} />
        <SharedAddressCard isSingle />
      </>
    )
  const { reachableVoters, voters, quorum, pace, invitations } = cluster
  return (
    <>
      <SharedAddressCard />
      <TitledCard title={t`Quorum and recovery`} isCompact>
        <Facts
          label={t`Cluster status`}
          facts={[
            {
              term: t`Voters`,
              value: t`${reachableVoters} of ${voters} available · ${quorum} needed for quorum`,
            },
            { term: t`Leader`, value: nameOf(cluster, cluster.leader) ?? t`none` },
            { term: t`Raft term`, value: formatNumber(cluster.term) },
            { term: t`Common version`, value: cluster.commonVersion },
            { term: t`Time to store`, value: <PaceText pace={pace} /> },
            { term: t`Write stages`, value: <PaceStages pace={pace} /> },
          ]}
        />
        <p className="hf-subtle hf-gap-above">
          {t`Without a quorum, the cluster is read-only, and an owner can recover it on this page.`}{' '}
          <HelpLink section="operating/disaster-recovery#loss-of-quorum">{t`Recovery guide`}</HelpLink>
        </p>
      </TitledCard>
      {invitations.length > 0 && <InvitationsCard invitations={invitations} />}
    </>
  )
}

function SingleNode({ cluster, onTask }: TaskProps) {
  const may = useAllowed()
  const name = nameOf(cluster, cluster.nodeId) ?? cluster.nodeId
  return (
    <TitledCard
      title={
        <Trans>
          <span dir="auto">{name}</span> is a single node
        </Trans>
      }
      isCompact
    >
      <Content component="p">
        <Trans>
          A cluster of 3 nodes keeps working when one node fails, and keeps every stored message on at least 2
          nodes. Users can connect to any node.
        </Trans>
      </Content>
      {may('cluster.create') ? (
        <Button variant="secondary" onClick={() => onTask({ kind: 'create' })}>{t`Create cluster`}</Button>
      ) : (
        <p className="hf-subtle">{t`Only an owner can create a cluster.`}</p>
      )}
    </TitledCard>
  )
}
