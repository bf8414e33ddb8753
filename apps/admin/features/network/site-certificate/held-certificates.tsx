'use client'

import { heldAnchorOf } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { refreshCertificate } from './fields.tsx'

/** The certificates from files or ACME that wait for an owner to accept their CA. The alerts list those of all nodes. */
export function HeldCertificates() {
  const may = useAllowed()
  const listed = useQuery(trpc.alerts.list.queryOptions(undefined, { enabled: may('alerts.list') }))
  const [anchor, setAnchor] = useState<string | null>(null)
  const held = new Map((listed.data?.alerts ?? []).map((alert) => [heldAnchorOf(alert.code), alert]))
  return (
    <>
      {[...held].map(
        ([id, alert]) =>
          id !== null && (
            <Alert
              key={id}
              variant="warning"
              isInline
              component="p"
              title={t`A certificate from another CA is waiting`}
              actionLinks={
                may('certificate.acceptCa') && (
                  <AlertActionLink onClick={() => setAnchor(id)}>{t`Accept the new CA…`}</AlertActionLink>
                )
              }
            >
              <RenderedText text={alert.text ?? alert.message} />
            </Alert>
          ),
      )}
      {anchor !== null && (
        <ConfirmDialog
          title={t`Accept the new CA?`}
          confirm={t`Accept`}
          isDanger
          run={() => api.certificate.acceptCa.mutate({ anchor }).then(refreshCertificate)}
          onClose={() => setAnchor(null)}
        >
          {t`The new certificate is served within seconds. Browsers and pagers that do not trust its CA can then no longer connect by its names.`}
        </ConfirmDialog>
      )}
    </>
  )
}
