'use client'
import { type MessageRef, queuedRevision, refOf } from '@holdfast/api/client/queued'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import { forwardBody, ownText } from '@holdfast/api/contract/forwarding'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
/** Writing below a list of messages, for a channel and for a thread: the composer, the actions on messages, and their dialogs. */
import { isAccessNotice } from '@holdfast/api/contract/permissions/messages'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy, useCallback, useEffect, useMemo, useReducer, useRef, useState } from 'react'
import { useShallow } from 'zustand/react/shallow'
import { Confirm } from '../../../components/chat/confirm.tsx'
import css from '../../../components/chat/messages.module.css'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { noneWaiting, type WaitingMessage } from '../../../live/live-state.ts'
import { emptyDraft, type SavedDraft } from '../../../live/outbox/draft.ts'
import { outboxOperationsMax } from '../../../live/outbox/outbox.ts'
import { useOutbox } from '../../../live/outbox/use-outbox.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { DropPlace } from '../../files/attachments/drop-place.tsx'
import { UploadList } from '../../files/attachments/upload-list.tsx'
import type { AnyMessage } from '../messages/queued.tsx'
import { Composer, type ComposerMode } from './composer.tsx'
import { ComposerTools } from './composer-tools.tsx'

const FileViewer = lazy(async () => ({
  default: (await import('../../files/viewer/file-viewer.tsx')).FileViewer,
}))

const noOptions = { urgency: undefined, alsoToChannel: undefined, reply: undefined }

type Changeable = AnyMessage & Pick<Entry, 'files' | 'priority'> & Pick<WaitingMessage, 'unsent'>

/** A correction is as urgent as its message. */
const isUrgent = ({ priority, data }: Changeable): boolean => isTimeCritical({ priority, ...data })

interface WritingOptions {
  channel: ChannelState
  /** In a thread: the message that new ones answer, and the key of the thread's own draft and uploads. */
  thread?: { root: MessageRef; place: string }
  /** The listed messages, oldest first. */
  messages: () => readonly (Entry | WaitingMessage)[]
  autoFocus: boolean
  jump: (seq: number) => void
  onSent?: () => void
}

