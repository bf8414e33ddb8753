'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, Spinner, Title } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useSearchParams } from 'next/navigation'
import { useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { QrPlace } from '../../../components/print/qr-code.tsx'
import { trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { CheckStep } from './check-step.tsx'
import { TrustGuide } from './trust-guide.tsx'

/** For somebody whose browser warns: how it learns to trust the facility. Nobody has to sign in for it. */
export function TrustPage() {
  const query = useSearchParams()
  const [showsSteps, setShowsSteps] = useState(false)
  const state = useQuery(trpc.setup.state.queryOptions())
  if (state.data === undefined)
    return (
      <EntryFrame title={t`Trust this facility`}>
        {state.error === null ? (
          <Spinner aria-label={t`Loading`} />
        ) : (
          <FailureAlert error={state.error} onRetry={() => void state.refetch()} />
        )}
      </EntryFrame>
    )
  const { facility, caFingerprint, checkHost, isSiteName } = state.data
  const footer = (
    <a href={paths.overview()}>
      <Trans>Go to Holdfast</Trans>
    </a>
  )
  if (isSiteName && !showsSteps)
    return (
      <EntryFrame
        title={t`Nothing to install`}
        description={t`This address uses your organization’s certificate, which managed computers and phones already trust.`}
        footer={footer}
      >
        <Content component="p">{t`If the browser showed a warning, enter no password, and ask your IT department for your organization’s CA certificate.`}</Content>
        <Button
          variant="link"
          isInline
          onClick={() => setShowsSteps(true)}
        >{t`Show the steps for other addresses`}</Button>
      </EntryFrame>
    )
  const here = `${window.location.origin}${paths.trust()}`
  return (
    <EntryFrame
      title={facility === null ? t`Trust this node` : t`Trust ${facility}`}
      description={t`The facility works without the internet, so it has its own certificate authority (CA). Once your computer or phone trusts this CA, the browser warns you only if someone intercepts the connection.`}
      isWide
      footer={footer}
    >
      <Title headingLevel="h2" size="md" className="hf-gap-below">
        <Trans>1. Compare the fingerprint</Trans>
      </Title>
      <Content component="p">
        <Trans>
          An attacker who intercepts this page can show you a false fingerprint. Compare it with the node’s
          console or the recovery kit, or ask an administrator in person.
        </Trans>
      </Content>
      <p className="hf-gap-below">
        <CopyableText text={caFingerprint} label={t`CA fingerprint`} isWrapped />
      </p>
      <Title headingLevel="h2" size="md" className="hf-gap-below">
        <Trans>2. Add the CA</Trans>
      </Title>
      <TrustGuide fingerprint={caFingerprint} />
      {checkHost !== null && (
        <>
          <Title headingLevel="h2" size="md" className="hf-gap-below">
            <Trans>3. Test the connection</Trans>
          </Title>
          <CheckStep host={checkHost} code={query.get('code')} />
        </>
      )}
      <QrPlace text={here} label={t`The address of this page`}>
        <Trans>To open this page on a phone, scan this QR code.</Trans>
      </QrPlace>
    </EntryFrame>
  )
}
