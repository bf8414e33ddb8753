'use client'
import { type MessageRef, queuedRevision, refOf } from '@holdfast/api/client/queued'
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import { ownText } from '@holdfast/api/contract/forwarding'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
/** Writing below a list of messages, for a channel and for a thread: the composer, the actions on messages, and their dialogs. */
import { isAccessNotice } from '@holdfast/api/contract/permissions/messages'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { Confirm } from '../../../components/chat/confirm.tsx'
import css from '../../../components/chat/messages.module.css'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { noneWaiting, type WaitingMessage } from '../../../live/live-state.ts'
import type { SavedDraft } from '../../../live/outbox/draft.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { DropPlace } from '../../files/attachments/drop-place.tsx'
import { UploadList, useUploads } from '../../files/attachments/upload-list.tsx'
import type { AnyMessage } from '../messages/queued.tsx'
import { Composer, type ComposerMode } from './composer.tsx'
import { ComposerTools } from './composer-tools.tsx'

const FileViewer = lazy(async () => ({
  default: (await import('../../files/viewer/file-viewer.tsx')).FileViewer,
}))

const noOptions = { urgency: undefined, alsoToChannel: undefined, reply: undefined }

type Edit = Extract<ComposerMode, { kind: 'edit' }>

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
  const [draft, setDraft] = useState(messaging.draft(place))
  /** The last choice of Reply or Edit. A reply's message is in the draft, which outlasts this component. */
  const [chosen, setChosen] = useState<Edit | { kind: 'reply' } | null>(null)
  /** The text of an edit; the draft waits meanwhile. */
  const [changed, setChanged] = useState('')
  const [removing, setRemoving] = useState<(AnyMessage & Pick<Entry, 'files'>) | null>(null)
  const [opened, setOpened] = useState<(FileView & { seq: number | undefined }) | null>(null)
  const input = useRef<HTMLTextAreaElement>(null)

  useEffect(() => {
    if (chosen !== null) input.current?.focus()
  }, [chosen])

  const onDraft = useCallback(
    (change: Partial<SavedDraft>) => {
      const next = { ...messaging.draft(place), ...change }
      setDraft(next)
      messaging.keepDraft(place, next)
    },
    [messaging, place],
  )
  const urgency = draft.urgency ?? { priority: 'normal' }
  const drafting: ComposerMode =
    draft.reply === undefined ? { kind: 'new' } : { kind: 'reply', message: draft.reply }
  const mode = chosen?.kind === 'edit' ? chosen : drafting
  const actions = useMemo(
    () => ({
      reply: (entry: AnyMessage) => {
        onDraft({ reply: refOf(entry) })
        setChosen({ kind: 'reply' })
      },
      edit: (entry: AnyMessage) => {
        // The node keeps a forward's quote.
        const text = entry.data?.forwarded ? ownText(entry.body) : entry.body
        setChosen({
          kind: 'edit',
          message: refOf(entry),
          text,
          isAlarm: entry.data?.ack !== undefined,
        })
        setChanged(text)
      },
      remove: setRemoving,
      open: (file: FileView, seq?: number) => setOpened({ ...file, seq }),
      jump,
    }),
    [jump, onDraft],
  )
  const attached = useUploads(messaging.uploads, place)
  const attach = (files: File[]) => {
    const room = limits.messageFiles - attached.length
    messaging.uploads.add(place, files.slice(0, room))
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
  const told = {
    // The message itself shows that the change is queued.
    onWait: () => {},
    onRefused: (error: Error) => {
      if (error.message !== withdrawnText) toasts.failure(failureOf(error))
    },
  }
  const change = async (edited: Edit, text: string) => {
    try {
      await messaging.edit(id, edited.message, text, told)
    } catch (error) {
      toasts.failure(failureOf(error))
      // Nothing that was typed is lost by a refusal.
      setChosen(edited)
      setChanged(text)
    }
  }
  const reply = draft.reply ?? thread?.root ?? null
  const threadOnly = thread !== undefined && !draft.alsoToChannel && !isTimeCritical(urgency)
  const send = (text: string) => {
    setChosen(null)
    if (mode.kind === 'edit') {
      void change(mode, text)
      return
    }
    const body = text.trim() === '' ? fileNames(attached) : text
    messaging.send(id, { body, ...urgency, reply, threadOnly, place })
    onDraft({ ...noOptions, text: '' })
    onSent?.()
  }
  const sendFile = (file: File) => {
    const own = `${place} single`
    messaging.uploads.add(own, [file])
    // The Alarm control was set for the typed text too.
    const text = isTimeCritical(urgency) && draft.text.trim() !== '' ? draft.text : null
    messaging.send(id, {
      body: text ?? fileNames(messaging.uploads.at(own)),
      ...urgency,
      reply,
      threadOnly,
      place: own,
    })
    onDraft({ ...noOptions, ...(text !== null && { text: '' }) })
    onSent?.()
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
          text={mode.kind === 'edit' ? changed : draft.text}
          urgency={draft.urgency}
          onUrgency={(next) => onDraft({ urgency: next })}
          mode={mode}
          inputRef={input}
          autoFocus={autoFocus}
          attached={
            attached.length === 0 ? null : <UploadList uploads={messaging.uploads} place={place} isDraft />
          }
          tools={(insert) => (
            <ComposerTools draftKey={place} insert={insert} attach={attach} sendFile={sendFile} />
          )}
          onText={mode.kind === 'edit' ? setChanged : (text) => onDraft({ text })}
          onSend={send}
          onCancelMode={() => (mode.kind === 'edit' ? setChosen(null) : onDraft({ reply: undefined }))}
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
            run={() => messaging.remove(id, refOf(removing), told)}
            onClose={() => {
              setRemoving(null)
              input.current?.focus()
            }}
          >
            <p>
              {removing.files?.some(({ expired }) => !expired)
                ? t`The text and its files are deleted for everyone. This cannot be undone.`
                : t`The text is deleted for everyone. This cannot be undone.`}{' '}
              <Trans>Others can still see that you deleted a message.</Trans>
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
