'use client'

import type { CheckpointStatus, CheckpointView } from '@holdfast/api/contract/audit'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Alert,
  Button,
  Card,
  CardBody,
  CardHeader,
  CardTitle,
  Content,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
  ExpandableSection,
  Flex,
  LabelGroup,
  Skeleton,
} from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useMutation, useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useFilePicker } from '../../../components/hooks/use-file-picker.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { queryClient, trpc } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** Characters of the root that are shown; the whole gets copied. */
const rootShown = 16

const useCheckpoint = () => useQuery(trpc.audit.checkpoint.queryOptions({}))

/** Shown outside the collapsed section, so that a dispute cannot be missed. */
export function CheckpointDisputes() {
  const disputes = useCheckpoint().data?.disputes ?? []
  if (disputes.length === 0) return null
  return (
    <Alert variant="danger" isInline title={t`The audit log differs between nodes`}>
      {disputes.map((each) => (
        <p key={each.node}>
          {t`${{ node: each.name }} disputes the checkpoint of ${plural({ count: each.size }, { one: '# event', other: '# events' })} (${{ time: formatDateTime(each.at) }}). Verify the log on every node, and preserve the data folder of any node that fails verification.`}
        </p>
      ))}
    </Alert>
  )
}

/** The newest signed checkpoint: which nodes vouch for it, and which do not. */
export function CheckpointPanel({ onCompare }: { onCompare: (saved: File) => void }) {
  const picker = useFilePicker(([file]) => file && onCompare(file), {})
  const may = useAllowed()
  const query = useCheckpoint()
  const take = useMutation(
    trpc.audit.takeCheckpoint.mutationOptions({
      onSuccess: (status) => queryClient.setQueryData(trpc.audit.checkpoint.queryKey({}), status),
    }),
  )
  const { data } = query
  const newest = data?.newest ?? null
  const actions = data && (
    <Flex gap={{ default: 'gapMd' }}>
      {newest !== null && (
        <Button variant="link" isInline icon={<DownloadIcon />} onClick={() => keep(newest)}>
          <Trans>Download checkpoint</Trans>
        </Button>
      )}
      {may('audit.verifyAgainst') && (
        <Button variant="link" isInline onClick={picker.open}>
          <Trans>Compare with a saved checkpoint…</Trans>
        </Button>
      )}
      {picker.input}
      {may('audit.takeCheckpoint') && (
        <BusyButton variant="link" isInline isBusy={take.isPending} onClick={() => take.mutate()}>
          <Trans>Sign new events now</Trans>
        </BusyButton>
      )}
    </Flex>
  )
  return (
    <Card isCompact>
      <CardHeader actions={{ actions, hasNoOffset: true }}>
        <CardTitle component="h2">
          <Trans>Latest signed checkpoint</Trans>
        </CardTitle>
      </CardHeader>
      <CardBody>
        <FailureAlert error={query.error ?? take.error} onRetry={() => void query.refetch()} />
        {data ? (
          <Status status={data} />
        ) : (
          query.error === null && <Skeleton screenreaderText={t`Loading the checkpoint`} />
        )}
      </CardBody>
    </Card>
  )
}

function keep({ note, size }: CheckpointView): void {
  downloadText(`holdfast-checkpoint-${size}.txt`, note)
}

function Status({ status }: { status: CheckpointStatus }) {
  const { newest } = status
  const facts = newest === null ? [] : factsOf(newest, status)
  return (
    <>
      {newest === null ? (
        <Content component="p">
          <Trans>No checkpoint yet. The first one is signed within 10 minutes of the first event.</Trans>
        </Content>
      ) : (
        <DescriptionList
          isCompact
          aria-label={t`Latest signed checkpoint`}
          columnModifier={{ default: '1Col', md: '2Col' }}
        >
          {facts.map(({ term, value }) => (
            <DescriptionListGroup key={term}>
              <DescriptionListTerm>{term}</DescriptionListTerm>
              <DescriptionListDescription>{value}</DescriptionListDescription>
            </DescriptionListGroup>
          ))}
        </DescriptionList>
      )}
      {newest !== null && (
        <ExpandableSection toggleText={t`Technical details`}>
          <Facts
            label={t`Technical details`}
            facts={[
              {
                term: t`Merkle tree root`,
                value: <CopyableText text={newest.root} label={t`Merkle tree root`} shown={rootShown} />,
              },
            ]}
          />
        </ExpandableSection>
      )}
    </>
  )
}

function factsOf(newest: CheckpointView, status: CheckpointStatus): { term: string; value: ReactNode }[] {
  return [
    {
      term: t`Covers`,
      value: t`${plural({ count: newest.size }, { one: '# event', other: '# events' })}, ${{ time: formatDateTime(newest.at) }}`,
    },
    { term: t`Nodes`, value: <Signers newest={newest} status={status} /> },
  ]
}

/** Every node of the facility, and whether it vouches for the checkpoint. */
function Signers({ newest, status }: { newest: CheckpointView; status: CheckpointStatus }) {
  const signed = new Map(newest.signatures.map((each) => [each.node, each]))
  const disputed = new Set(status.disputes.map(({ node }) => node))
  return (
    <LabelGroup aria-label={t`Nodes`} numLabels={status.nodes.length}>
      {status.nodes.map(({ id, name }) => {
        const signature = signed.get(id)
        if (disputed.has(id))
          return (
            <StatusLabel key={id} status="alert">
              {t`${name} disputes it`}
            </StatusLabel>
          )
        if (signature === undefined)
          return (
            <StatusLabel key={id} status="pending">
              {t`${name} has not signed yet`}
            </StatusLabel>
          )
        return (
          <StatusLabel key={id} status="ok">
            {signature.isMaker ? t`${name} signed` : t`${name} confirmed`}
          </StatusLabel>
        )
      })}
    </LabelGroup>
  )
}
