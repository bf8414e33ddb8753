'use client'
/** The controls that start maintenance, for a channel's managers. */

import type { ChannelMembership } from '@holdfast/api/contract/channels'
import type { Entry } from '@holdfast/api/contract/frames'
import { silenceRefusal } from '@holdfast/api/contract/permissions/sources'
import { t } from '@lingui/core/macro'
import { WrenchIcon } from '@patternfly/react-icons/dist/esm/icons/wrench-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import type { Alarm } from '../../../live/alarms/alarm.ts'
import { useMembers } from '../../../live/channels/use-members.ts'
import { usePerson } from '../../../live/people/people.ts'
import { useUser } from '../../../session/use-permissions.ts'
import { isEscalation } from '../card/fault.ts'
import { useManagesAlarms } from '../policy/entry-points.tsx'
import type { MaintenanceTarget } from './start-dialog.tsx'

const StartDialog = lazy(async () => ({ default: (await import('./start-dialog.tsx')).StartDialog }))

const start = (target: MaintenanceTarget) =>
  showDialog((close) => <StartDialog {...target} onClose={close} />)

const Item = (target: MaintenanceTarget) => (
  <MenuItem icon={<WrenchIcon />} onSelect={() => start(target)}>{t`Start maintenance`}</MenuItem>
)

function useProgram(id: string | undefined) {
  const sender = usePerson(id)
  return sender?.kind === 'person' ? undefined : sender
}

/** Escalations are never silenced, so a built-in sender is the alert program. */
function useMaySilence(sender: { isBuiltIn?: boolean | undefined } | undefined): boolean {
  return silenceRefusal(useUser(), { source: sender?.isBuiltIn ? 'alerts' : undefined }) === null
}

export const ChannelMaintenanceItem = ({ detail }: { detail: ChannelMembership }) =>
  useManagesAlarms(detail) && <Item channel={detail.id} />

export function MessageMaintenanceItem({
  entry: { channel, from, data },
}: {
  entry: Pick<Entry, 'channel' | 'from' | 'data'>
}) {
  const source = useProgram(from)
  const isManager = useManagesAlarms(useMembers(channel).detail)
  const maySilence = useMaySilence(source)
  if (!isManager || !maySilence || data?.escalates || !(source || data?.alarmKey)) return null
  return <Item channel={channel} source={source} alarmKey={data?.alarmKey} />
}

export function AlarmMaintenanceItem({ alarm }: { alarm: Alarm }) {
  const { channel, alarmKey } = alarm
  const isActive = (alarm.state !== 'ended' || alarm.canClear) && alarm.silencedUntil === undefined
  const canSilence = alarm.canManage && alarm.channelName !== null && !isEscalation(alarm)
  const source = useProgram(isActive && canSilence ? alarm.from : undefined)
  const maySilence = useMaySilence(source)
  return (
    source &&
    maySilence && (
      <MenuItem onSelect={() => start({ channel, source, alarmKey })}>{t`Start maintenance`}</MenuItem>
    )
  )
}
