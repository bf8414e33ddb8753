'use client'

import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { SiteCertificateCard } from '../site-certificate/site-certificate-card.tsx'
import { TrustGuide } from '../trust/trust-guide.tsx'
import { CaCard } from './ca-card.tsx'

/** The site certificate, and the internal CA: what to check, what to download, and how each system learns to trust it. */
export function CertificatesTab() {
  const may = useAllowed()
  const state = useQuery(trpc.setup.state.queryOptions())
  return (
    <Stack hasGutter>
      {may('certificate.status') && <SiteCertificateCard />}
      <TitledCard title={t`Certificate authority (CA)`} className="hf-form-card">
        <Content component="p">
          <Trans>
            The facility issues its own certificates, because a public CA needs internet access. A computer
            that trusts this CA connects without a warning, and warns if someone intercepts the connection.
          </Trans>
        </Content>
        <Content component="p">
          <Trans>
            Before you trust the CA, compare this SHA-256 fingerprint with the one on the node’s console or in
            the recovery kit:
          </Trans>
        </Content>
        {state.data === undefined ? (
          <QueryState query={state} loading={t`Loading the fingerprint`} />
        ) : (
          <p className="hf-gap-below">
            <CopyableText text={state.data.caFingerprint} label={t`CA fingerprint`} isWrapped />
          </p>
        )}
      </TitledCard>
      {may('ca.status') && <CaCard />}
      <TitledCard title={t`Trust the CA`} className="hf-form-card">
        <Content component="p">
          <Trans>
            These steps are available without signing in at{' '}
            <a href={paths.trust()}>{ph({ url: window.location.origin + paths.trust() })}</a>.
          </Trans>
        </Content>
        {state.data && <TrustGuide fingerprint={state.data.caFingerprint} />}
      </TitledCard>
    </Stack>
  )
}
