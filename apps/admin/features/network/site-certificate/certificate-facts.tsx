'use client'

import type { CertificateStatus } from '@holdfast/api/contract/certificate'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Alert, Content } from '@patternfly/react-core'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { formatDateTime } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'

export function CertificateFacts({ status }: { status: CertificateStatus }) {
  const { certificate, acme, files, isDeliveryPending } = status
  const expiry = certificate && (
    <>
      {formatDateTime(certificate.notAfter)}{' '}
      {certificate.state === 'expiring' && <StatusLabel status="warning">{t`Expires soon`}</StatusLabel>}
      {certificate.state === 'expired' && <StatusLabel status="alert">{t`Expired`}</StatusLabel>}
    </>
  )
  const replaced = certificate?.replacedNames.join(', ')
  return (
    <>
      {certificate === null && (
        <Content component="p">{t`No site certificate is installed. With a certificate from your organization’s CA, managed computers and phones need nothing installed.`}</Content>
      )}
      {(certificate || acme || files) && (
        <Facts
          label={t`Site certificate`}
          facts={[
            { term: t`Host names`, value: certificate?.names.join(', ') },
            { term: t`Not served for`, value: certificate?.unusedNames.join(', ') },
            { term: t`Issuer`, value: certificate?.issuer },
            { term: t`Clients must trust`, value: certificate?.trustAnchor },
            { term: t`Expires`, value: expiry },
            {
              term: t`Fingerprint`,
              value: certificate && (
                <CopyableText text={certificate.fingerprint} label={t`Fingerprint`} shown={17} />
              ),
            },
            { term: t`Node`, value: files?.node },
            { term: t`File`, value: files?.path },
            { term: t`ACME server`, value: acme?.directoryUrl },
            { term: t`Next renewal`, value: acme?.renewsAt && formatDateTime(acme.renewsAt) },
          ]}
        />
      )}
      {isDeliveryPending && (
        <Alert
          variant="warning"
          isInline
          role="status"
          component="p"
          title={t`This change is not delivered yet. The edge node keeps its previous certificate until it receives the change over its link.`}
        />
      )}
      {textOf(status, 'warnings').map((text) => (
        <Alert
          key={inEnglish(text)}
          variant="warning"
          isInline
          component="p"
          title={<RenderedText text={text} />}
        />
      ))}
      {replaced && (
        <Alert
          variant="info"
          isInline
          isPlain
          component="p"
          title={t`Pagers and programs that trust only the facility’s CA cannot connect to ${replaced}.`}
        />
      )}
      {acme?.isOrdering && (
        <Alert variant="info" isInline role="status" component="p" title={t`Ordering a certificate…`} />
      )}
      {acme?.error && !acme.isHeld && (
        <Alert
          variant="danger"
          isInline
          role="alert"
          component="p"
          title={t`The order failed, and will be retried`}
        >
          <RenderedText text={textOf(acme, 'error')} />
        </Alert>
      )}
      {files?.error && (
        <Alert variant="danger" isInline component="p" title={t`The certificate files were refused`}>
          <RenderedText text={textOf(files, 'error')} />
        </Alert>
      )}
    </>
  )
}
