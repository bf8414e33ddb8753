'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { AttachButtons } from '../files/attach-buttons.tsx'
import { EmojiButton } from './emoji/emoji-button.tsx'
import { VoiceButton } from './voice/voice-button.tsx'

interface ComposerToolsProps {
  channel: ChannelState
  /** Inserts text at the caret and focuses the field. */
  insert: (text: string) => void
  attach: (files: File[]) => void
  /** Sends a file as a message of its own, with the draft's priority and deadline. The draft's text stays. */
  sendFile: (file: File) => void
}

/** The buttons in the composer's line, in their order. Each renders an `IconButton` or nothing. */
export function ComposerTools(props: ComposerToolsProps) {
  return (
    <>
      <EmojiButton insert={props.insert} />
      <AttachButtons onFiles={props.attach} />
      <VoiceButton onSend={props.sendFile} />
    </>
  )
}
