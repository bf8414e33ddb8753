'use client'

import type { LiveSample, StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import {
  Card,
  CardBody,
  CardTitle,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
  Grid,
  GridItem,
  Progress,
  ProgressMeasureLocation,
  ProgressVariant,
} from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import Link from 'next/link'
import type { ReactNode } from 'react'
import { CopyableText } from '../../components/copyable-text.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { useNow } from '../../components/use-now.ts'
import { trpc } from '../../lib/api.ts'
import {
  formatBytes,
  formatDate,
  formatDuration,
  formatMs,
  formatNumber,
  formatPercent,
} from '../../lib/format.ts'
import { paths } from '../../lib/paths.ts'
import { useAllowed } from '../session/use-session.ts'
import { PaceStages, PaceText } from './pace-text.tsx'

interface Facts {
  status: StatusView
  sample: LiveSample
}

const factTermWidth = '7.5rem'
const backupRefreshMs = 30_000
/** Shares of the disk in use from which the bar warns; the node refuses writes only when nothing is left. */
const diskWarningShare = 0.8
const diskDangerShare = 0.95

/** Who this node is, what it holds, and what proves that nothing was altered. */
export function OverviewFacts(facts: Facts) {
  return (
    <Grid hasGutter>
      <GridItem md={6}>
        <FactCard title={t`This node`}>
          <NodeFacts {...facts} />
        </FactCard>
      </GridItem>
      <GridItem md={6}>
        <FactCard title={t`Stored data`}>
          <ContentFacts {...facts} />
        </FactCard>
      </GridItem>
      <GridItem>
        <FactCard title={t`Technical details`} isWide>
          <ProofFacts {...facts} />
        </FactCard>
      </GridItem>
    </Grid>
  )
}

interface FactCardProps {
  title: string
  /** Two columns of facts where there is room. */
  isWide?: boolean
  children: ReactNode
}

function FactCard({ title, isWide = false, children }: FactCardProps) {
  return (
    <Card isCompact isFullHeight>
      <CardTitle component="h2">{title}</CardTitle>
      <CardBody>
        <DescriptionList
          isCompact
          isHorizontal
          columnModifier={{ default: '1Col', ...(isWide ? { lg: '2Col' } : {}) }}
          className="hf-facts"
          horizontalTermWidthModifier={{ default: factTermWidth }}
        >
          {children}
        </DescriptionList>
      </CardBody>
    </Card>
  )
}

function Fact({ term, children }: { term: string; children: ReactNode }) {
  return (
    <DescriptionListGroup>
      <DescriptionListTerm>{term}</DescriptionListTerm>
      <DescriptionListDescription>{children}</DescriptionListDescription>
    </DescriptionListGroup>
  )
}

function NodeFacts({ status, sample }: Facts) {
  const now = useNow()
  return (
    <>
      <Fact term={t`Facility`}>{status.facility}</Fact>
      <Fact term={t`Node`}>{status.nodeName}</Fact>
      <Fact term={t`Addresses`}>
        {status.addresses.map((address) => (
          <div key={address} className="hf-code hf-code-wrap">
            {address}
          </div>
        ))}
      </Fact>
      <Fact term={t`Version`}>{status.version}</Fact>
      <Fact term={t`Uptime`}>{formatDuration(now - status.startedAt)}</Fact>
      <Fact term={t`CPU`}>{formatPercent(sample.cpuPercent)}</Fact>
      <Fact term={t`Time to store`}>
        <PaceText pace={status.pace} />
      </Fact>
      <Fact term={t`Certificate expires`}>{formatDate(status.certificateExpiresAt)}</Fact>
      <Fact term={t`CA fingerprint`}>
        <CopyableText text={status.caFingerprint} label={t`CA fingerprint`} shown={23} />
      </Fact>
    </>
  )
}

/** Of any node: a facility without a recent one should see it where it looks every day. */
function NewestBackup() {
  const may = useAllowed()
  const backups = useQuery(trpc.backups.status.queryOptions(undefined, { refetchInterval: backupRefreshMs }))
  if (backups.data === undefined) return '…'
  const { last, settings } = backups.data
  const age = <RelativeTime at={last[0]?.at ?? null} never={t`none yet`} />
  return (
    <>
      {may('backups.list') ? <Link href={paths.settings('backups')}>{age}</Link> : age}
      {settings.schedule.kind === 'off' && <span className="hf-subtle"> · {t`no schedule`}</span>}
    </>
  )
}

function ContentFacts({ status, sample }: Facts) {
  const may = useAllowed()
  const linked = (text: string, path: string, action: string) =>
    may(action) ? <Link href={path}>{text}</Link> : text
  const { approved, pending } = status.devices
  const people = plural({ count: status.people }, { one: '# person', other: '# people' })
  const used = status.diskTotalBytes - status.diskFreeBytes
  const share = status.diskTotalBytes > 0 ? used / status.diskTotalBytes : 0
  return (
    <>
      <Fact term={t`People`}>
        {linked(people, paths.people(), 'people.get')}{' '}
        <span className="hf-subtle">· {t`${{ count: formatNumber(sample.peopleOnline) }} online`}</span>
      </Fact>
      <Fact term={t`Devices`}>
        {linked(t`${{ count: formatNumber(approved) }} approved`, paths.devices(), 'devices.list')}
        {pending > 0 && (
          <> · {linked(t`${{ count: formatNumber(pending) }} pending`, paths.devices(), 'devices.list')}</>
        )}
      </Fact>
      <Fact term={t`Channels`}>
        {linked(formatNumber(status.channels), paths.channels(), 'channels.listAll')}
      </Fact>
      <Fact term={t`Messages`}>
        {formatNumber(status.messages)}
        {status.searchLag > 0 && (
          <span className="hf-subtle">
            {' '}
            · {t`${{ count: formatNumber(status.searchLag) }} not yet indexed for search`}
          </span>
        )}
      </Fact>
      {status.files !== undefined && (
        <Fact term={t`Files`}>
          {linked(formatNumber(status.files.count), paths.storedFiles(), 'storedFiles.list')}{' '}
          <span className="hf-subtle">· {formatBytes(status.files.bytes)}</span>
        </Fact>
      )}
      <Fact term={t`Audit events`}>
        {linked(formatNumber(status.auditEvents), paths.audit(), 'audit.search')}
      </Fact>
      <Fact term={t`Database`}>{formatBytes(status.dataBytes)}</Fact>
      <Fact term={t`Disk`}>
        <Progress
          value={Math.round(share * 100)}
          measureLocation={ProgressMeasureLocation.outside}
          size="sm"
          aria-label={t`Disk in use`}
          {...(share >= diskDangerShare
            ? { variant: ProgressVariant.danger }
            : share >= diskWarningShare
              ? { variant: ProgressVariant.warning }
              : {})}
        />
        <span className="hf-subtle">
          {t`${{ free: formatBytes(status.diskFreeBytes) }} free of ${{ total: formatBytes(status.diskTotalBytes) }}`}
        </span>
      </Fact>
      <Fact term={t`Newest backup`}>
        <NewestBackup />
      </Fact>
    </>
  )
}

function ProofFacts({ status, sample }: Facts) {
  return (
    <>
      <Fact term={t`Log index`}>{formatNumber(Math.max(status.logIndex, sample.logIndex))}</Fact>
      <Fact term={t`State hash`}>
        <CopyableText text={status.stateChain} label={t`state hash`} shown={24} />
      </Fact>
      <Fact term={t`Audit head`}>
        <CopyableText text={status.auditHead} label={t`audit head`} shown={24} />
      </Fact>
      <Fact term={t`Event loop delay (p99)`}>{formatMs(sample.eventLoopP99Ms)}</Fact>
      <Fact term={t`Write stages`}>
        <PaceStages pace={status.pace} />
      </Fact>
      <Fact term={t`As of`}>
        <RelativeTime at={status.now} />
      </Fact>
    </>
  )
}
