'use client'

import type { ClusterView } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  Card,
  CardBody,
  ExpandableSection,
  Flex,
  FlexItem,
  Icon,
  Title,
} from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { useQuery } from '@tanstack/react-query'
import { Facts } from '../../components/facts.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { trpc } from '../../lib/api.ts'
import { formatNumber } from '../../lib/format.ts'
import { PaceStages, PaceText } from '../nodes/status/pace-text.tsx'
import { useAllowed } from '../session/use-session.ts'
import css from './cluster.module.css'
import { ClusterRing } from './cluster-ring.tsx'
import { faultsOf, nameOf, verdictOf } from './verdict.ts'

const icons = {
  success: CheckCircleIcon,
  warning: ExclamationTriangleIcon,
  danger: ExclamationCircleIcon,
} as const

interface ClusterSummaryProps {
  view: ClusterView
  isStale: boolean
  lastAt: number | null
  onRecover: () => void
}

/** How the cluster is, in a picture, a sentence and the few numbers that decide. */
export function ClusterSummary({ view, isStale, lastAt, onRecover }: ClusterSummaryProps) {
  const may = useAllowed()
  // The shared address's card keeps this fresh.
  const shared = useQuery(trpc.sharedAddress.get.queryOptions()).data
  const verdict = isStale
    ? ({ look: 'warning', title: t`No response from the node`, text: '' } as const)
    : verdictOf(view, shared)
  const Shape = icons[verdict.look]
  const { reachableVoters, voters, quorum } = view
  return (
    <Card isCompact className="hf-health" data-state={verdict.look}>
      <CardBody>
        <div className={css.summary}>
          <ClusterRing view={view} />
          <div className={css.words}>
            <Flex
              alignItems={{ default: 'alignItemsCenter' }}
              flexWrap={{ default: 'nowrap' }}
              className="hf-gap-below"
            >
              <Icon size="xl" status={verdict.look}>
                <Shape />
              </Icon>
              <FlexItem className="hf-shrink" aria-live="polite">
                <Title headingLevel="h2" size="lg">
                  {verdict.title}
                </Title>
                <p className="hf-subtle">
                  {isStale ? (
                    <Trans>
                      Last update: <RelativeTime at={lastAt} />. This page may be out of date.
                    </Trans>
                  ) : (
                    verdict.text
                  )}
                </p>
              </FlexItem>
            </Flex>
            <Facts
              label={t`Cluster status`}
              facts={[
                { term: t`Leader`, value: nameOf(view, view.leader) ?? t`none` },
                {
                  term: t`Voters`,
                  value: t`${reachableVoters} of ${voters} available · ${quorum} needed for quorum`,
                },
                { term: t`Time to store`, value: <PaceText pace={view.pace} /> },
                { term: t`Common version`, value: view.commonVersion },
              ]}
            />
            {!isStale && <Faults view={view} />}
            <ExpandableSection toggleText={t`Technical details`} className="hf-gap-above">
              <Facts
                label={t`Technical details`}
                facts={[
                  { term: t`Raft term`, value: formatNumber(view.term) },
                  { term: t`Write stages`, value: <PaceStages pace={view.pace} /> },
                ]}
              />
            </ExpandableSection>
            {!view.writable && may('cluster.recoveryPlan') && (
              <Button variant="danger" className="hf-gap-above" onClick={onRecover}>
                <Trans>Recover from loss of quorum…</Trans>
              </Button>
            )}
          </div>
        </div>
      </CardBody>
    </Card>
  )
}

/** Whatever needs somebody's attention, by member. */
function Faults({ view }: { view: ClusterView }) {
  const faults = view.members.flatMap((member) => faultsOf(view, member).map((fault) => ({ member, fault })))
  if (faults.length === 0) return null
  return (
    <ul className={css.faults} aria-label={t`Problems`}>
      {faults.map(({ member, fault }) => (
        <li key={`${member.nodeId} ${fault}`}>
          <strong dir="auto">{member.name}</strong> {fault}
        </li>
      ))}
    </ul>
  )
}