/** @returns `actions` for the messages, which keep their identity while the user types, and `composer` to render below them */
export function useWriting({ channel, thread, messages, autoFocus, jump, onSent }: WritingOptions) {
  const { id } = channel
  const place = thread?.place ?? id
  const messaging = useMessaging()
  const toasts = useToasts()
  const { outbox } = messaging
  const draft = useOutbox(({ drafts }) => drafts[place] ?? emptyDraft)
  const attached = useOutbox(
    useShallow(({ attachments }) => (draft.files ?? []).flatMap((key) => attachments[key] ?? [])),
  )
  const isFull = useOutbox(({ operations }) => operations.length >= outboxOperationsMax)
  /** Counts the choices of Reply and Edit. */
  const [choices, choose] = useReducer((count: number) => count + 1, 0)
  const [removing, setRemoving] = useState<Changeable | null>(null)
  const [opened, setOpened] = useState<(FileView & { seq: number | undefined }) | null>(null)
  const input = useRef<HTMLTextAreaElement>(null)

  useEffect(() => {
    if (choices > 0) input.current?.focus()
  }, [choices])

  const onDraft = useCallback(
    (change: Partial<SavedDraft>) => outbox.changeDraft(place, change),
    [outbox, place],
  )
  const { edit } = draft
  const urgency = draft.urgency ?? { priority: 'normal' }
  const drafting: ComposerMode =
    draft.reply === undefined ? { kind: 'new' } : { kind: 'reply', message: draft.reply }
  const mode: ComposerMode = edit
    ? { kind: 'edit', message: refOf(edit.message), isAlarm: edit.isAlarm }
    : drafting
  const actions = useMemo(
    () => ({
      reply: (entry: AnyMessage) => {
        onDraft({ reply: refOf(entry), edit: undefined })
        choose()
      },
      edit: (entry: Changeable) => {
        const { from, id, seq, body, data } = entry
        const withoutCaption = data?.forwarded
          ? forwardBody({ ...data.forwarded, comment: '' })
          : fileNames(entry.unsent?.attachments ?? entry.files ?? [])
        // The node keeps a forward's quote.
        const text = data?.forwarded ? ownText(body) : body === withoutCaption ? '' : body
        const message = { from, id, ...(seq !== undefined && { seq }) }
        onDraft({
          edit: {
            message,
            text,
            withoutCaption,
            isAlarm: data?.ack !== undefined,
            isUrgent: isUrgent(entry),
          },
        })
        choose()
      },
      remove: setRemoving,
      open: (file: FileView, seq?: number) => setOpened({ ...file, seq }),
      jump,
    }),
    [jump, onDraft],
  )
  const attach = (files: File[]) => {
    const room = limits.messageFiles - (outbox.draft(place).files?.length ?? 0)
    outbox.attachToDraft(place, files.slice(0, room))
    if (files.length > room)
      toasts.info(
        t`A message can have at most ${{ limit: limits.messageFiles }} files`,
        plural(files.length - room, {
          one: '# file was not attached. Send it in another message.',
          other: '# files were not attached. Send them in another message.',
        }),
      )
    input.current?.focus()
  }
  /** A deletion that is queued at an edge node hides the files at once. */
  const messagesWithFiles = () => {
    const queue = messaging.state.waiting.get(id) ?? noneWaiting
    return messages().map((each) =>
      each.kind !== 'text' || queuedRevision(queue, each)?.kind === 'delete' ? { ...each, files: [] } : each,
    )
  }
  const reply = draft.reply ?? thread?.root ?? null
  const threadOnly = thread !== undefined && !draft.alsoToChannel && !isTimeCritical(urgency)
  const send = (text: string) => {
    if (edit) {
      const body = text.trim() === '' ? edit.withoutCaption : text
      // While it waits for a connection, the user may edit the message on another device.
      const { link, conversations } = messaging.state
      const seen = link.state === 'live' ? undefined : conversations.get(id)?.head
      outbox.edit({ channel: id, ...edit.message }, { body, seen }, { isUrgent: edit.isUrgent })
      onDraft({ edit: undefined })
      return
    }
    const body = text.trim() === '' ? fileNames(attached) : text
    messaging.send(id, { body, ...urgency, reply, threadOnly, files: draft.files })
    onDraft({ ...noOptions, text: '', files: undefined })
    onSent?.()
  }
  const sendFile = (file: File) => {
    // The Alarm control was set for the typed text too.
    const text = isTimeCritical(urgency) && draft.text.trim() !== '' ? draft.text : null
    messaging.send(id, {
      body: text ?? file.name,
      ...urgency,
      reply,
      threadOnly,
      files: [outbox.attach(file)],
    })
    onDraft({ ...noOptions, ...(text !== null && { text: '' }) })
    onSent?.()
  }
  const remove = async (message: Changeable) => {
    const unsent = message.from === outbox.person ? outbox.find(message.id) : undefined
    if (unsent && !unsent.isAtSite) messaging.withdraw(message.id)
    else outbox.change(message, { t: 'delete' }, { isUrgent: isUrgent(message) })
  }
  const obstacle = (): string | undefined => {
    // Nothing keeps the text of an alarm back.
    if (edit || isTimeCritical(urgency)) return undefined
    if (attached.some(({ failure }) => failure !== null)) return t`Remove the refused file, or try it again.`
    return isFull
      ? t`Too many messages are waiting on this device. Send more when the connection is restored.`
      : undefined
  }
  const editLast = () => {
    const waiting = messaging.state.waiting.get(id) ?? noneWaiting
    const own = messages().findLast(
      (entry) =>
        entry.kind === 'text' &&
        entry.from === messaging.state.me?.id &&
        !('deleted' in entry) &&
        !isAccessNotice(entry) &&
        queuedRevision(waiting, entry)?.kind !== 'delete',
    )
    if (own !== undefined) actions.edit({ ...own, body: queuedRevision(waiting, own)?.body ?? own.body })
  }
  const title = channelTitle(channel)
  const mayWrite = channel.mayPost

  const composer = (
    <>
      <DropPlace
        title={title}
        isThread={thread !== undefined}
        onFiles={mayWrite && mode.kind !== 'edit' ? attach : null}
      />
      {mayWrite ? (
        <Composer
          channel={id}
          label={thread ? t`Reply in thread` : t`Message ${{ channel: title }}`}
          text={edit?.text ?? draft.text}
          urgency={draft.urgency}
          onUrgency={(next) => onDraft({ urgency: next })}
          mode={mode}
          inputRef={input}
          autoFocus={autoFocus}
          attached={attached.length === 0 ? null : <UploadList files={attached} isDraft />}
          hasContent={edit ? edit.withoutCaption !== '' : attached.length > 0}
          obstacle={obstacle()}
          tools={(insert) => (
            <ComposerTools draftKey={place} insert={insert} attach={attach} sendFile={sendFile} />
          )}
          onText={(text) => onDraft(edit ? { edit: { ...edit, text } } : { text })}
          onSend={send}
          onCancelMode={() => onDraft(edit ? { edit: undefined } : { reply: undefined })}
          onEditLast={editLast}
          onTyping={() => messaging.typing(id)}
        />
      ) : (
        <p className={css.readOnly}>
          {channel.archived
            ? t`This channel is archived. You can read and search it, but no one can post.`
            : t`Only posters and managers can post in this channel.`}
        </p>
      )}
      {thread && mayWrite && mode.kind !== 'edit' && (
        <label className={css.alsoToChannel}>
          <input
            type="checkbox"
            checked={!threadOnly}
            disabled={isTimeCritical(urgency)}
            onChange={({ target }) => onDraft({ alsoToChannel: target.checked || undefined })}
          />
          {channel.kind === 'direct' ? t`Also send to conversation` : t`Also send to channel`}
        </label>
      )}
      {opened !== null && (
        <OnDemand onFailure={() => setOpened(null)}>
          <FileViewer
            channel={channel}
            opened={opened}
            messages={messagesWithFiles()}
            isLimited={thread !== undefined}
            onClose={() => setOpened(null)}
          />
        </OnDemand>
      )}
      {removing !== null && (
        <OnDemand onFailure={() => setRemoving(null)}>
          <Confirm
            isDanger
            title={removing.seq === undefined ? t`Withdraw this message?` : t`Delete this message?`}
            confirm={removing.seq === undefined ? t`Withdraw` : t`Delete`}
            run={() => remove(removing)}
            onClose={() => {
              setRemoving(null)
              input.current?.focus()
            }}
          >
            <p>
              {removing.unsent ? (
                t`The message is removed before it is sent. This cannot be undone.`
              ) : (
                <>
                  {removing.files?.some(({ expired }) => !expired)
                    ? t`The text and its files are deleted for everyone. This cannot be undone.`
                    : t`The text is deleted for everyone. This cannot be undone.`}{' '}
                  <Trans>Others can still see that you deleted a message.</Trans>
                </>
              )}
            </p>
            <blockquote className={css.removing} dir="auto">
              {removing.body}
            </blockquote>
          </Confirm>
        </OnDemand>
      )}
    </>
  )
  return { actions, composer, mayWrite }
}
