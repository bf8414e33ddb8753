'use client'

import { Trans } from '@lingui/react/macro'
import { Alert, Button, Flex, Stack } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { BusyButton } from './busy-button.tsx'
import { FailureAlert } from './failures/failure-alert.tsx'

interface TrialAlertProps {
  title: string
  seconds: number
  /** Null for a role that may not decide. */
  decide: ((decision: 'confirm' | 'revert') => Promise<unknown>) | null
  /** False until the node reports that the change is in effect. */
  isApplied?: boolean
  /** Confirmation pages at the node's new addresses. */
  links?: readonly URL[]
  children: ReactNode
}

/** The countdown of a change that a node reverts unless it is confirmed. */
export function TrialAlert({
  title,
  seconds,
  decide,
  isApplied = true,
  links = [],
  children,
}: TrialAlertProps) {
  const decision = useMutation({ mutationFn: async (chosen: 'confirm' | 'revert') => decide?.(chosen) })
  return (
    <Alert variant="warning" isInline component="h2" title={title}>
      <Stack hasGutter>
        <p role="timer">
          <Trans>The node returns to its previous settings in {seconds} s.</Trans>
        </p>
        {children}
        <FailureAlert error={decision.error} />
        {decide !== null && (
          <Flex gap={{ default: 'gapSm' }}>
            {links.map(({ href, hostname }) => (
              <Button key={href} component="a" href={href} target="_blank" rel="noreferrer">
                <Trans>Confirm at {hostname}</Trans>
              </Button>
            ))}
            <BusyButton
              variant={links.length > 0 ? 'secondary' : 'primary'}
              isBusy={decision.isPending && decision.variables === 'confirm'}
              isDisabled={!isApplied}
              onClick={() => decision.mutate('confirm')}
            >
              <Trans>Keep the new settings</Trans>
            </BusyButton>
            <Button
              variant="link"
              isDisabled={!isApplied || decision.isPending}
              onClick={() => decision.mutate('revert')}
            >
              <Trans>Revert now</Trans>
            </Button>
          </Flex>
        )}
      </Stack>
    </Alert>
  )
}
