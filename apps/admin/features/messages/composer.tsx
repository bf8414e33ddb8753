'use client'
import type { MessageRef } from '@holdfast/api/client/queued'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { limits } from '@holdfast/api/contract/limits'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { Priority } from '@holdfast/api/contract/names'
import { plural, t } from '@lingui/core/macro'
import { CheckDoubleIcon } from '@patternfly/react-icons/dist/esm/icons/check-double-icon'
import { CheckIcon } from '@patternfly/react-icons/dist/esm/icons/check-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { PaperPlaneIcon } from '@patternfly/react-icons/dist/esm/icons/paper-plane-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { type KeyboardEvent, lazy, type ReactNode, type RefObject, useEffect, useRef, useState } from 'react'
import { OnDemand } from '../../components/on-demand.tsx'
import css from './composer.module.css'
import { isInputMethodKey } from './input-method.ts'
import { typingMs } from './live-state.ts'
import { Quote } from './quote.tsx'
import { IconButton } from './ui/icon-button.tsx'
import { Menu, MenuItem } from './ui/menu.tsx'
import { Tag } from './ui/tag.tsx'
import { WritingAids } from './writing/writing-aids.tsx'

const SendOptions = lazy(async () => ({ default: (await import('./alarms/send-options.tsx')).SendOptions }))

const defaultAck: AckRequest = { withinMs: 600_000, from: 'all' }

export type ComposerMode =
  | { kind: 'new' }
  | { kind: 'reply'; message: MessageRef; author: string; text: string; data: MessageData | undefined }
  | { kind: 'edit'; message: MessageRef; text: string }

interface ComposerProps {
  /** ID of the channel, whose members can be mentioned. */
  channel: string
  /** The field's name and placeholder. */
  label: string
  text: string
  mode: ComposerMode
  inputRef: RefObject<HTMLTextAreaElement | null>
  autoFocus: boolean
  /** What goes with the next message; null: nothing. */
  attached: ReactNode
  /** The buttons beside the field, given a function that inserts text at the caret. */
  tools: (insert: (text: string) => void) => ReactNode
  onText: (text: string) => void
  onSend: (text: string, priority: Priority, ack: AckRequest | undefined) => void
  onCancelMode: () => void
  onEditLast: () => void
  onTyping: () => void
}

const priorityTexts: Record<Priority, { label: string; description: string }> = {
  normal: { label: t`Normal`, description: t`Standard delivery.` },
  high: { label: t`High`, description: t`Highlighted in the channel.` },
  urgent: { label: t`Urgent`, description: t`Alerts every recipient with a banner and sound.` },
}

const limitKb = limits.bodyBytes / 1024
const encoder = new TextEncoder()
const bytesOf = (text: string) => (text.length * 3 <= limits.bodyBytes ? 0 : encoder.encode(text).length)

function PrioritySelect({
  priority,
  onSelect,
}: {
  priority: Priority
  onSelect: (priority: Priority) => void
}) {
  const { label } = priorityTexts[priority]
  return (
    <Menu
      label={t`Priority`}
      trigger={(button) => (
        <IconButton
          label={t`Priority: ${{ priority: label }}`}
          icon={
            priority === 'normal' ? (
              <ExclamationCircleIcon />
            ) : (
              <Tag tone={priority === 'urgent' ? 'danger' : 'warning'}>{label}</Tag>
            )
          }
          {...button}
        />
      )}
    >
      {(Object.keys(priorityTexts) as Priority[]).map((each) => (
        <MenuItem
          key={each}
          isChecked={each === priority}
          description={priorityTexts[each].description}
          onSelect={() => onSelect(each)}
        >
          {priorityTexts[each].label}
        </MenuItem>
      ))}
    </Menu>
  )
}

function Context({ mode, onCancel }: { mode: ComposerMode; onCancel: () => void }) {
  if (mode.kind === 'new') return null
  const quoted =
    mode.kind === 'reply'
      ? { author: t`Reply to ${{ author: mode.author }}`, text: mode.text, data: mode.data }
      : { author: t`Edit your message`, text: mode.text }
  return (
    <div className={css.context}>
      <Quote quoted={quoted} />
      <IconButton
        icon={<TimesIcon />}
        label={mode.kind === 'reply' ? t`Cancel reply` : t`Stop editing`}
        onClick={onCancel}
      />
    </div>
  )
}

