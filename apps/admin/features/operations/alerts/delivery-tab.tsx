'use client'

import { type AlertRuleView, deliveryAlertCode } from '@holdfast/api/contract/alerts'
import { t } from '@lingui/core/macro'
import { Button, Flex, Title } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatExactDuration } from '../../../lib/format.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { Owner, ownedBy } from '../../identity/ownership/owner.tsx'
import { DefaultDelivery } from './default-delivery.tsx'
import { RelayDialog } from './relay-dialog.tsx'
import { levelChoices, RuleDialog } from './rule-dialog.tsx'
import { refreshAlerts, useAlerts } from './use-alerts.ts'

type OpenDialog =
  | { kind: 'rule'; rule: AlertRuleView | null }
  | { kind: 'remove-rule'; rule: AlertRuleView; version: number }
  | { kind: 'relay' }
  | { kind: 'remove-relay'; version: number }

function targetText({ target }: AlertRuleView): string {
  if (target.kind === 'mail') return target.to.join(', ')
  return target.channel === null ? t`A channel that you are not in` : `#${target.channel.name}`
}

export function DeliveryTab() {
  const toasts = useToasts()
  const { data: config, error, refetch } = useQuery(trpc.alerts.config.queryOptions())
  const open = useAlerts().data?.alerts
  const [dialog, setDialog] = useState<OpenDialog | null>(null)
  const close = () => {
    setDialog(null)
    void refreshAlerts()
  }
  const test = useMutation({
    mutationFn: ({ id }: AlertRuleView) => api.alerts.test.mutate({ id }),
    onSuccess: (_result, rule) => toasts.success(t`Test sent`, targetText(rule)),
    onError: (failure) => toasts.failure({ ...failureOf(failure), title: t`Test not delivered` }),
  })
  const status = (rule: AlertRuleView) => {
    if (test.isPending && test.variables.id === rule.id) return t`Sending test…`
    if (rule.isPaused) return <StatusLabel status="alert">{t`Paused`}</StatusLabel>
    const failure = open?.find(({ code }) => code === deliveryAlertCode(rule.id))
    if (failure === undefined) return t`Active`
    return (
      <>
        <StatusLabel status="warning">{t`Failing`}</StatusLabel>{' '}
        <RenderedText text={failure.text ?? failure.message} />
      </>
    )
  }
  const columns: Column<AlertRuleView>[] = [
    { key: 'name', title: t`Name`, cell: (row) => row.name },
    {
      key: 'level',
      title: t`Levels`,
      cell: (row) => levelChoices.find(({ value }) => value === row.minLevel)?.label,
    },
    {
      key: 'target',
      title: t`Sends to`,
      modifier: 'breakWord',
      cell: (row) => (
        <>
          {targetText(row)}
          <div className="hf-subtle">
            {row.ackWithinMs
              ? t`Rings, deadline ${{ deadline: formatExactDuration(row.ackWithinMs) }}`
              : t`Does not ring`}
          </div>
        </>
      ),
    },
    { key: 'owner', title: ownedBy, cell: ({ owner }) => <Owner of={{ ...(owner && { owner }) }} /> },
    { key: 'status', title: t`Status`, modifier: 'breakWord', cell: status },
  ]
  const relay = config?.relay ?? null
  const [server, sender] = [`${relay?.host}:${relay?.port}`, relay?.from ?? '']
  return (
    <>
      {config !== undefined && <DefaultDelivery view={config.defaultDelivery} />}
      <Flex
        justifyContent={{ default: 'justifyContentSpaceBetween' }}
        alignItems={{ default: 'alignItemsCenter' }}
      >
        <Title headingLevel="h2">{t`Rules`}</Title>
        <Button
          isDisabled={config === undefined}
          onClick={() => setDialog({ kind: 'rule', rule: null })}
        >{t`Add rule`}</Button>
      </Flex>
      <DataTable
        label={t`Delivery rules`}
        columns={columns}
        rows={config?.rules}
        rowKey={(row) => row.id}
        error={error}
        onRetry={() => void refetch()}
        empty={{
          title: t`No delivery rules`,
          body: t`Add a rule to post alerts to a channel or send them by mail.`,
        }}
        actions={(rule) => [
          { title: t`Send test`, onClick: () => test.mutate(rule) },
          { title: t`Edit`, onClick: () => setDialog({ kind: 'rule', rule }) },
          {
            title: t`Remove`,
            onClick: () => setDialog({ kind: 'remove-rule', rule, version: config?.version ?? 0 }),
          },
        ]}
      />
      {config !== undefined && (
        <>
          <Title headingLevel="h2">{t`Mail relay`}</Title>
          <p>
            {relay === null
              ? t`Rules that send mail need the site’s SMTP server.`
              : t`Mail is sent through ${server} from ${sender}.`}
          </p>
          <Flex>
            <Button variant="secondary" onClick={() => setDialog({ kind: 'relay' })}>
              {relay === null ? t`Set up mail relay` : t`Edit mail relay`}
            </Button>
            {relay !== null && (
              <Button
                variant="link"
                onClick={() => setDialog({ kind: 'remove-relay', version: config.version })}
              >{t`Remove mail relay`}</Button>
            )}
          </Flex>
          {dialog?.kind === 'rule' && <RuleDialog config={config} rule={dialog.rule} onClose={close} />}
          {dialog?.kind === 'relay' && <RelayDialog config={config} onClose={close} />}
          {dialog?.kind === 'remove-rule' && (
            <ConfirmDialog
              title={t`Remove this rule?`}
              confirm={t`Remove`}
              run={() => api.alerts.removeRule.mutate({ version: dialog.version, id: dialog.rule.id })}
              onClose={close}
            >
              {dialog.rule.name}: {targetText(dialog.rule)}
            </ConfirmDialog>
          )}
          {dialog?.kind === 'remove-relay' && (
            <ConfirmDialog
              title={t`Remove the mail relay?`}
              confirm={t`Remove`}
              run={() => api.alerts.setRelay.mutate({ version: dialog.version, relay: null })}
              onClose={close}
            >
              {t`Its settings and password are deleted.`}
            </ConfirmDialog>
          )}
        </>
      )}
    </>
  )
}
