'use client'

import {
  type AuditForwardingStatus,
  type LogServer,
  logServerAddress,
} from '@holdfast/api/contract/audit-forwarding'
import { plural, t } from '@lingui/core/macro'
import { Alert, Button, ExpandableSection, Flex, Stack } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDateTime, formatNumber } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { Owner, ownedBy } from '../../identity/ownership/owner.tsx'
import { ForwardingDialog } from './forwarding-dialog.tsx'

/** A failure is shown even while the section is collapsed. */
export function ForwardingSection() {
  const [isOpen, setIsOpen] = useState(false)
  const { data: status, error, refetch } = useQuery(trpc.auditForwarding.status.queryOptions())
  return (
    <>
      {status?.isPaused && (
        <Alert
          variant="warning"
          isInline
          component="p"
          title={t`Audit forwarding is paused until someone takes it over`}
        />
      )}
      {status?.failure && (
        <Alert
          variant="warning"
          isInline
          component="p"
          title={t`Audit forwarding has been failing since ${{ time: formatDateTime(status.failure.since) }}`}
        >
          <RenderedText text={status.failure.text ?? status.failure.message} />
        </Alert>
      )}
      <ExpandableSection
        toggleText={t`Forwarding to a log server`}
        isExpanded={isOpen}
        onToggle={(_event, open) => setIsOpen(open)}
      >
        <FailureAlert error={error} onRetry={() => void refetch()} />
        {isOpen && status && <ForwardingPanel status={status} />}
      </ExpandableSection>
    </>
  )
}

function ForwardingPanel({ status }: { status: AuditForwardingStatus }) {
  const mayConfigure = useAllowed()('auditForwarding.set')
  const [dialog, setDialog] = useState<'edit' | 'remove' | null>(null)
  const test = useMutation({ mutationFn: (server: LogServer) => api.auditForwarding.test.mutate({ server }) })
  const { server, version, position, backlog, deliveredAt } = status
  const close = () => setDialog(null)
  const saved = (changed: AuditForwardingStatus) => {
    queryClient.setQueryData(trpc.auditForwarding.status.queryKey(), changed)
    if (changed.server === null) test.reset()
    else test.mutate(changed.server)
  }
  return (
    <Stack hasGutter>
      <p>
        {server === null
          ? t`Forwarding is off. Holdfast can send every audit event to a log server, as syslog over TLS.`
          : t`Audit events are sent as syslog over TLS. After an outage, some events may arrive twice.`}{' '}
        <HelpLink section="operating/audit-forwarding">{t`Log server setup`}</HelpLink>
      </p>
      {server !== null && (
        <Facts
          label={t`Audit forwarding`}
          facts={[
            { term: t`Log server`, value: logServerAddress(server) },
            { term: ownedBy, value: status.owner && <Owner of={status} /> },
            { term: t`Position`, value: t`Event ${{ number: formatNumber(position) }}` },
            { term: t`Backlog`, value: plural({ events: backlog }, { one: '# event', other: '# events' }) },
            { term: t`Last delivery`, value: deliveredAt === null ? t`Never` : formatDateTime(deliveredAt) },
          ]}
        />
      )}
      <FailureAlert error={test.error} />
      {test.data && (
        <Alert
          variant={test.data.problem === null ? 'success' : 'danger'}
          isInline
          role="status"
          component="p"
          title={test.data.problem === null ? t`Connection test passed` : t`Connection test failed`}
        >
          <RenderedText text={test.data.problem?.text ?? test.data.problem?.message} />
        </Alert>
      )}
      {mayConfigure && (
        <Flex gap={{ default: 'gapSm' }}>
          <Button variant="secondary" onClick={() => setDialog('edit')}>
            {server === null ? t`Set up forwarding` : t`Edit forwarding`}
          </Button>
          {server !== null && (
            <>
              <BusyButton variant="secondary" isBusy={test.isPending} onClick={() => test.mutate(server)}>
                {t`Test connection`}
              </BusyButton>
              <Button variant="link" onClick={() => setDialog('remove')}>{t`Stop forwarding`}</Button>
            </>
          )}
        </Flex>
      )}
      {dialog === 'edit' && <ForwardingDialog status={status} onSaved={saved} onClose={close} />}
      {dialog === 'remove' && (
        <ConfirmDialog
          title={t`Stop forwarding audit events?`}
          confirm={t`Stop forwarding`}
          run={async () => saved(await api.auditForwarding.set.mutate({ version, server: null }))}
          onClose={close}
        >
          {t`The log server’s settings and the position are deleted. The audit log is kept.`}
        </ConfirmDialog>
      )}
    </Stack>
  )
}