/** Where a message is written. Enter sends, Shift+Enter begins a line, Escape leaves a reply or an edit. */
export function Composer(props: ComposerProps) {
  const { text, mode, inputRef } = props
  const [chosenPriority, setPriority] = useState<Priority>()
  const [ack, setAck] = useState<AckRequest>()
  const priority = chosenPriority ?? (ack ? 'urgent' : 'normal')
  const lastTyping = useRef(0)
  const bytes = bytesOf(text)
  const excessBytes = bytes - limits.bodyBytes
  const isTooLong = excessBytes > 0
  const hasFiles = props.attached !== null && mode.kind !== 'edit'
  const maySend = (text.trim() !== '' || hasFiles) && !isTooLong

  useEffect(() => {
    if (mode.kind !== 'new') inputRef.current?.focus()
  }, [mode, inputRef])

  const send = () => {
    if (!maySend) return
    props.onSend(text, priority, ack)
    setPriority(undefined)
    setAck(undefined)
    inputRef.current?.focus()
  }
  const onKeyDown = (event: KeyboardEvent<HTMLTextAreaElement>) => {
    // While an input method composes a character, Enter and the arrows belong to it.
    if (isInputMethodKey(event.nativeEvent)) return
    if (event.key === 'Enter' && !event.shiftKey) {
      event.preventDefault()
      send()
    } else if (event.key === 'Escape' && mode.kind !== 'new') {
      event.stopPropagation()
      props.onCancelMode()
    } else if (event.key === 'ArrowUp' && text === '' && mode.kind === 'new') {
      event.preventDefault()
      props.onEditLast()
    }
  }
  const onChange = (typed: string) => {
    props.onText(typed)
    const now = Date.now()
    if (typed !== '' && mode.kind !== 'edit' && now - lastTyping.current > typingMs / 3) {
      lastTyping.current = now
      props.onTyping()
    }
  }
  const insert = (inserted: string) => {
    const field = inputRef.current
    if (field === null) return
    field.setRangeText(inserted, field.selectionStart, field.selectionEnd, 'end')
    field.focus()
    onChange(field.value)
  }

  return (
    <div className={css.composer}>
      <div className={css.composerBox}>
        <Context mode={mode} onCancel={props.onCancelMode} />
        {hasFiles && <div className={css.attached}>{props.attached}</div>}
        <textarea
          enterKeyHint="send"
          ref={inputRef}
          // biome-ignore lint/a11y/noAutofocus: asked for by who opened the channel with the keyboard
          autoFocus={props.autoFocus}
          dir="auto"
          rows={1}
          value={text}
          placeholder={props.label}
          aria-label={props.label}
          aria-invalid={isTooLong}
          onChange={(event) => onChange(event.target.value)}
          onKeyDown={onKeyDown}
        />
        <WritingAids channel={props.channel} text={text} inputRef={inputRef} />
        <div className={css.composerBar}>
          {mode.kind !== 'edit' && props.tools(insert)}
          {mode.kind !== 'edit' && <PrioritySelect priority={priority} onSelect={setPriority} />}
          {mode.kind !== 'edit' && (
            <IconButton
              className={css.ack}
              label={t`Ask for acknowledgement`}
              icon={<CheckDoubleIcon />}
              aria-pressed={ack !== undefined}
              onClick={() => setAck(ack ? undefined : defaultAck)}
            />
          )}
          <IconButton
            className={css.send}
            label={mode.kind === 'edit' ? t`Save` : t`Send`}
            icon={
              mode.kind === 'edit' ? <CheckIcon /> : <PaperPlaneIcon className="pf-v6-m-mirror-inline-rtl" />
            }
            disabled={!maySend}
            onClick={send}
          />
        </div>
        {mode.kind !== 'edit' && (ack || priority === 'urgent') && (
          <OnDemand>
            <SendOptions channel={props.channel} ack={ack} onAck={setAck} />
          </OnDemand>
        )}
        {isTooLong && (
          <p className={css.tooLong} role="alert">
            {plural(excessBytes, {
              one: `The message is # byte over the limit of ${limitKb} KB.`,
              other: `The message is # bytes over the limit of ${limitKb} KB.`,
            })}
          </p>
        )}
      </div>
    </div>
  )
}
