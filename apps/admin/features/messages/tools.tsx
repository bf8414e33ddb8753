'use client'
/** The buttons of a conversation, in their order: those at each message, and those above it for the whole channel. */
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import type { FileView } from '@holdfast/api/contract/files'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { ReplyIcon } from '@patternfly/react-icons/dist/esm/icons/reply-icon'
import { TrashIcon } from '@patternfly/react-icons/dist/esm/icons/trash-icon'
import { LeaveButton } from './leave-button.tsx'
import { MembersButton } from './members-button.tsx'
import css from './messages.module.css'
import { PinsButton, PinTool } from './pins.tsx'
import type { AnyMessage } from './queued.tsx'
import { ReactTool } from './reactions.tsx'
import { ToolButton } from './tool-button.tsx'

export interface MessageActions {
  reply(message: AnyMessage): void
  edit(message: AnyMessage): void
  remove(message: AnyMessage): void
  jump(seq: number): void
  /** Shows a file on the whole page. */
  open(file: FileView): void
  activate(seq: number): void
}

export interface MessageToolsProps {
  entry: Entry
  /** The one message that Tab reaches; arrow keys move it. */
  active: boolean
  mayReply: boolean
  mayChange: boolean
  actions: MessageActions
}

export function MessageTools(props: Omit<MessageToolsProps, 'entry'> & { entry: Entry | AnyMessage }) {
  const { entry, active, mayReply, mayChange, actions } = props
  const tabIndex = active ? 0 : -1
  return (
    <div className={css.tools}>
      <ReactTool entry={entry} tabIndex={tabIndex} />
      {mayReply && (
        <ToolButton
          label={t`Reply`}
          icon={<ReplyIcon />}
          tabIndex={tabIndex}
          onClick={() => actions.reply(entry)}
        />
      )}
      <PinTool entry={entry} tabIndex={tabIndex} />
      {mayChange && (
        <>
          <ToolButton
            label={t`Edit`}
            icon={<PencilAltIcon />}
            tabIndex={tabIndex}
            onClick={() => actions.edit(entry)}
          />
          <ToolButton
            label={entry.seq === undefined ? t`Withdraw` : t`Delete`}
            icon={<TrashIcon />}
            tabIndex={tabIndex}
            onClick={() => actions.remove(entry)}
          />
        </>
      )}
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
      {detail && channel.kind !== 'direct' && <MembersButton detail={detail} />}
      {detail && <LeaveButton detail={detail} onLeft={onLeft} />}
    </>
  )
}
