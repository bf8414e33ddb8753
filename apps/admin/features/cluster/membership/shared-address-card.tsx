'use client'

import {
  type SharedAddressNode,
  type SharedAddressView,
  sharedAddressInput,
} from '@holdfast/api/contract/shared-address'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content, Flex, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useNow } from '../../../components/hooks/use-now.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'

const refreshMs = 2000
/** A test without a result by then has failed, for example because its node restarted. */
const testMs = 30_000

const refresh = () =>
  Promise.all(
    [trpc.sharedAddress, trpc.setup.state].map((each) => queryClient.invalidateQueries(each.pathFilter())),
  )

/** @param isSingle a single node has the card only after a restore, to remove the address */
export function SharedAddressCard({ isSingle = false }: { isSingle?: boolean }) {
  const may = useAllowed()
  const query = useQuery(trpc.sharedAddress.get.queryOptions(undefined, polling(!isSingle && refreshMs)))
  const [dialog, setDialog] = useState<'set' | 'test' | 'clear' | null>(null)
  const [test, setTest] = useState<{ id: string; from: string; at: number } | null>(null)
  const now = useNow()
  const view = query.data
  if (isSingle && !view?.address) return null
  if (view === undefined) return <FailureAlert error={query.error} />
  const close = () => setDialog(null)
  const result = view.tests.find(({ id }) => id === test?.id)
  const isTesting = test !== null && result === undefined && now - test.at < testMs
  return (
    <TitledCard title={t`Shared address`} isCompact>
      <Stack hasGutter>
        {view.address === null ? (
          <Content component="p">
            <Trans>
              Pagers and equipment know only one address, and stop working if its node fails. A shared address
              moves to a working node within seconds.
            </Trans>
          </Content>
        ) : (
          <AddressFacts view={view} />
        )}
        {test !== null && !isTesting && view.address !== null && (
          <TestResult from={test.from} pauseMs={result?.pauseMs ?? null} />
        )}
        {may('sharedAddress.set') && (
          <Flex gap={{ default: 'gapSm' }}>
            <Button variant="secondary" isDisabled={isSingle} onClick={() => setDialog('set')}>
              {view.address === null ? t`Set shared address…` : t`Change…`}
            </Button>
            {view.address !== null && (
              <>
                <BusyButton
                  variant="secondary"
                  isDisabled={isSingle}
                  isBusy={isTesting}
                  onClick={() => setDialog('test')}
                >
                  <Trans>Test handover…</Trans>
                </BusyButton>
                <Button variant="link" onClick={() => setDialog('clear')}>
                  <Trans>Remove…</Trans>
                </Button>
              </>
            )}
          </Flex>
        )}
      </Stack>
      {dialog === 'set' && <SetDialog current={view.address} onClose={close} />}
      {dialog === 'test' && (
        <ConfirmDialog
          title={t`Test a handover?`}
          confirm={t`Test handover`}
          run={async () => setTest({ ...(await api.sharedAddress.test.mutate()), at: Date.now() })}
          onClose={close}
        >
          <Trans>
            The address moves to another node. Browsers, pagers and equipment reconnect within seconds. UDP
            messages sent during the move are lost.
          </Trans>
        </ConfirmDialog>
      )}
      {dialog === 'clear' && (
        <ConfirmDialog
          isDanger
          title={t`Remove the shared address?`}
          confirm={t`Remove`}
          run={async () => {
            await api.sharedAddress.clear.mutate()
            void refresh()
          }}
          onClose={close}
        >
          <Trans>
            Browsers, pagers and equipment that use it can no longer connect, and their alarms are lost. Move
            them and your DNS records to another address first.
          </Trans>
        </ConfirmDialog>
      )}
    </TitledCard>
  )
}

function AddressFacts({ view }: { view: SharedAddressView }) {
  return (
    <Facts
      label={t`Shared address`}
      facts={[
        {
          term: t`Address`,
          value: <CopyableText text={view.url ?? view.address ?? ''} label={t`address`} isWrapped />,
        },
        ...view.nodes.map((node) => ({ term: node.name, value: <NodeState node={node} /> })),
      ]}
    />
  )
}

function NodeState({ node }: { node: SharedAddressNode }) {
  const { state } = node
  if (state === 'holder') return <strong>{t`Holds the address`}</strong>
  if (state === 'standby') return <StatusLabel status="ok">{t`Ready to take over`}</StatusLabel>
  if (state !== 'unavailable') return <StatusLabel status={state} />
  return (
    <>
      <StatusLabel status="warning">{t`Cannot take over`}</StatusLabel>{' '}
      <RenderedText text={textOf(node, 'problem')} />
    </>
  )
}

function TestResult({ from, pauseMs }: { from: string; pauseMs: number | null }) {
  const title =
    pauseMs === null
      ? t`${from} could not reach the shared address at another node. Check that the network allows the address to move, and that firewalls allow HTTPS from the nodes to it.`
      : t`${from} handed the address over. It accepted connections again after ${pauseMs} ms.`
  return <Alert variant={pauseMs === null ? 'danger' : 'success'} isInline component="h3" title={title} />
}

function SetDialog({ current, onClose }: { current: string | null; onClose: () => void }) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema: sharedAddressInput,
    values: { address: current ?? '' },
    send: async (input) => {
      await api.sharedAddress.set.mutate(input)
      onClose()
      toasts.success(
        t`Shared address saved`,
        t`Update your DNS records, and point equipment and pagers at it.`,
      )
      await refresh()
    },
  })
  return (
    <FormDialog form={form} title={t`Shared address`} confirm={t`Save`} onClose={onClose}>
      <Content component="p">
        <Trans>
          Choose an unused IPv4 address in the nodes’ subnet, outside the DHCP range. The check takes a few
          seconds.
        </Trans>
      </Content>
      {current !== null && (
        <Alert
          variant="warning"
          isInline
          component="p"
          title={t`The previous address stops working at once.`}
        >
          <Trans>
            Browsers, pagers and equipment that still use it can no longer connect, and their alarms are lost
            until you point them and your DNS records at the new address.
          </Trans>
        </Alert>
      )}
      <TextField
        field={form.field('address')}
        label={t`Address and prefix length`}
        placeholder="10.0.0.50/24"
        autoFocus
      />
    </FormDialog>
  )
}
