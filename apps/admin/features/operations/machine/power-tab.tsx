'use client'

import type { PowerAction } from '@holdfast/api/contract/machine'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Card, CardBody, CardFooter, CardTitle, Flex, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { RestartButton } from '../restart/restart-button.tsx'
import { PlatformNotice } from './platform-notice.tsx'

/** Restarts the service on any platform, and reboots or shuts down the appliance. */
export function PowerTab({ node }: { node: string }) {
  const platform = useQuery(trpc.machine.platform.queryOptions({ node }))
  const [action, setAction] = useState<PowerAction | null>(null)
  return (
    <Stack hasGutter>
      <Card className="hf-form-card">
        <CardTitle component="h2">
          <Trans>Service</Trans>
        </CardTitle>
        <CardBody>
          <Trans>A restart applies changed settings. The machine keeps running.</Trans>
        </CardBody>
        <CardFooter>
          <RestartButton node={node} />
        </CardFooter>
      </Card>
      <TitledCard title={t`Machine`} className="hf-form-card">
        <FailureAlert error={platform.error} onRetry={() => void platform.refetch()} />
        {platform.data && <PlatformNotice platform={platform.data} subject="power" />}
        {platform.data === 'appliance' && (
          <Flex gap={{ default: 'gapSm' }}>
            <Button variant="secondary" onClick={() => setAction('reboot')}>
              <Trans>Reboot…</Trans>
            </Button>
            <Button variant="secondary" isDanger onClick={() => setAction('shutdown')}>
              <Trans>Shut down…</Trans>
            </Button>
          </Flex>
        )}
      </TitledCard>
      {action !== null && <PowerDialog node={node} action={action} onClose={() => setAction(null)} />}
    </Stack>
  )
}

export function PowerDialog({
  node,
  action,
  onClose,
}: {
  node: string
  action: PowerAction
  onClose: () => void
}) {
  const toasts = useToasts()
  const plan = useQuery(trpc.nodes.restartPlan.queryOptions({ node }, { gcTime: 0, retry: false }))
  const isReboot = action === 'reboot'
  return (
    <ConfirmDialog
      title={isReboot ? t`Reboot ${node}?` : t`Shut down ${node}?`}
      confirm={isReboot ? t`Reboot` : t`Shut down`}
      isDanger
      isReady={!plan.isPending}
      {...(!isReboot && { typed: node })}
      run={async () => {
        await api.machine.power.mutate({ node, action })
        toasts.success(isReboot ? t`${node} is rebooting` : t`${node} is shutting down`)
      }}
      onClose={onClose}
    >
      <p>
        {isReboot
          ? t`The node is unavailable until the machine has booted. An encrypted disk needs its TPM, key stick or recovery key.`
          : t`The node is unavailable until someone powers on the machine. You cannot do that from this page.`}
      </p>
      {plan.data?.warning && (
        <Alert
          variant="warning"
          isInline
          component="p"
          title={<RenderedText text={textOf(plan.data, 'warning')} />}
        />
      )}
    </ConfirmDialog>
  )
}
