'use client'
import type { UndeliveredView } from '@holdfast/api/contract/messages'
import { plural, t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { lazy, useEffect, useState } from 'react'
import { OnDemand } from '../../components/failures/on-demand.tsx'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { trpc } from '../../lib/api.ts'
import { useOutbox } from '../../live/outbox/use-outbox.ts'
import { useMessaging } from '../../live/use-messaging.tsx'
import { useAllowed } from '../../session/use-session.ts'

const UndeliveredDialog = lazy(async () => ({
  default: (await import('./undelivered-dialog.tsx')).UndeliveredDialog,
}))

/** Shows a banner for the user's undelivered messages and, to staff, 1 banner for each program that has some. */
export function UndeliveredBanner() {
  const enabled = useAllowed()('messages.undeliveredOfPrograms')
  const { data: own = [] } = useQuery(trpc.messages.setAside.queryOptions())
  const { data: others = [] } = useQuery(trpc.messages.undeliveredOfPrograms.queryOptions({}, { enabled }))
  // The node has taken over a message that it lists, so the outbox must not offer it a second time.
  const { outbox } = useMessaging()
  const listed = useOutbox(
    ({ operations }) =>
      operations.find(({ frame, failure }) => failure && own.some(({ id }) => id === frame.id))?.frame.id,
  )
  useEffect(() => {
    if (listed !== undefined) outbox.remove(listed)
  }, [outbox, listed])
  return (
    <>
      <Banner messages={own} />
      {[...new Set(others.map(({ program }) => program))].map((name) => (
        <Banner key={name} program={name} messages={others.filter(({ program }) => program === name)} />
      ))}
    </>
  )
}

function Banner({ messages, program }: { messages: readonly UndeliveredView[]; program?: string }) {
  const [isOpen, setOpen] = useState(false)
  if (messages.length === 0) return null
  return (
    <>
      <Notice
        kind="undelivered"
        title={
          program
            ? t`Undelivered messages of ${program}: ${{ count: messages.length }}`
            : plural(messages.length, {
                one: '# of your messages was not delivered',
                other: '# of your messages were not delivered',
              })
        }
        actions={<NoticeButton onClick={() => setOpen(true)}>{t`Review`}</NoticeButton>}
      />
      {isOpen && (
        <OnDemand onFailure={() => setOpen(false)}>
          <UndeliveredDialog program={program} messages={messages} onClose={() => setOpen(false)} />
        </OnDemand>
      )}
    </>
  )
}
