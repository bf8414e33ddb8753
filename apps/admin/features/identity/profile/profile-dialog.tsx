'use client'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { Button, FormGroup, FormSelect, FormSelectOption, TextInput } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useMutation } from '@tanstack/react-query'
import { type KeyboardEvent, useId, useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Popup } from '../../../components/chat/popup.tsx'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useFilePicker } from '../../../components/hooks/use-file-picker.tsx'
import { api } from '../../../lib/api.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { EmojiPicker } from '../../../live/emoji/emoji-picker.tsx'
import { Disc } from '../../../live/people/author.tsx'
import { pictureUrl, useProfile } from '../../../live/people/people.ts'
import { useSession } from '../../../session/use-session.ts'
import css from './profile.module.css'
import { scalePicture } from './scale-picture.ts'
import { type Expiry, expiryTime } from './status-expiry.ts'

interface StatusDraft {
  /** Null with an empty text: no status. */
  emoji: string | null
  text: string
  /** A number is the expiry that the status already has. */
  expiry: Expiry | number
}

const defaultEmoji = '💬'
const noStatus: StatusDraft = { emoji: null, text: '', expiry: 'today' }

const expiryWords: Record<Expiry, string> = {
  never: t`Don’t clear`,
  halfHour: t`30 minutes`,
  hour: t`1 hour`,
  fourHours: t`4 hours`,
  today: t`Today`,
  week: t`1 week`,
}

const suggestions: StatusDraft[] = [
  { emoji: '📅', text: t`In a meeting`, expiry: 'hour' },
  { emoji: '☕', text: t`On a break`, expiry: 'halfHour' },
  { emoji: '🌙', text: t`Off shift`, expiry: 'today' },
  { emoji: '🤒', text: t`Out sick`, expiry: 'today' },
  { emoji: '🌴', text: t`On leave`, expiry: 'never' },
]

function statusOf({ emoji, text, expiry }: StatusDraft) {
  if (emoji === null && text.trim() === '') return null
  const until = typeof expiry === 'number' ? expiry : expiryTime(expiry, Math.round(nodeNow()))
  return { emoji: emoji ?? defaultEmoji, text, until }
}

/** Sets the user's own picture and status. Only what was changed here is sent. */
export function ProfileDialog({ onClose }: { onClose: () => void }) {
  const { personId, name, displayName } = useSession()
  const stored = useProfile(personId)
  const [picture, setPicture] = useState<string | null>()
  const [draft, setDraft] = useState<StatusDraft>()
  const scale = useMutation({ mutationFn: scalePicture, onSuccess: setPicture })
  const picker = useFilePicker(([file]) => file && scale.mutate(file), { accept: 'image/*' })
  const save = useMutation({
    mutationFn: () => api.profiles.update.mutate({ picture, status: draft && statusOf(draft) }),
    onSuccess: onClose,
  })
  const storedUrl = stored?.picture ? pictureUrl(stored.picture) : null
  const url = picture === undefined ? storedUrl : picture && `data:image/jpeg;base64,${picture}`
  const current = stored?.status
    ? { ...stored.status, expiry: stored.status.until ?? ('never' as const) }
    : noStatus
  return (
    <ActionDialog
      title={t`Profile and status`}
      confirm={t`Save`}
      isReady={!scale.isPending}
      isPending={save.isPending}
      error={save.error}
      onSubmit={(event) => {
        event.preventDefault()
        save.mutate()
      }}
      onClose={onClose}
    >
      <div className={css.row}>
        <Disc author={{ id: personId, name, displayName }} url={url} large />
        <div>
          <strong className={css.name} dir="auto">
            {displayName}
          </strong>
          <div className={css.buttons}>
            <Button variant="secondary" size="sm" onClick={picker.open}>
              {t`Choose a picture…`}
            </Button>
            {url !== null && (
              <Button variant="link" size="sm" onClick={() => setPicture(null)}>
                {t`Remove picture`}
              </Button>
            )}
          </div>
        </div>
        {picker.input}
      </div>
      <FailureAlert error={scale.error} />
      <StatusFields status={draft ?? current} onChange={setDraft} />
    </ActionDialog>
  )
}

function keepForm(event: KeyboardEvent) {
  if (event.key === 'Enter' && event.target instanceof HTMLInputElement) event.preventDefault()
}

function StatusFields({
  status,
  onChange,
}: {
  status: StatusDraft
  onChange: (status: StatusDraft) => void
}) {
  const id = useId()
  const isSet = status.emoji !== null || status.text !== ''
  return (
    <>
      <FormGroup label={t({ message: 'Status', context: 'of a person' })} fieldId={`${id}-text`}>
        <div className={css.statusField}>
          <Popup
            label={t`Status emoji`}
            align="start"
            trigger={(props) => (
              <IconButton label={t`Status emoji`} icon={status.emoji ?? defaultEmoji} {...props} />
            )}
          >
            {(close) => (
              // biome-ignore lint/a11y/noStaticElementInteractions: keeps the picker's controls from submitting the form
              <div onClick={(event) => event.preventDefault()} onKeyDown={keepForm}>
                <EmojiPicker
                  onPick={(emoji) => {
                    onChange({ ...status, emoji })
                    close()
                  }}
                />
              </div>
            )}
          </Popup>
          <TextInput
            id={`${id}-text`}
            dir="auto"
            autoComplete="off"
            maxLength={limits.statusLength}
            placeholder={t`What’s your status?`}
            value={status.text}
            onChange={(_event, text) => onChange({ ...status, text })}
          />
          {isSet && (
            <IconButton label={t`Clear status`} icon={<TimesIcon />} onClick={() => onChange(noStatus)} />
          )}
        </div>
      </FormGroup>
      {isSet ? (
        <FormGroup label={t`Clear after`} fieldId={`${id}-expiry`}>
          <FormSelect
            id={`${id}-expiry`}
            value={status.expiry}
            onChange={(_event, expiry) => onChange({ ...status, expiry: expiry as Expiry })}
          >
            {typeof status.expiry === 'number' && (
              <FormSelectOption value={status.expiry} label={formatDateTime(status.expiry)} />
            )}
            {Object.entries(expiryWords).map(([value, label]) => (
              <FormSelectOption key={value} value={value} label={label} />
            ))}
          </FormSelect>
        </FormGroup>
      ) : (
        <div className={css.buttons}>
          {suggestions.map((each) => (
            <Button
              key={each.text}
              variant="control"
              size="sm"
              onClick={() => {
                onChange(each)
                document.getElementById(`${id}-text`)?.focus()
              }}
            >
              {each.emoji} {each.text}
            </Button>
          ))}
        </div>
      )}
    </>
  )
}
