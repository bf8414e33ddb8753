'use client'

import {
  type CardSettings,
  confirmWithinMs,
  type NetworkView,
  primaryOf,
  withCard,
} from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Gallery, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { api, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { translateText } from '../../../lib/text/translate-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { CardDialog } from './card-dialog.tsx'
import { CardFacts } from './card-facts.tsx'
import { type OwnChange, PendingChange } from './pending-change.tsx'
import { PlatformNotice } from './platform-notice.tsx'

type CardView = NetworkView['cards'][number]

const refetchMs = 2000

const settingsOf = ({ cards }: NetworkView) => cards.flatMap(({ settings }) => settings ?? [])

/** The other cards that are in no bond, or in this card's. */
const backupCandidates = (view: NetworkView, { mac: primary }: CardView) =>
  view.cards.filter(({ mac }) => mac !== primary && (primaryOf(settingsOf(view), mac) ?? primary) === primary)

/** The network cards of a node's machine. */
export function NetworkTab({ node }: { node: string }) {
  const may = useAllowed()
  const network = useQuery(trpc.machine.network.queryOptions({ node }, polling(refetchMs)))
  /** The view is kept from when the dialog opened, so that the node detects a concurrent edit. */
  const [editing, setEditing] = useState<{ card: CardView; from: NetworkView } | null>(null)
  const [own, setOwn] = useState<OwnChange | null>(null)
  const view = network.data
  if (view === undefined)
    return <QueryState query={network} loading={t`Loading the network cards`} height="16rem" />

  const apply = async (from: NetworkView, settings: CardSettings) => {
    const cards = withCard(settingsOf(from), settings)
    const change = await api.machine.changeNetwork.mutate({ node, version: from.version, cards })
    setOwn({ ...change, previousId: view.change?.id, settings, endsAt: Date.now() + confirmWithinMs })
  }
  const mayEdit = view.platform === 'appliance' && may('machine.changeNetwork')
  return (
    <Stack hasGutter>
      <PlatformNotice platform={view.platform} subject="network" />
      <ChangeState node={node} change={view.change} loadedAt={network.dataUpdatedAt} own={own} />
      {view.hasSharedAddress && view.cards.length > 1 && (
        <Alert variant="warning" isInline component="h2" title={t`All cards share one static address`}>
          <Trans>Edit a card and apply the settings shown here to give each card its own.</Trans>
        </Alert>
      )}
      {view.cards.length === 0 && <p>{t`No Ethernet card was found.`}</p>}
      <Gallery hasGutter minWidths={{ default: '100%', md: '24rem' }}>
        {view.cards.map((card) => (
          <CardFacts
            key={card.name}
            card={card}
            view={view}
            action={
              mayEdit && (
                <Button
                  variant="secondary"
                  size="sm"
                  aria-label={t`Edit ${{ name: card.name }}`}
                  isDisabled={view.change?.state === 'pending'}
                  onClick={() => setEditing({ card, from: view })}
                >
                  <Trans>Edit</Trans>
                </Button>
              )
            }
          />
        ))}
      </Gallery>
      {editing?.card.settings && (
        <CardDialog
          card={editing.card}
          settings={editing.card.settings}
          candidates={backupCandidates(editing.from, editing.card)}
          defaultClientId={editing.from.defaultClientId ?? 'duid'}
          apply={(settings) => apply(editing.from, settings)}
          onClose={() => setEditing(null)}
        />
      )}
    </Stack>
  )
}

interface ChangeStateProps {
  node: string
  change: NetworkView['change']
  loadedAt: number
  own: OwnChange | null
}

/** The pending change, or the reason why the latest one is not in effect. */
function ChangeState({ node, change, loadedAt, own }: ChangeStateProps) {
  useNow()
  const secondsUntil = (at: number) => Math.min(confirmWithinMs / 1000, Math.ceil((at - Date.now()) / 1000))
  // Either root has not started yet, or the node has left this address.
  const isUnreported = own !== null && own.previousId === change?.id && loadedAt < own.endsAt
  const pending = isUnreported
    ? own
    : change?.state === 'pending' && { id: change.id, endsAt: loadedAt + change.remainingMs }
  if (pending && secondsUntil(pending.endsAt) > 0)
    return (
      <PendingChange
        key={pending.id}
        node={node}
        id={pending.id}
        seconds={secondsUntil(pending.endsAt)}
        own={own?.id === pending.id ? own : null}
        isApplied={!isUnreported && change?.isApplied === true}
      />
    )
  if (pending)
    return (
      <Alert variant="info" isInline component="h2" title={t`The time for confirmation has ended`}>
        <Trans>
          If you confirmed at the new address, continue there. Otherwise this page reconnects shortly.
        </Trans>
      </Alert>
    )
  if (change === null || change.state === 'confirmed') return null
  return (
    <Alert
      variant={change.state === 'failed' ? 'danger' : 'info'}
      isInline
      component="h2"
      title={
        change.state === 'failed'
          ? t`The last network change failed`
          : t`The last network change was reverted`
      }
    >
      {translateText(change.problem ?? '')} <Trans>The previous settings are in effect.</Trans>
    </Alert>
  )
}
