'use client'

import { type DeviceDetail, deviceSite } from '@holdfast/api/contract/devices'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  ClipboardCopy,
  ClipboardCopyVariant,
  ExpandableSection,
  Label,
  LabelGroup,
} from '@patternfly/react-core'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { Link } from '../../../components/link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { formatDateTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { platformOf } from '../../../lib/text/platform-of.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import { ApprovalCode } from './approval-code.tsx'
import { holderOf } from './device-dialogs.tsx'

/** A certificate that ends within this is pointed out. */
const expiresSoonMs = 30 * 24 * 3600_000

function Expiry({ at, now }: { at: number; now: number }) {
  return (
    <>
      {formatDateTime(at)} (<RelativeTime at={at} />){' '}
      {at <= now && <StatusLabel status="alert">{t`Expired`}</StatusLabel>}
      {at > now && at - now < expiresSoonMs && <StatusLabel status="warning">{t`Expires soon`}</StatusLabel>}
    </>
  )
}

function Decision({ at, by }: { at: number; by: string | null }) {
  if (by === null || by === '') return <RelativeTime at={at} />
  return (
    <Trans>
      <RelativeTime at={at} /> by <span dir="auto">{by}</span>
    </Trans>
  )
}

function Tags({ tags }: { tags: string[] }) {
  return (
    <LabelGroup aria-label={t`Tags`} numLabels={16}>
      {tags.map((tag) => (
        <Label key={tag} isCompact textMaxWidth="14rem">
          {tag}
        </Label>
      ))}
    </LabelGroup>
  )
}

function Pem({ certificate }: { certificate: string }) {
  return (
    <ClipboardCopy
      isReadOnly
      isCode
      variant={ClipboardCopyVariant.expansion}
      hoverTip={t`Copy the certificate (PEM)`}
      clickTip={t`Copied`}
      textAriaLabel={t`Certificate (PEM)`}
      toggleAriaLabel={t`Show the certificate`}
    >
      {certificate}
    </ClipboardCopy>
  )
}

export function DeviceFacts({ device, now }: { device: DeviceDetail; now: number }) {
  const { serial, certificate, expiresAt, decidedAt, lastConnection, offlineAlertMinutes: minutes } = device
  return (
    <>
      <Facts
        label={t`Device`}
        facts={[
          { term: t`Person`, value: <Link href={paths.people(device.personId)}>{holderOf(device)}</Link> },
          { term: t`Platform`, value: platformOf(device) },
          { term: t`Site`, value: deviceSite(device) },
          { term: t`Last address`, value: lastConnection?.address },
          { term: t`Node`, value: lastConnection?.node },
          { term: t`Client`, value: lastConnection?.client },
          {
            term: t`Offline alert`,
            value:
              device.status === 'approved' &&
              (minutes ? plural(minutes, { one: 'After # minute', other: 'After # minutes' }) : t`Off`),
          },
          { term: t`Tags`, value: device.tags.length > 0 && <Tags tags={device.tags} /> },
          { term: t`Last seen`, value: <RelativeTime at={device.lastSeenAt} /> },
          { term: t`Enrolled`, value: <RelativeTime at={device.enrolledAt} /> },
          {
            term: device.status === 'revoked' ? t`Revoked` : t`Approved`,
            value: decidedAt !== null && (
              <Decision at={decidedAt} by={device.decidedBy && shownName(device.decidedBy)} />
            ),
          },
          {
            term: t`Approval code`,
            value: device.status === 'pending' && <ApprovalCode thumbprint={device.thumbprint} />,
          },
          {
            term: t`Certificate valid until`,
            value: expiresAt !== null && <Expiry at={expiresAt} now={now} />,
          },
        ]}
      />
      <ExpandableSection toggleText={t`Technical details`}>
        <Facts
          label={t`Technical details`}
          facts={[
            {
              term: t`Key thumbprint (RFC 7638)`,
              value: <CopyableText text={device.thumbprint} label={t`key thumbprint`} isWrapped />,
            },
            {
              term: t`Certificate serial`,
              value: serial !== null && (
                <CopyableText text={serial} label={t`certificate serial`} isWrapped />
              ),
            },
            { term: t`Certificate`, value: certificate !== null && <Pem certificate={certificate} /> },
          ]}
        />
      </ExpandableSection>
    </>
  )
}
