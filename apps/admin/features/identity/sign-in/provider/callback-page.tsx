'use client'

import { t } from '@lingui/core/macro'
import { Alert, Button, Spinner, Stack } from '@patternfly/react-core'
import { useCallback, useEffect, useRef, useState } from 'react'
import { EntryFrame } from '../../../../components/page/entry-frame.tsx'
import { isOwnPath, paths } from '../../../../lib/paths.ts'
import { LoginFactor } from '../login-factor.tsx'
import { signInWithTicket } from '../sign-in.ts'
import { completeFlow, type FlowResult } from './complete-flow.ts'
import type { FlowIntent } from './pending-flow.ts'
import { ProviderFailure } from './provider-failure.tsx'
import { isPopupPurpose, popupQuery, reportReauthenticated } from './reauthentication-window.ts'

const enter = (next: string = paths.overview()) =>
  window.location.replace(isOwnPath(next) ? next : paths.overview())

/** The redirect URI: the provider returns the browser here. */
export function CallbackPage() {
  const [result, setResult] = useState<FlowResult | null>(null)
  const isStarted = useRef(false)
  const show = useCallback((completed: FlowResult) => {
    if (completed.step === 'redirecting') return
    if (completed.step === 'done' && completed.purpose === 'sign-in') return enter(completed.next)
    setResult(completed)
    if (completed.step === 'done' && isPopupPurpose(completed.purpose)) {
      reportReauthenticated()
      window.close()
    }
  }, [])
  useEffect(() => {
    if (isStarted.current) return
    isStarted.current = true
    void completeFlow().then(show)
  }, [show])

  if (result?.step === 'factor')
    return (
      <EntryFrame
        title={t`Two-factor authentication`}
        description={t`Signing in as ${{ name: result.name }}`}
      >
        <LoginFactor
          needed={result.needed}
          send={async (factor) => {
            await signInWithTicket(result.ticket, factor)
            show({ ...result, step: 'done' })
          }}
          onBack={() =>
            result.purpose === 'renew'
              ? window.close()
              : window.location.replace(paths.login({ next: result.next }))
          }
        />
      </EntryFrame>
    )
  return (
    <EntryFrame title={t`Single sign-on`}>
      <Stack hasGutter>
        {result === null && <Spinner aria-label={t`Signing in`} />}
        {result?.step === 'done' && <Success purpose={result.purpose} name={result.name} />}
        {result?.step === 'failed' && <ProviderFailure error={result.error} />}
        {result !== null && (result.step === 'failed' || result.purpose === 'link') && (
          <WayBack {...result} />
        )}
      </Stack>
    </EntryFrame>
  )
}

function Success({ purpose, name }: Pick<FlowIntent, 'purpose'> & { name: string }) {
  const [title, text] =
    purpose === 'link'
      ? [t`The account ${name} is linked`, t`From now on, use single sign-on instead of your password.`]
      : purpose === 'terminal'
        ? [t`The terminal is signing in as ${name}`, t`Continue in your terminal. You can close this page.`]
        : [t`You are re-authenticated`, t`You can close this window.`]
  return (
    <Alert variant="success" isInline role="status" component="p" title={title}>
      {text}
    </Alert>
  )
}

function WayBack({ purpose, next }: FlowIntent) {
  const { href, text } = {
    'sign-in': { href: paths.login({ next }), text: t`Back to sign-in` },
    link: { href: paths.account(), text: t`Back to my account` },
    terminal: { href: '/terminal?method=sso', text: t`Try again` },
    reauthenticate: { href: popupQuery('reauthenticate'), text: t`Try again` },
    renew: { href: popupQuery('renew'), text: t`Try again` },
  }[purpose]
  return (
    <Button component="a" href={href} isBlock>
      {text}
    </Button>
  )
}
