'use client'

import type { NodeConfigView } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Flex, FlexItem } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { SecretDialog } from '../../../components/dialogs/secret-dialog.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { api } from '../../../lib/api.ts'
import { refreshNodeConfig } from '../../../live/nodes/change-setting.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** Generates and revokes the token with which Prometheus reads /metrics. */
export function MetricsTokenCard({ node, config }: { node: string; config: NodeConfigView }) {
  const may = useAllowed()
  const [asking, setAsking] = useState<'create' | 'revoke' | null>(null)
  const [token, setToken] = useState<string | null>(null)
  const createdAt = config.metricsTokenCreatedAt
  const hasFile = config.settings.some(({ key, value }) => key === 'metricsTokenFile' && value !== null)
  const close = () => setAsking(null)
  return (
    <TitledCard title={t`Metrics token`} isCompact>
      <Flex alignItems={{ default: 'alignItemsCenter' }} gap={{ default: 'gapSm' }}>
        <FlexItem grow={{ default: 'grow' }}>
          {createdAt === null ? (
            <Trans>No token has been generated. Prometheus needs one to read /metrics on this node.</Trans>
          ) : (
            <Trans>
              Generated <RelativeTime at={createdAt} />.
            </Trans>
          )}{' '}
          {hasFile && <Trans>The node also accepts the token in metricsTokenFile.</Trans>}
        </FlexItem>
        {may('nodeConfig.createMetricsToken') && (
          <Button variant="secondary" onClick={() => setAsking('create')}>
            {createdAt === null ? t`Generate token…` : t`Replace token…`}
          </Button>
        )}
        {createdAt !== null && may('nodeConfig.revokeMetricsToken') && (
          <Button variant="link" onClick={() => setAsking('revoke')}>
            <Trans>Revoke token…</Trans>
          </Button>
        )}
      </Flex>
      {asking === 'create' && (
        <ConfirmDialog
          title={t`Generate a metrics token for ${node}?`}
          confirm={t`Generate`}
          run={async () => {
            setToken((await api.nodeConfig.createMetricsToken.mutate({ node })).token)
            await refreshNodeConfig()
          }}
          onClose={close}
        >
          {createdAt === null
            ? t`The token works immediately and does not expire.`
            : t`The previous token stops working immediately.`}
        </ConfirmDialog>
      )}
      {asking === 'revoke' && (
        <ConfirmDialog
          title={t`Revoke the metrics token of ${node}?`}
          confirm={t`Revoke`}
          isDanger
          run={() => api.nodeConfig.revokeMetricsToken.mutate({ node }).then(refreshNodeConfig)}
          onClose={close}
        >
          <Trans>Scrapers that use this token lose access immediately.</Trans>
        </ConfirmDialog>
      )}
      {token !== null && asking === null && (
        <SecretDialog
          title={t`Metrics token for ${node}`}
          secret={token}
          what={t`token`}
          warning={t`Anyone who has this token can read the node’s metrics. Configure Prometheus to send it as a bearer token.`}
          onClose={() => setToken(null)}
        />
      )}
    </TitledCard>
  )
}
