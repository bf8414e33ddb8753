'use client'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { plural, t } from '@lingui/core/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Tag } from '../../../components/chat/tag.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDuration, formatList, formatNumber } from '../../../lib/format.ts'
import { toneOf } from '../../../live/alarms/alarm.ts'
import { useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import type { SendOptionsProps } from '../../messaging/slots/alarm-slots.ts'
import { RingsFirst } from '../duty/entry-points.tsx'
import css from './alarm-control.module.css'
import { urgencyTexts } from './alarm-control.tsx'

const deadlinesMs = [1, 2, 5, 10, 15, 30, 60, 240, 480, 1440].map((minutes) => minutes * 60_000)
const shownNames = 3

/** In the composer: the kind of the next message, its options, and the members who cannot be rung. */
export function SendOptions({ channel, urgency, onChange, onClear }: SendOptionsProps) {
  const { ack } = urgency
  const { label, description } = urgencyTexts(urgency)
  const [isOpen, setOpen] = useState(false)
  return (
    <div className={css.options} data-tone={toneOf(urgency)}>
      <div className={css.summary}>
        <p>
          <Tag tone={toneOf(urgency)}>{label}</Tag> {description}{' '}
          {ack && t`The deadline is ${{ deadline: formatDuration(ack.withinMs) }}.`}
        </p>
        <button type="button" className={css.toggle} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {t`Options`}
        </button>
        <IconButton icon={<TimesIcon />} label={t`Send as an ordinary message`} onClick={onClear} />
      </div>
      {isOpen && <Variants channel={channel} urgency={urgency} onChange={onChange} />}
      {(ack?.from === 'any' || ack?.eachRole) && <RingsFirst channel={channel} />}
      {isTimeCritical(urgency) && (
        <p role="status">
          <Unreachable channel={channel} />
        </p>
      )}
    </div>
  )
}

function Variants({ channel, urgency, onChange }: Omit<SendOptionsProps, 'onClear'>) {
  const { ack, priority } = urgency
  const { roles } = useDutyRoles()
  const hasOwnRoles = roles.some((role) => role.ringsFirstIn.includes(channel))
  return (
    <div className={css.variants}>
      {ack && (
        <label>
          {t`Deadline`}
          <select
            value={ack.withinMs}
            onChange={({ target }) => onChange({ priority, ack: { ...ack, withinMs: Number(target.value) } })}
          >
            {deadlinesMs.map((ms) => (
              <option key={ms} value={ms}>
                {formatDuration(ms)}
              </option>
            ))}
          </select>
        </label>
      )}
      {ack && !ack.rollCall && (
        <label>
          <input
            type="checkbox"
            checked={ack.from === 'all' && !ack.eachRole}
            onChange={({ target }) =>
              onChange({ priority, ack: { withinMs: ack.withinMs, from: target.checked ? 'all' : 'any' } })
            }
          />
          {t`Everyone must acknowledge`}
        </label>
      )}
      {ack && !ack.rollCall && (hasOwnRoles || ack.eachRole) && (
        <label>
          <input
            type="checkbox"
            checked={ack.eachRole === true}
            onChange={({ target: { checked } }) =>
              onChange({
                priority,
                ack: {
                  withinMs: ack.withinMs,
                  ...(checked ? { from: 'all', eachRole: true } : { from: 'any' }),
                },
              })
            }
          />
          {t`Each duty role must acknowledge`}
        </label>
      )}
      {ack?.from === 'all' && !ack.eachRole && (roles.length > 0 || ack.onShift) && (
        <label>
          <input
            type="checkbox"
            checked={ack.onShift === true}
            onChange={({ target }) =>
              onChange({ priority, ack: { ...ack, onShift: target.checked || undefined } })
            }
          />
          {t`Ask only those on shift`}
        </label>
      )}
      <label>
        <input
          type="checkbox"
          checked={priority === 'urgent'}
          onChange={({ target }) => onChange({ ...urgency, priority: target.checked ? 'urgent' : 'high' })}
        />
        {ack
          ? t`Urgent: rings at least every minute`
          : t`Urgent: shows a banner, and sounds until it is read`}
      </label>
    </div>
  )
}

function Unreachable({ channel }: { channel: string }) {
  const { data, isError } = useQuery({
    ...trpc.alarms.unreachable.queryOptions({ channel }),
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
    <>
      <ExclamationTriangleIcon /> {t`Cannot be rung now (${count} of ${total}): ${names}`}
    </>
  )
}
