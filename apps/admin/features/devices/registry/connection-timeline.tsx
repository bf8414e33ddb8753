'use client'

import type { DeviceConnection } from '@holdfast/api/contract/devices'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { Fragment } from 'react'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDateTime, formatDuration } from '../../../lib/format.ts'
import css from './devices.module.css'

/** A shorter gap is a reconnection, not an outage. */
const minGapMs = 1_000

function Gap({ from, until, now }: { from: number; until: number | undefined; now: number }) {
  if (until !== undefined && until - from < minGapMs) return null
  const since = formatDateTime(from)
  const duration = formatDuration(Math.max(0, (until ?? now) - from))
  return (
    <li className={css.gap}>
      {until === undefined
        ? t`Offline since ${since} (${duration})`
        : t`Offline from ${since} for ${duration}`}
    </li>
  )
}

function Connected({ connection, now }: { connection: DeviceConnection; now: number }) {
  const { startedAt, endedAt, address, node, site, client } = connection
  const since = formatDateTime(startedAt)
  const duration = formatDuration(Math.max(0, (endedAt ?? now) - startedAt))
  return (
    <li>
      {endedAt === null
        ? t`Connected since ${since} (${duration})`
        : t`Connected from ${since} for ${duration}`}
      <div className="hf-subtle">
        {[...new Set([address, node, site, client])].filter(Boolean).join(' · ')}
      </div>
    </li>
  )
}

/** A device's recent connections and the gaps between them, newest first. */
export function ConnectionTimeline({ id, now }: { id: string; now: number }) {
  const { data, error, refetch } = useQuery(trpc.devices.connections.queryOptions({ id }))
  if (data === undefined) return <FailureAlert error={error} onRetry={() => void refetch()} />
  if (data.length === 0) return <p className="hf-subtle">{t`No connections were recorded.`}</p>
  return (
    <ol className={css.timeline} aria-label={t`Connections`}>
      {data.map((connection, index) => (
        <Fragment key={connection.startedAt}>
          {connection.endedAt !== null && (
            <Gap from={connection.endedAt} until={data[index - 1]?.startedAt} now={now} />
          )}
          <Connected connection={connection} now={now} />
        </Fragment>
      ))}
    </ol>
  )
}
