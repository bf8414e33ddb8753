'use client'
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { isManager } from '@holdfast/api/contract/permissions/facts'
import { t } from '@lingui/core/macro'
import { paths } from '../../../lib/paths.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useMembers } from '../../../live/channels/use-members.ts'
import { usePerson } from '../../../live/people/people.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import css from './location-prompt.module.css'

const leadersMax = 3

interface PromptProps {
  alarm: AlarmRef
  onOpen: (url: string) => void
}

/** Tells a person who needs help where to write, so that the message appears in their row of Recipients. */
export function LocationPrompt({ alarm, onOpen }: PromptProps) {
  const channel = useLiveOr(undefined, ({ channels }) => channels.get(alarm.channel))
  if (channel === undefined) return null
  if (!channel.mayPost) return <Leaders alarm={alarm} onOpen={onOpen} />
  return (
    <Links targets={[{ name: channelTitle(channel), url: paths.messages(channel.id) }]} onOpen={onOpen} />
  )
}

/** The sender, unless it is a program, and then the channel's managers. */
function Leaders({ alarm: { channel, from }, onOpen }: PromptProps) {
  const sender = usePerson(from)
  const { detail } = useMembers(channel)
  const managers = detail?.members.filter(
    ({ id, role, isProgram, isSuspended }) =>
      isManager({ ...detail, myRole: role }) && id !== from && !isProgram && !isSuspended,
  )
  const targets = [...(sender?.kind === 'person' ? [sender] : []), ...(managers ?? [])]
    .slice(0, leadersMax)
    .map(({ id, displayName }) => ({ name: shownName(displayName), url: paths.direct(id) }))
  if (targets.length === 0) return t`Call for help in another way if you can.`
  return <Links targets={targets} onOpen={onOpen} />
}

function Links({
  targets,
  onOpen,
}: Pick<PromptProps, 'onOpen'> & { targets: { name: string; url: string }[] }) {
  return (
    <span className={css.links}>
      {t`Send a message with your location to:`}
      {targets.map(({ name, url }) => (
        <button key={url} type="button" className="hf-link" onClick={() => onOpen(url)}>
          <bdi>{name}</bdi>
        </button>
      ))}
    </span>
  )
}
