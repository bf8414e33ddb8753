'use client'

import type { CardSettings } from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TrialAlert } from '../../../components/trial-alert.tsx'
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
  const decide = async (decision: 'confirm' | 'revert') => {
    await api.machine[`${decision}Network`].mutate({ node, id })
    if (decision === 'confirm') toasts.success(t`Network settings saved`)
    await queryClient.invalidateQueries(trpc.machine.network.queryFilter({ node }))
  }
  const addresses = own?.settings.addresses.join(', ')
  const links =
    own !== null && isServingNode
      ? own.settings.addresses
          .map((address) => confirmationUrl(address, own.token))
          .filter(({ hostname }) => hostname !== window.location.hostname)
      : []
  return (
    <TrialAlert
      title={t`Confirm the network change`}
      seconds={seconds}
      decide={may('machine.confirmNetwork') ? decide : null}
      isApplied={isApplied}
      links={links}
    >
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
            If this page loses its connection, read the new address on the console. Sign in there and confirm
            on this tab.
          </Trans>
        </p>
      )}
    </TrialAlert>
  )
}
