'use client'
import type { MessageRef } from '@holdfast/api/client/queued'
import { limits } from '@holdfast/api/contract/limits'
import { plural, t } from '@lingui/core/macro'
import { CheckIcon } from '@patternfly/react-icons/dist/esm/icons/check-icon'
import { PaperPlaneIcon } from '@patternfly/react-icons/dist/esm/icons/paper-plane-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { type KeyboardEvent, type ReactNode, type RefObject, useRef } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { isInputMethodKey } from '../../../components/chat/input-method.ts'
import { useIsPhone, useIsTouch } from '../../../components/hooks/use-media.ts'
import { toneOf } from '../../../live/alarms/alarm.ts'
import { typingMs } from '../../../live/live-state.ts'
import type { Urgency } from '../../../live/outbox/draft.ts'
import { useAfterFileChecks } from '../../files/attachments/use-checked-files.tsx'
import { MessageQuote } from '../messages/quote.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import css from './composer.module.css'
import { ComposerItems } from './composer-tools.tsx'
import { WritingAids } from './writing-aids.tsx'

export type ComposerMode =
  | { kind: 'new' }
  | { kind: 'reply'; message: MessageRef }
  | { kind: 'edit'; message: MessageRef; isAlarm: boolean }

interface ComposerProps {
  /** ID of the channel, whose members can be mentioned. */
  channel: string
  /** The field's name and placeholder. */
  label: string
  text: string
  urgency: Urgency | undefined
  mode: ComposerMode
  inputRef: RefObject<HTMLTextAreaElement | null>
  autoFocus: boolean
  /** What goes with the next message; null: nothing. */
  attached: ReactNode
  /** Whether it is a message even without text. */
  hasContent: boolean
  /** Why it cannot be sent now. */
  obstacle: string | undefined
  /** The buttons beside the field, given a function that inserts text at the caret. */
  tools: (insert: (text: string) => void) => ReactNode
  onText: (text: string) => void
  onUrgency: (urgency: Urgency | undefined) => void
  onSend: (text: string) => void
  onCancelMode: () => void
  onEditLast: () => void
  onTyping: () => void
}

const limitKb = limits.bodyBytes / 1024
const encoder = new TextEncoder()
const bytesOf = (text: string) => (text.length * 3 <= limits.bodyBytes ? 0 : encoder.encode(text).length)

function Context({ channel, mode, onCancel }: { channel: string; mode: ComposerMode; onCancel: () => void }) {
  if (mode.kind === 'new') return null
  return (
    <div className={css.context}>
      {mode.kind === 'reply' ? (
        <MessageQuote
          channel={channel}
          message={mode.message}
          heading={(author) => t`Reply to ${{ author }}`}
        />
      ) : (
        <MessageQuote channel={channel} message={mode.message} heading={() => t`Edit your message`} />
      )}
      <IconButton
        icon={<TimesIcon />}
        label={mode.kind === 'reply' ? t`Cancel reply` : t`Stop editing`}
        onClick={onCancel}
      />
    </div>
  )
}

/** The message field. Enter sends, except on a touch keyboard, which has no Shift+Enter. Escape leaves a reply or an edit. */
export function Composer(props: ComposerProps) {
  const { text, urgency, mode, inputRef } = props
  const { AlarmControl, AlarmItems, SendOptions } = useAlarmSlots()
  const [isPhone, isTouch] = [useIsPhone(), useIsTouch()]
  const lastTyping = useRef(0)
  const bytes = bytesOf(text)
  const excessBytes = bytes - limits.bodyBytes
  const isTooLong = excessBytes > 0
  const hasFiles = props.attached !== null && mode.kind !== 'edit'
  const maySend = (text.trim() !== '' || props.hasContent) && !isTooLong && props.obstacle === undefined

  const send = useAfterFileChecks(() => {
    if (!maySend) return
    props.onSend(text)
    inputRef.current?.focus()
  })
  const onKeyDown = (event: KeyboardEvent<HTMLTextAreaElement>) => {
    // While an input method composes a character, Enter and the arrows belong to it.
    if (isInputMethodKey(event.nativeEvent)) return
    if (event.key === 'Enter' && !event.shiftKey && (!isTouch || event.ctrlKey || event.metaKey)) {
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
  const chooseUrgency = (chosen: Urgency | undefined) => {
    props.onUrgency(chosen)
    inputRef.current?.focus()
  }
  const insert = (inserted: string) => {
    const field = inputRef.current
    if (field === null) return
    field.setRangeText(inserted, field.selectionStart, field.selectionEnd, 'end')
    field.focus()
    onChange(field.value)
  }

  return (
    <div className={css.composer} data-region="textarea">
      <div
        className={css.composerBox}
        data-blank={text === '' && !hasFiles && mode.kind !== 'edit'}
        data-tone={urgency && mode.kind !== 'edit' ? toneOf(urgency) : undefined}
      >
        {mode.kind !== 'edit' && urgency && (
          <SendOptions
            channel={props.channel}
            urgency={urgency}
            onChange={props.onUrgency}
            onClear={() => chooseUrgency(undefined)}
          />
        )}
        <Context channel={props.channel} mode={mode} onCancel={props.onCancelMode} />
        {mode.kind === 'edit' && mode.isAlarm && (
          <p className={css.notice} role="status">
            {t`Saving a change rings again and asks for a new acknowledgement, unless the alarm was cancelled, cleared or has expired.`}
          </p>
        )}
        {hasFiles && <div className={css.attached}>{props.attached}</div>}
        <div className={css.field} data-text={text || props.label} data-empty={text === ''}>
          <textarea
            enterKeyHint={isTouch ? 'enter' : 'send'}
            ref={inputRef}
            // biome-ignore lint/a11y/noAutofocus: asked for by who opened the channel with the keyboard
            autoFocus={props.autoFocus}
            dir={text === '' ? undefined : 'auto'}
            // Otherwise the browser saves the text on disk, to restore it with the tab.
            autoComplete="off"
            rows={1}
            value={text}
            aria-label={props.label}
            aria-invalid={isTooLong}
            onChange={(event) => onChange(event.target.value)}
            onKeyDown={onKeyDown}
          />
        </div>
        <WritingAids channel={props.channel} text={text} inputRef={inputRef} />
        <div className={css.composerBar}>
          {mode.kind !== 'edit' && (
            <ComposerItems value={<AlarmItems urgency={urgency} onChange={props.onUrgency} />}>
              {props.tools(insert)}
            </ComposerItems>
          )}
          {mode.kind !== 'edit' && !isPhone && <AlarmControl urgency={urgency} onChange={chooseUrgency} />}
          <IconButton
            className={css.send}
            label={mode.kind === 'edit' ? t`Save` : t`Send`}
            icon={
              mode.kind === 'edit' ? <CheckIcon /> : <PaperPlaneIcon className="pf-v6-m-mirror-inline-rtl" />
            }
            disabled={!maySend}
            // Keeps the focus in the field, and with it the on-screen keyboard.
            onMouseDown={(event) => event.preventDefault()}
            onClick={send}
          />
        </div>
        {props.obstacle && (
          <p className={css.tooLong} role="status">
            {props.obstacle}
          </p>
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
