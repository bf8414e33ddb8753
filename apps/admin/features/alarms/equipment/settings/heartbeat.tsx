'use client'

import { formatDeadline } from '@holdfast/api/contract/duration'
import { type HeartbeatView, heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { CopyableText } from '../../../../components/copyable-text.tsx'
import { DurationField } from '../../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { type FormField, useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { formatExactDuration } from '../../../../lib/format.ts'
import { refreshSources } from '../use-sources.ts'
import { intervalField } from './heartbeat-form.ts'

const schema = z.object({ interval: intervalField })

const states = {
  waiting: { status: 'pending', text: t`Waiting for a beat` },
  healthy: { status: 'ok', text: t`Healthy` },
  missing: { status: 'alert', text: t`Missing` },
  failed: { status: 'alert', text: t`Failed` },
  paused: { status: 'offline', text: t`Paused` },
  unknown: { status: 'warning', text: t`Site disconnected` },
} as const satisfies Record<HeartbeatView['state'], object>

export function HeartbeatStatus({ heartbeat }: { heartbeat: HeartbeatView }) {
  const { state, expectEveryMs, lastBeatAt, site } = heartbeat
  const interval = formatExactDuration(expectEveryMs)
  return (
    <div>
      <StatusLabel status={states[state].status}>{states[state].text}</StatusLabel>
      <div className="hf-subtle">
        {site === null ? t`Interval: ${interval}` : t`Interval: ${interval}, at ${site}`}
      </div>
      {lastBeatAt !== null && (
        <div className="hf-subtle">
          <Trans>
            Last beat: <RelativeTime at={lastBeatAt} />
          </Trans>
        </div>
      )}
    </div>
  )
}

export function HeartbeatField({ field }: { field: FormField<string> }) {
  return (
    <DurationField
      field={field}
      label={t`Heartbeat interval`}
      help={t`Raises an alarm if nothing arrives for this long. Leave empty for no monitoring.`}
    />
  )
}

export function HeartbeatCommand({ url, isSiteName }: { url: string; isSiteName: boolean | undefined }) {
  return (
    <div>
      <Content component="p">{t`Every message counts as a beat. To record one without posting:`}</Content>
      <CopyableText
        text={`curl -fsS${isSiteName ? '' : ' --cacert ca.pem'} ${url}`}
        label={t`heartbeat command`}
        isWrapped
      />
    </div>
  )
}

export function HeartbeatDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const node = useQuery(trpc.setup.state.queryOptions()).data
  const base = new URL(location.origin)
  base.hostname = node?.sharedAddress ?? base.hostname
  const form = useSchemaForm({
    schema,
    values: { interval: program.heartbeat ? formatDeadline(program.heartbeat.expectEveryMs) : '' },
    send: async ({ interval }) => {
      await api.tokens.setHeartbeat.mutate({
        program: program.id,
        expectEveryMs: interval,
      })
      await refreshSources()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Heartbeat for ${{ name: program.name }}`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <HeartbeatField field={form.field('interval')} />
      <HeartbeatCommand url={heartbeatUrl(base.origin, 'TOKEN')} isSiteName={node?.isSiteName} />
    </FormDialog>
  )
}
