'use client'
import type { SetAsideView } from '@holdfast/api/contract/messages'
import {
  Alert,
  AlertActionLink,
  Button,
  DataList,
  DataListCell,
  DataListCheck,
  DataListItem,
  DataListItemCells,
  DataListItemRow,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
} from '@patternfly/react-core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../components/busy-button.tsx'
import { useOverlay } from '../../components/overlays.ts'
import { useToasts } from '../../components/toasts.tsx'
import { trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { count, formatDateTime } from '../../lib/format.ts'
import css from './messages.module.css'

const lostReason = 'The facility continued without this node, which had confirmed it.'

/** Says that the facility does not have messages of this person that a node had confirmed, and lets them decide. */
export function SetAsideBanner() {
  const [isOpen, setOpen] = useState(false)
  const { data: messages = [] } = useQuery(trpc.messages.setAside.queryOptions())
  if (messages.length === 0) return null
  return (
    <>
      <Alert
        variant="warning"
        isInline
        title={`${count(messages.length, 'message')} of yours ${messages.length === 1 ? 'was' : 'were'} not stored`}
        actionLinks={<AlertActionLink onClick={() => setOpen(true)}>Look at them</AlertActionLink>}
      />
      {isOpen && <SetAsideDialog messages={messages} onClose={() => setOpen(false)} />}
    </>
  )
}

function SetAsideDialog({ messages, onClose }: { messages: readonly SetAsideView[]; onClose: () => void }) {
  const toasts = useToasts()
  const queries = useQueryClient()
  const [left, setLeft] = useState<ReadonlySet<string>>(new Set())
  const chosen = messages.filter(({ id }) => !left.has(id)).map(({ id }) => id)
  const settle = useMutation(
    trpc.messages.settle.mutationOptions({
      onSuccess: async ({ refused }, { post }) => {
        for (const { reason } of refused)
          toasts.failure({ code: 'conflict', title: 'Not posted again', text: reason, retryAfterMs: null })
        const done = chosen.length - refused.length
        if (done > 0) toasts.success(`${count(done, 'message')} ${post ? 'posted again' : 'discarded'}`)
        await queries.invalidateQueries({ queryKey: trpc.messages.setAside.queryKey() })
        if (done === messages.length) onClose()
      },
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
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
        title="Messages not stored"
        labelId="set-aside-title"
        description="Nobody else sees them until you post them again."
      />
      <ModalBody>
        <DataList aria-label="Messages not stored" isCompact>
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
                      <div id={`aside-${message.id}`} className={css.asideText}>
                        {message.body}
                      </div>
                      <small>
                        {message.channelTitle ?? 'A channel that you are not in'} ·{' '}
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
          Post again
        </BusyButton>
        <Button
          variant="secondary"
          isDanger
          isDisabled={chosen.length === 0 || settle.isPending}
          onClick={() => decide(false)}
        >
          Discard
        </Button>
        <Button variant="link" onClick={onClose}>
          Decide later
        </Button>
      </ModalFooter>
    </Modal>
  )
}
