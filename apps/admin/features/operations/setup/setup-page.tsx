'use client'

import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, ProgressStep, ProgressStepper, Spinner } from '@patternfly/react-core'
import { useIsMutating, useQuery } from '@tanstack/react-query'
import { useRouter } from 'next/navigation'
import { useEffect, useState } from 'react'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useNarrow } from '../../../components/hooks/use-media.ts'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { failureOf } from '../../../lib/errors.ts'
import { paths } from '../../../lib/paths.ts'
import type { RecoveryKit } from '../../identity/recovery/kit-text.ts'
import { ClockWarning } from './clock-warning.tsx'
import {
  type Draft,
  emptyDraft,
  loadDraft,
  loadKit,
  type Mode,
  type Step,
  saveDraft,
  saveKit,
  stepsOf,
} from './draft.ts'
import { SetupBackupStep } from './setup-backup-step.tsx'
import { SetupCodeStep } from './setup-code-step.tsx'
import { SetupFacilityStep } from './setup-facility-step.tsx'
import { SetupJoinStep } from './setup-join-step.tsx'
import { SetupKitStep } from './setup-kit-step.tsx'
import { SetupOwnerStep } from './setup-owner-step.tsx'
import { SetupRestoring } from './setup-restoring.tsx'
import { SetupWait } from './setup-wait.tsx'

const titles: Record<Step, { short: string; title: string; description: string }> = {
  code: { short: t`Code`, title: t`Set up this node`, description: t`Set-up takes a few minutes.` },
  facility: {
    short: t`Facility`,
    title: t`Name the facility and this node`,
    description: t`These names are visible to users.`,
  },
  owner: {
    short: t`Owner`,
    title: t`Create the owner account`,
    description: t`This is the facility’s first account.`,
  },
  kit: {
    short: t`Recovery`,
    title: t`Save the recovery kit`,
    description: t`The node is set up. This is the last step.`,
  },
  join: {
    short: t`Cluster`,
    title: t`Enter the join code`,
    description: t`You need an invitation from a cluster member.`,
  },
  backup: {
    short: t`Backup`,
    title: t`Choose a backup`,
    description: t`You need the backup file and its backup key.`,
  },
  restoring: {
    short: t`Restoring`,
    title: t`Restoring`,
    description: t`Restoring a large facility takes several minutes.`,
  },
  wait: { short: t`Joining`, title: t`Joining`, description: t`No action is needed.` },
}

/** Until somebody has set the node up, here or from a member of a cluster. */
const stateRefreshMs = 3_000

