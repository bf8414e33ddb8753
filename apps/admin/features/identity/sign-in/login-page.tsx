'use client'

import type { LoginResult } from '@holdfast/api/contract/auth'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Spinner } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useRouter, useSearchParams } from 'next/navigation'
import { useEffect, useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { queryClient, trpc } from '../../../lib/api.ts'
import { watchReachability } from '../../../lib/connection/reachability.ts'
import { failureOf } from '../../../lib/errors.ts'
import { isOwnPath, paths } from '../../../lib/paths.ts'
import { useNodeName } from '../../../session/use-node-name.ts'
import { AlarmsStoppedAlert } from './alarms-stopped-alert.tsx'
import { type FactorNeeded, LoginFactor } from './login-factor.tsx'
import { LoginMustChange } from './login-must-change.tsx'
import { LoginPassword } from './login-password.tsx'
import { LoginRecovery } from './login-recovery.tsx'
import { PasskeyButton } from './passkey-button.tsx'
import { ProviderButton } from './provider/provider-button.tsx'
import { useProviderLabel } from './provider/use-provider-label.ts'
import { isFresh, RestoredNote } from './restored-note.tsx'
import { signIn, signInWithPasskey, type Typed } from './sign-in.ts'
import { UnsentAlert } from './unsent-alert.tsx'

type Mode =
  | { step: 'password' | 'recovery' }
  | { step: 'factor'; needed: FactorNeeded; typed: Typed }
  | { step: 'must-change'; current: string | null }

const titles = {
  password: t`Sign in`,
  recovery: t`Sign in with a recovery code`,
  factor: t`Two-factor authentication`,
  'must-change': t`Choose your password`,
} as const

/** The way in; leads back to the page that was asked for. */
export function LoginPage() {
  const router = useRouter()
  const query = useSearchParams()
  const [name, setName] = useState('')
  const [mode, setMode] = useState<Mode>({ step: 'password' })
  const state = useQuery(trpc.setup.state.queryOptions())
  const nodeName = useNodeName()
  const provider = useProviderLabel()
  const mustSetUp = state.data?.setUp === false
  const hadSession = query.get('reason') === 'session-ended'
  useEffect(() => {
    if (mustSetUp) router.replace(paths.setup(hadSession ? 'replaced' : undefined))
  }, [mustSetUp, hadSession, router])
  useEffect(watchReachability, [])

  const asked = query.get('next') ?? paths.overview()
  const enter = () => {
    queryClient.clear()
    router.replace(isOwnPath(asked) ? asked : paths.overview())
  }

  const signedIn = (result: LoginResult, typed: Typed) => {
    if (!result.mustChange) return enter()
    setName(typed.name)
    setMode({ step: 'must-change', current: typed.password })
  }

  /** The name goes along, so that it is typed once. */
  const goTo = (step: 'password' | 'recovery') => (typed: string) => {
    setName(typed)
    setMode({ step })
  }

  const alarmsStopped = query.has('alarms') && <AlarmsStoppedAlert onSignedIn={enter} />
  if (state.data === undefined || mustSetUp)
    return (
      <EntryFrame title={t`Sign in`}>
        {alarmsStopped}
        <UnsentAlert />
        {state.error !== null && failureOf(state.error).code !== 'unreachable' ? (
          <FailureAlert error={state.error} onRetry={() => void state.refetch()} />
        ) : (
          <Spinner aria-label={t`Loading`} />
        )}
      </EntryFrame>
    )

  return (
    <EntryFrame
      title={titles[mode.step]}
      description={
        <>
          {state.data.facility} {nodeName && <span className="hf-nowrap">· {nodeName}</span>}
        </>
      }
      footer={
        <span>
          {!state.data.isSiteName && (
            <>
              <Trans>CA fingerprint</Trans>{' '}
              <CopyableText text={state.data.caFingerprint} label={t`CA fingerprint`} shown={29} /> ·{' '}
            </>
          )}
          <Trans>version {ph({ version: state.data.version })}</Trans>
          <br />
          <a href={paths.trust()}>
            <Trans>Seeing a certificate warning?</Trans>
          </a>{' '}
          ·{' '}
          <a href={paths.manual()}>
            <Trans>Manual</Trans>
          </a>
        </span>
      }
    >
      {alarmsStopped}
      <UnsentAlert />
      {mode.step === 'password' && <RestoredNote restored={state.data.restored} />}
      {mode.step === 'password' && hadSession && !isFresh(state.data.restored) && (
        <Alert variant="info" isInline title={t`Your session has ended`} className="hf-gap-below">
          <Trans>
            The session expired, it was ended from another device or by an administrator, or the facility was
            restored from a backup. A session started at a remote site during an outage ends when the link is
            restored. Sign in again to continue where you left off.
          </Trans>
        </Alert>
      )}
      {mode.step === 'password' && (
        <LoginPassword
          name={name}
          onDone={signedIn}
          onFactor={(needed, typed) => setMode({ step: 'factor', needed, typed })}
          onRecover={goTo('recovery')}
        />
      )}
      {mode.step === 'password' && provider && (
        <div className="hf-gap-above">
          <ProviderButton provider={provider} request={{ purpose: 'sign-in' }} next={asked} />
        </div>
      )}
      {mode.step === 'password' && (
        <div className="hf-gap-above">
          <PasskeyButton
            send={async (passkey) => {
              const { mustChange, person } = await signInWithPasskey(passkey)
              if (!mustChange) return enter()
              setName(person.name)
              setMode({ step: 'must-change', current: null })
            }}
          >
            {t`Sign in with a passkey`}
          </PasskeyButton>
        </div>
      )}
      {mode.step === 'factor' && (
        <LoginFactor
          needed={mode.needed}
          send={async (factor) => signedIn(await signIn(mode.typed, factor), mode.typed)}
          onBack={() => goTo('password')(mode.typed.name)}
        />
      )}
      {mode.step === 'recovery' && <LoginRecovery name={name} onDone={enter} onBack={goTo('password')} />}
      {mode.step === 'must-change' && <LoginMustChange name={name} current={mode.current} onDone={enter} />}
    </EntryFrame>
  )
}
