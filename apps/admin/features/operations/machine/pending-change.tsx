'use client'

import type { CardSettings } from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Flex, Stack } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'
import { useNodeName } from '../../../session/use-node-name.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** A change made in this browser tab. The tab keeps it, because the node may no longer answer at this address. */
export interface OwnChange {
  id: string
  token: string
  /** The change that the node reported before this one. */
  previousId: string | undefined
  settings: CardSettings
  /** By the browser's clock. */
  endsAt: number
}

interface PendingChangeProps {
  node: string
  id: string
  seconds: number
  own: OwnChange | null
  /** False until the node reports that the change is in effect. */
  isApplied: boolean
}

function confirmationUrl(address: string, token: string): URL {
  const url = new URL(paths.confirmNetwork(token), window.location.href)
  const [host = ''] = address.split('/')
  url.hostname = host.includes(':') ? `[${host}]` : host
  return url
}

/** The countdown of an unconfirmed network change, with the ways to confirm it. */
export function PendingChange({ node, id, seconds, own, isApplied }: PendingChangeProps) {
  const may = useAllowed()
  const toasts = useToasts()
  const isServingNode = useNodeName() === node
  const decide = useMutation({
    mutationFn: (decision: 'confirmNetwork' | 'revertNetwork') => api.machine[decision].mutate({ node, id }),
    onSuccess: (_result, decision) => {
      if (decision === 'confirmNetwork') toasts.success(t`Network settings saved`)
      return queryClient.invalidateQueries(trpc.machine.network.queryFilter({ node }))
    },
  })
  const addresses = own?.settings.addresses.join(', ')
  const links =
    own !== null && isServingNode
      ? own.settings.addresses
          .map((address) => confirmationUrl(address, own.token))
          .filter(({ hostname }) => hostname !== window.location.hostname)
      : []
  return (
    <Alert variant="warning" isInline component="h2" title={t`Confirm the network change`}>
      <Stack hasGutter>
        <p role="timer">
          <Trans>The node returns to its previous settings in {seconds} s.</Trans>
        </p>
        {addresses && <p>{t`New address: ${addresses}`}</p>}
        {links.length > 0 && (
          <p>
            <Trans>
              If this page loses its connection, confirm at the new address. You do not need to sign in. A
              browser that does not trust the facility’s CA shows its certificate warning again.
            </Trans>
          </p>
        )}
        {isServingNode && own?.settings.mode === 'dhcp' && (
          <p>
            <Trans>
              If this page loses its connection, read the new address on the console. Sign in there and
              confirm on this tab.
            </Trans>
          </p>
        )}
        <FailureAlert error={decide.error} />
        {may('machine.confirmNetwork') && (
          <Flex gap={{ default: 'gapSm' }}>
            {links.map(({ href, hostname }) => (
              <Button key={href} component="a" href={href} target="_blank" rel="noreferrer">
                <Trans>Confirm at {hostname}</Trans>
              </Button>
            ))}
            <BusyButton
              variant={links.length > 0 ? 'secondary' : 'primary'}
              isBusy={decide.isPending && decide.variables === 'confirmNetwork'}
              isDisabled={!isApplied}
              onClick={() => decide.mutate('confirmNetwork')}
            >
              <Trans>Keep the new settings</Trans>
            </BusyButton>
            <Button
              variant="link"
              isDisabled={!isApplied || decide.isPending}
              onClick={() => decide.mutate('revertNetwork')}
            >
              <Trans>Revert now</Trans>
            </Button>
          </Flex>
        )}
      </Stack>
    </Alert>
  )
}
