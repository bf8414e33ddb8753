'use client'
import { bodyFault } from '@holdfast/api/client/outgoing'
import { fileNames } from '@holdfast/api/contract/file-name'
import { forwardBody } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useMessaging } from '../../../live/use-messaging.tsx'
import css from './forward-dialog.module.css'
import { type Forwardable, forwardedFiles, quoteOf } from './forward-draft.ts'
import { ForwardedQuote } from './forwarded-quote.tsx'
import { type Recipient, RecipientField } from './recipient-field.tsx'

export function ForwardDialog({ message, onClose }: { message: Forwardable; onClose: () => void }) {
  const messaging = useMessaging()
  const toasts = useToasts()
  const authorOf = useAuthorOf()
  const [recipient, setRecipient] = useState<Recipient | null>(null)
  const [comment, setComment] = useState('')
  const quote = quoteOf(message, authorOf(message.from).displayName)
  const files = forwardedFiles(message)
  const body = forwardBody({ ...quote, comment: comment.toWellFormed() })
  const isTooLong = bodyFault(body) !== null
  const forward = useMutation({
    mutationFn: async ({ id, isPerson }: Recipient) => {
      const channel = isPerson ? (await api.channels.direct.mutate({ person: id })).id : id
      messaging.send(channel, {
        body,
        priority: 'normal',
        reply: null,
        // A message has one format, and the quoted text must keep its meaning.
        format: message.data?.format,
        fileIds: files.map((file) => file.id),
        forward: { channel: message.channel, from: message.from, id: message.id },
      })
    },
    onSuccess: (_, { title }) => {
      toasts.success(t`Forwarding to ${{ recipient: title }}`)
      onClose()
    },
  })
  return (
    <ActionDialog
      title={t`Forward message`}
      confirm={t`Forward`}
      isReady={recipient !== null && !isTooLong}
      isPending={forward.isPending}
      error={forward.error}
      onClose={onClose}
      onSubmit={(event) => {
        event.preventDefault()
        if (recipient !== null && !isTooLong && !forward.isPending) forward.mutate(recipient)
      }}
    >
      <RecipientField chosen={recipient} onChoose={setRecipient} />
      <label className={css.field}>
        {t`Comment (optional)`}
        <textarea
          autoComplete="off"
          dir="auto"
          rows={2}
          value={comment}
          onChange={({ target }) => setComment(target.value)}
        />
      </label>
      <ForwardedQuote quote={quote}>
        <div className={css.preview} dir="auto">
          {quote.text}
        </div>
        <div className={css.preview} dir="auto">
          {fileNames(files)}
        </div>
      </ForwardedQuote>
      {isTooLong && (
        <p role="alert">
          {t`With the quote, the message exceeds ${{ limit: limits.bodyBytes / 1024 }} KB. Shorten the comment, or send a link instead.`}
        </p>
      )}
    </ActionDialog>
  )
}
