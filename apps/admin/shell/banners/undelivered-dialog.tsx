'use client'
import type { MessageSettle, UndeliveredView } from '@holdfast/api/contract/messages'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  DataList,
  DataListCell,
  DataListCheck,
  DataListItem,
  DataListItemCells,
  DataListItemRow,
  Label,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
} from '@patternfly/react-core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../components/busy-button.tsx'
import css from '../../components/chat/messages.module.css'
import { useOverlay } from '../../components/dialogs/overlays.ts'
import { useToasts } from '../../components/notice/toasts.tsx'
import { api, trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { formatDateTime } from '../../lib/format.ts'

const lostReason = t`A node accepted this message, but the facility continued without that node.`

function KindLabel({ message: { kind, priority } }: { message: UndeliveredView }) {
  if (kind === 'all-clear') return <Label color="green">{t`All-clear`}</Label>
  if (kind === 'alarm') return <Label color="red">{t`Alarm`}</Label>
  return priority === 'urgent' && <Label color="red">{t`Urgent`}</Label>
}

export function UndeliveredDialog({
  messages,
  program,
  onClose,
}: {
  messages: readonly UndeliveredView[]
  /** The sender's name; undefined for the user's own messages. */
  program: string | undefined
  onClose: () => void
}) {
  const toasts = useToasts()
  const queries = useQueryClient()
  const [left, setLeft] = useState<ReadonlySet<string>>(new Set())
  const chosen = messages.filter(({ id }) => !left.has(id)).map(({ id }) => id)
  const settle = useMutation({
    mutationFn: (value: MessageSettle) =>
      program
        ? api.messages.settleForProgram.mutate({ ...value, program })
        : api.messages.settle.mutate(value),
    onSuccess: async ({ refused }, { post }) => {
      for (const { reason } of refused)
        toasts.failure({ code: 'conflict', title: t`Not posted again`, text: reason, retryAfterMs: null })
      const done = chosen.length - refused.length
      if (done > 0)
        toasts.success(
          post
            ? plural(done, { one: '# message posted again', other: '# messages posted again' })
            : plural(done, { one: '# message discarded', other: '# messages discarded' }),
        )
      await queries.invalidateQueries(
        trpc.messages[program ? 'undeliveredOfPrograms' : 'setAside'].pathFilter(),
      )
      if (done === messages.length) onClose()
    },
    onError: (error) => toasts.failure(failureOf(error)),
  })
  const toggle = (id: string) =>
    setLeft((before) => {
      const next = new Set(before)
      if (!next.delete(id)) next.add(id)
      return next
    })
  const decide = (post: boolean) => settle.mutate({ ids: chosen, post })
  useOverlay(true, onClose)
  return (
    <Modal isOpen variant="medium" onClose={onClose} aria-labelledby="set-aside-title">
      <ModalHeader
        title={t`Undelivered messages`}
        labelId="set-aside-title"
        description={
          program
            ? t`These messages are posted in the name of ${program}. Alarms ring again.`
            : t`No one else can see these messages until you post them again.`
        }
      />
      <ModalBody>
        <DataList aria-label={t`Undelivered messages`} isCompact>
          {messages.map((message) => (
            <DataListItem key={message.id} aria-labelledby={`aside-${message.id}`}>
              <DataListItemRow>
                <DataListCheck
                  aria-labelledby={`aside-${message.id}`}
                  isChecked={!left.has(message.id)}
                  onChange={() => toggle(message.id)}
                />
                <DataListItemCells
                  dataListCells={[
                    <DataListCell key="text">
                      <KindLabel message={message} />
                      <div id={`aside-${message.id}`} className={css.asideText}>
                        {message.body || message.id}
                      </div>
                      <small>
                        {message.channelTitle ?? t`A channel that you are not in`} ·{' '}
                        {formatDateTime(message.at)} · {message.node}
                      </small>
                      <div>{message.reason ?? lostReason}</div>
                    </DataListCell>,
                  ]}
                />
              </DataListItemRow>
            </DataListItem>
          ))}
        </DataList>
      </ModalBody>
      <ModalFooter>
        <BusyButton isDisabled={chosen.length === 0} isBusy={settle.isPending} onClick={() => decide(true)}>
          <Trans>Post again</Trans>
        </BusyButton>
        <Button
          variant="secondary"
          isDanger
          isDisabled={chosen.length === 0 || settle.isPending}
          onClick={() => decide(false)}
        >
          <Trans>Discard</Trans>
        </Button>
        <Button variant="link" onClick={onClose}>
          <Trans>Decide later</Trans>
        </Button>
      </ModalFooter>
    </Modal>
  )
}
