'use client'

import { type DefaultDeliveryView, defaultDelivery } from '@holdfast/api/contract/alerts'
import { t } from '@lingui/core/macro'
import { Button, Flex, Title } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { refreshAlerts } from './use-alerts.ts'

function stateText({ state, levels }: DefaultDeliveryView): string {
  if (state === 'waiting')
    return t`The default delivery starts when every node of the cluster has been updated.`
  if (state === 'off')
    return levels.length > 0
      ? t`The default delivery is switched off, but stands in while a rule is paused.`
      : t`The default delivery is switched off. Only the rules below send alerts.`
  if (levels.includes('alert'))
    return t`Alerts ring each owner and operator in their conversation with Holdfast alerts, and warnings are posted there. A rule that rings takes over the levels that it sends.`
  return levels.length > 0
    ? t`A rule rings for alerts. Warnings are posted to each owner and operator in their conversation with Holdfast alerts.`
    : t`The default delivery is on standby, because a rule rings for warnings and alerts. It resumes if that rule no longer rings anyone.`
}

/** What happens to the alerts that no rule rings for. */
export function DefaultDelivery({ view }: { view: DefaultDeliveryView }) {
  const toasts = useToasts()
  const [isConfirming, setConfirming] = useState(false)
  const names = view.recipients.join(', ')
  const test = useMutation({
    mutationFn: () => api.alerts.test.mutate({ id: defaultDelivery.id }),
    onSuccess: () => toasts.success(t`Test sent`, names),
    onError: (failure) => toasts.failure({ ...failureOf(failure), title: t`Test not delivered` }),
  })
  const switchOn = useMutation({
    mutationFn: () => api.alerts.setDefault.mutate({ isOn: true }),
    onSuccess: refreshAlerts,
    onError: (failure) => toasts.failure(failureOf(failure)),
  })
  return (
    <>
      <Title headingLevel="h2">{t`Default delivery`}</Title>
      <p>{stateText(view)}</p>
      {view.levels.length > 0 && <p className="hf-subtle">{t`Owners and operators: ${names}`}</p>}
      <Flex>
        {view.levels.length > 0 && (
          <Button variant="secondary" isDisabled={test.isPending} onClick={() => test.mutate()}>
            {t`Ring them as a test`}
          </Button>
        )}
        {view.state === 'on' && (
          <Button variant="link" onClick={() => setConfirming(true)}>{t`Switch off default delivery`}</Button>
        )}
        {view.state === 'off' && (
          <Button variant="secondary" isDisabled={switchOn.isPending} onClick={() => switchOn.mutate()}>
            {t`Switch on default delivery`}
          </Button>
        )}
      </Flex>
      {isConfirming && (
        <ConfirmDialog
          title={t`Switch off the default delivery?`}
          confirm={t`Switch off default delivery`}
          run={() => api.alerts.setDefault.mutate({ isOn: false })}
          onClose={() => {
            setConfirming(false)
            void refreshAlerts()
          }}
        >
          {t`An alert that no rule sends, such as a full disk, then reaches nobody. It appears only in the console.`}
        </ConfirmDialog>
      )}
    </>
  )
}
