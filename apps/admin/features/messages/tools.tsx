'use client'
/** The buttons of a conversation, in their order: those at each message, and those above it for the whole channel. */
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { EllipsisVIcon } from '@patternfly/react-icons/dist/esm/icons/ellipsis-v-icon'
import { ReplyIcon } from '@patternfly/react-icons/dist/esm/icons/reply-icon'
import { ChannelMenuItems } from './channel-menu.tsx'
import { MembersButton } from './members-button.tsx'
import type { MessageMenuProps } from './message-actions.ts'
import { MessageMenuItems } from './message-menu.tsx'
import css from './messages.module.css'
import { PinsButton } from './pins.tsx'
import { ReactTool } from './reactions.tsx'
import { ThreadTool } from './threads/thread-links.tsx'
import { IconButton } from './ui/icon-button.tsx'
import { Menu } from './ui/menu.tsx'

export interface MessageToolsProps extends MessageMenuProps {
  entry: Entry
  /** The one message that Tab reaches; arrow keys move it. */
  active: boolean
}

export function MessageTools(props: MessageMenuProps & { active: boolean }) {
  const { entry, active, mayReply, actions } = props
  const tabIndex = active ? 0 : -1
  return (
    <div className={css.tools}>
      <ReactTool entry={entry} tabIndex={tabIndex} />
      {mayReply && (
        <IconButton
          label={t`Reply`}
          icon={<ReplyIcon className="pf-v6-m-mirror-inline-rtl" />}
          tabIndex={tabIndex}
          onClick={() => actions.reply(entry)}
        />
      )}
      <ThreadTool entry={entry} mayReply={mayReply} tabIndex={tabIndex} />
      <Menu
        label={t`More actions`}
        trigger={(button) => (
          <IconButton label={t`More actions`} icon={<EllipsisVIcon />} tabIndex={tabIndex} {...button} />
        )}
      >
        <MessageMenuItems {...props} />
      </Menu>
    </div>
  )
}

interface ChannelToolsProps {
  channel: ChannelState
  /** Undefined until it is loaded. */
  detail: ChannelDetail | undefined
  onJump: (seq: number) => void
  onLeft: () => void
}

export function ChannelTools({ channel, detail, onJump, onLeft }: ChannelToolsProps) {
  return (
    <>
      <PinsButton channel={channel} onJump={onJump} />
      {detail && (channel.kind !== 'direct' || channel.peers) && <MembersButton detail={detail} />}
      <Menu
        label={t`Channel menu`}
        trigger={(button) => <IconButton label={t`Channel menu`} icon={<EllipsisVIcon />} {...button} />}
      >
        <ChannelMenuItems channel={channel} detail={detail} onLeft={onLeft} />
      </Menu>
    </>
  )
}