/** First boot: code, facility, owner, recovery kit. A reload continues where it was left. */
export function SetupPage() {
  const router = useRouter()
  const state = useQuery(
    trpc.setup.state.queryOptions(
      undefined,
      polling<{ setUp: boolean }>((data) => !data?.setUp && stateRefreshMs),
    ),
  )
  const [draft, setDraft] = useState<Draft>(emptyDraft)
  const [isFinished, setIsFinished] = useState(false)
  const [kit, setKit] = useState<RecoveryKit | null>(null)
  const [isLoaded, setIsLoaded] = useState(false)
  const [refusal, setRefusal] = useState<string | null>(null)
  const [isReplaced, setIsReplaced] = useState(false)
  const change = (part: Partial<Draft>) => setDraft((now) => ({ ...now, ...part }))

  useEffect(() => {
    setDraft(loadDraft())
    setKit(loadKit())
    setIsReplaced(new URLSearchParams(window.location.search).get('reason') === 'replaced')
    setIsLoaded(true)
  }, [])
  useEffect(() => {
    if (isLoaded) saveDraft(kit === null ? draft : null)
  }, [draft, isLoaded, kit])

  const isSetUp = state.data?.setUp === true
  // The node says that it is set up before its answer with the recovery kit is here.
  const isSending = useIsMutating() > 0
  const leaves = isLoaded && isSetUp && kit === null && !isSending
  useEffect(() => {
    if (!leaves) return
    saveDraft(null)
    // A full load: this page's content security policy lacks the members of a cluster that the node has just joined.
    window.location.replace(paths.login())
  }, [leaves])

  if (state.data === undefined || !isLoaded || leaves)
    return (
      <EntryFrame title={t`Set up this node`}>
        {state.error !== null && failureOf(state.error).code !== 'unreachable' ? (
          <FailureAlert error={state.error} onRetry={() => void state.refetch()} />
        ) : (
          <Spinner aria-label={t`Loading`} />
        )}
      </EntryFrame>
    )

  // A node that a member has taken in knows its facility before it has the data.
  const joining = isSetUp ? null : (state.data.facility ?? (draft.step === 'wait' ? draft.facility : null))
  const step: Step = kit !== null ? 'kit' : joining !== null ? 'wait' : draft.step
  const props = {
    draft: { ...draft, nodeName: draft.nodeName || state.data.nodeName },
    onDraft: (part: Partial<Draft>) => {
      if (part.step !== undefined) setRefusal(null)
      change(part)
    },
  }
  const finish = () => {
    saveKit(null)
    saveDraft(null)
    // Clearing the cache remounts the steps, and the kit would fetch the disk keys again.
    setIsFinished(true)
    queryClient.clear()
    router.replace(paths.overview())
  }

  // The set-up has made another CA, limited to the names of the facility.
  const { caFingerprint } = kit ?? state.data

  return (
    <EntryFrame
      title={titles[step].title}
      description={titles[step].description}
      isWide
      progress={<Progress mode={step === 'wait' ? 'join' : draft.mode} step={step} />}
      footer={
        <span>
          <Trans>CA fingerprint</Trans>{' '}
          <CopyableText text={caFingerprint} label={t`CA fingerprint`} shown={29} /> ·{' '}
          <Trans>version {ph({ version: state.data.version })}</Trans>
        </span>
      }
    >
      {step === 'code' && <ClockWarning />}
      {kit !== null && !isFinished && <SetupKitStep kit={kit} onDone={finish} />}
      {step === 'wait' && (
        <SetupWait
          facility={joining || t`the facility`}
          onStartOver={() => change({ step: 'code', facility: '' })}
        />
      )}
      {step === 'code' && isReplaced && (
        <Alert
          variant="warning"
          isInline
          title={t`The node that you were signed in to is no longer at this address`}
          className="hf-gap-below"
        >
          <Trans>
            This node is new and empty. If it replaces a cluster member, join it to that cluster. A new
            facility would have none of your data.
          </Trans>
        </Alert>
      )}
      {step === 'code' && <SetupCodeStep {...props} refusal={refusal} />}
      {step === 'facility' && <SetupFacilityStep {...props} />}
      {step === 'join' && <SetupJoinStep {...props} />}
      {step === 'backup' && <SetupBackupStep {...props} />}
      {step === 'restoring' && <SetupRestoring code={draft.code} onBack={() => change({ step: 'backup' })} />}
      {step === 'owner' && (
        <SetupOwnerStep
          {...props}
          onKit={(made) => {
            saveKit(made)
            setKit(made)
          }}
          onCodeRefused={(why) => {
            setRefusal(why)
            change({ step: 'code' })
          }}
        />
      )}
    </EntryFrame>
  )
}

function Progress({ mode, step }: { mode: Mode; step: Step }) {
  const steps = stepsOf[mode]
  const at = steps.indexOf(step)
  const isNarrow = useNarrow()
  return (
    <ProgressStepper isCenterAligned isCompact={isNarrow} aria-label={t`Set-up steps`}>
      {steps.map((each, index) => (
        <ProgressStep
          key={each}
          id={`step-${each}`}
          titleId={`step-${each}-title`}
          variant={index < at ? 'success' : index === at ? 'info' : 'pending'}
          isCurrent={index === at}
          aria-label={`${titles[each].short}: ${index < at ? t`completed` : index === at ? t`current step` : t`not started`}`}
        >
          {titles[each].short}
        </ProgressStep>
      ))}
    </ProgressStepper>
  )
}
