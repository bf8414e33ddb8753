'use client'

import { t } from '@lingui/core/macro'
import {
  Alert,
  AlertActionLink,
  Button,
  Flex,
  FormSelect,
  FormSelectOption,
  Stack,
} from '@patternfly/react-core'
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { downloadText } from '../../../lib/download.ts'
import { siteCertificateHelp } from '../../../lib/help.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { AcmeDialog } from './acme-dialog.tsx'
import { CertificateFacts } from './certificate-facts.tsx'
import { type DialogProps, refreshCertificate } from './fields.tsx'
import { HeldCertificates } from './held-certificates.tsx'
import { ImportDialog } from './import-dialog.tsx'
import { RequestDialog } from './request-dialog.tsx'

const dialogs = {
  import: ImportDialog,
  request: RequestDialog,
  acme: AcmeDialog,
  remove: RemoveDialog,
  discard: DiscardDialog,
}

export function SiteCertificateCard() {
  const [edge, setEdge] = useState<string>()
  const {
    data: status,
    error,
    refetch,
    isPlaceholderData,
  } = useQuery(trpc.certificate.status.queryOptions({ edge }, { placeholderData: keepPreviousData }))
  return (
    <TitledCard title={t`Site certificate`} className="hf-form-card">
      <Stack hasGutter>
        <FailureAlert error={error} onRetry={() => void refetch()} />
        <HeldCertificates />
        {status && status.edges.length > 0 && (
          <FormSelect
            aria-label={t`Site`}
            value={edge ?? ''}
            onChange={(_event, id) => setEdge(id || undefined)}
          >
            <FormSelectOption value="" label={t`Core`} />
            {status.edges.map(({ id, name }) => (
              <FormSelectOption key={id} value={id} label={name} />
            ))}
          </FormSelect>
        )}
        {status && !isPlaceholderData && (
          <>
            <CertificateFacts status={status} />
            <Actions edge={edge} status={status} />
          </>
        )}
      </Stack>
    </TitledCard>
  )
}

function Actions({ edge, status }: Omit<DialogProps, 'onClose'>) {
  const may = useAllowed()
  const [open, setOpen] = useState<keyof typeof dialogs | null>(null)
  const renew = useMutation({
    mutationFn: () => api.certificate.renew.mutate({ edge }),
    onSuccess: refreshCertificate,
  })
  const { certificate, request, acme, files } = status
  const Dialog = open && dialogs[open]
  return (
    <>
      {request && (
        <Alert
          variant="info"
          isInline
          component="p"
          title={t`Pending request for ${{ names: request.names.join(', ') }}`}
          actionLinks={
            <>
              <AlertActionLink
                onClick={() => downloadText(`${request.names[0]}.csr`, request.csr, 'application/pkcs10')}
              >{t`Download request`}</AlertActionLink>
              {may('certificate.remove') && (
                <AlertActionLink onClick={() => setOpen('discard')}>{t`Delete request…`}</AlertActionLink>
              )}
            </>
          }
        >
          <p>{t`Have your CA sign this request, then import the certificate.`}</p>
          <CopyableText text={request.csr} label={t`certificate signing request`} shown={22} />
        </Alert>
      )}
      <FailureAlert error={renew.error} />
      <Flex gap={{ default: 'gapSm' }} alignItems={{ default: 'alignItemsCenter' }}>
        {may('certificate.import') && files === null && (
          <>
            <Button variant="secondary" onClick={() => setOpen('request')}>{t`Create request…`}</Button>
            <Button
              variant={request ? 'primary' : 'secondary'}
              onClick={() => setOpen('import')}
            >{t`Import certificate…`}</Button>
            <Button variant="secondary" onClick={() => setOpen('acme')}>
              {acme ? t`ACME settings…` : t`Use ACME…`}
            </Button>
          </>
        )}
        {acme && may('certificate.renew') && (
          <Button
            variant="secondary"
            isDisabled={acme.isOrdering || renew.isPending}
            onClick={() => renew.mutate()}
          >{t`Renew now`}</Button>
        )}
        {(acme || (certificate && certificate.source !== 'files')) && may('certificate.remove') && (
          <Button variant="link" isDanger onClick={() => setOpen('remove')}>{t`Remove…`}</Button>
        )}
        <HelpLink section={siteCertificateHelp}>{t`Help`}</HelpLink>
      </Flex>
      {Dialog && <Dialog edge={edge} status={status} onClose={() => setOpen(null)} />}
    </>
  )
}

function RemoveDialog({ edge, onClose }: DialogProps) {
  const run = () => api.certificate.remove.mutate({ edge }).then(refreshCertificate)
  return (
    <ConfirmDialog
      title={t`Remove the site certificate?`}
      confirm={t`Remove`}
      isDanger
      run={run}
      onClose={onClose}
    >
      {t`Its key, pending request and ACME settings are deleted. Browsers, passkeys and pagers that use its names stop working. The nodes’ IP addresses keep working.`}
    </ConfirmDialog>
  )
}

function DiscardDialog({ edge, onClose }: DialogProps) {
  const run = () => api.certificate.remove.mutate({ edge, requestOnly: true }).then(refreshCertificate)
  return (
    <ConfirmDialog title={t`Delete the request?`} confirm={t`Delete`} isDanger run={run} onClose={onClose}>
      {t`Its key is deleted, so a certificate issued for it cannot be imported.`}
    </ConfirmDialog>
  )
}
