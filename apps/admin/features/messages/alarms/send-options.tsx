'use client'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { plural, t } from '@lingui/core/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { formatDuration, formatList, formatNumber } from '../../../lib/format.ts'
import css from './lists.module.css'

const deadlinesMs = [1, 2, 5, 10, 15, 30, 60, 240, 480, 1440].map((minutes) => minutes * 60_000)
const shownNames = 3
const pollMs = 10_000

interface SendOptionsProps {
  channel: string
  /** Undefined: the message is urgent, but not an alarm. */
  ack: AckRequest | undefined
  onAck: (ack: AckRequest) => void
}

/** In the composer: the terms of the acknowledgement, and the members who cannot be rung. */
export function SendOptions({ channel, ack, onAck }: SendOptionsProps) {
  return (
    <div className={css.sendOptions}>
      {ack && (
        <div className={css.terms}>
          <label>
            {t`Acknowledgement from`}
            <select
              value={ack.from}
              onChange={(event) => onAck({ ...ack, from: event.target.value as AckRequest['from'] })}
            >
              <option value="all">{t`Everyone`}</option>
              <option value="any">{t`Anyone`}</option>
            </select>
          </label>
          <label>
            {t`Deadline`}
            <select
              value={ack.withinMs}
              onChange={(event) => onAck({ ...ack, withinMs: Number(event.target.value) })}
            >
              {deadlinesMs.map((ms) => (
                <option key={ms} value={ms}>
                  {formatDuration(ms)}
                </option>
              ))}
            </select>
          </label>
        </div>
      )}
      <p role="status">
        <Unreachable channel={channel} />
      </p>
    </div>
  )
}

function Unreachable({ channel }: { channel: string }) {
  const { data, isError } = useQuery({
    ...trpc.alarms.unreachable.queryOptions({ channel }),
    refetchInterval: pollMs,
    gcTime: 0,
  })
  if (isError) return t`Could not check who can be rung.`
  if (data === undefined) return t`Checking who can be rung…`
  if (data.recipients === 0) return t`Nobody else is in this channel.`
  if (data.total === 0) return t`Everyone can be rung now.`
  const named = data.people.slice(0, shownNames).map(({ displayName }) => `\u2068${displayName}\u2069`)
  const others = data.total - named.length
  const names = formatList(
    others > 0 ? [...named, plural(others, { one: '# other', other: '# others' })] : named,
  )
  const [count, total] = [formatNumber(data.total), formatNumber(data.recipients)]
  return (
    <span className={css.unreachable}>
      <ExclamationTriangleIcon /> {t`Cannot be rung now (${count} of ${total}): ${names}`}
    </span>
  )
}
