'use client'
/** The buttons of a conversation, in their order: those at each message, and those above it for the whole channel. */
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { EllipsisVIcon } from '@patternfly/react-icons/dist/esm/icons/ellipsis-v-icon'
import { ReplyIcon } from '@patternfly/react-icons/dist/esm/icons/reply-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu } from '../../../components/chat/menu.tsx'
import css from '../../../components/chat/messages.module.css'
import { Popup, type TriggerProps } from '../../../components/chat/popup.tsx'
import { useIsTouch } from '../../../components/hooks/use-media.ts'
import { MembersButton } from '../channel-panel/members-button.tsx'
import { LazyPopup } from '../menus/lazy-popups.tsx'
import type { MessageMenuProps } from '../messages/message-actions.ts'
import { PinsButton } from '../messages/pins.tsx'
import { ThreadTool } from '../messages/thread-links.tsx'
import { ReactTool } from './react-tool.tsx'

export interface MessageToolsProps extends MessageMenuProps {
  entry: Entry
  /** The one message that Tab reaches; arrow keys move it. */
  active: boolean
}

export function MessageTools(props: MessageMenuProps & { active: boolean }) {
  const { entry, active, mayReply, actions } = props
  const tabIndex = active ? 0 : -1
  const isTouch = useIsTouch()
  // A long press clicks this button.
  const more = (button: TriggerProps) => (
    <IconButton
      data-message-actions
      label={t`More actions`}
      icon={<EllipsisVIcon />}
      tabIndex={tabIndex}
      {...button}
    />
  )
  if (isTouch)
    return (
      <div className={css.tools}>
        <Popup label={t`More actions`} trigger={more}>
          {(close) => <LazyPopup>{(popups) => <popups.MessageSheet {...props} onClose={close} />}</LazyPopup>}
        </Popup>
      </div>
    )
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
      <Menu label={t`More actions`} trigger={more}>
        <LazyPopup>{(popups) => <popups.MessageMenuItems {...props} />}</LazyPopup>
      </Menu>
    </div>
  )
}

interface ChannelToolsProps {
  channel: ChannelState
  /** Undefined until it is loaded. */
  detail: ChannelMembership | undefined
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
        <LazyPopup>
          {(popups) => <popups.ChannelMenuItems channel={channel} detail={detail} onLeft={onLeft} />}
        </LazyPopup>
      </Menu>
    </>
  )
}
