'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useMutation } from '@tanstack/react-query'
import { lazy, useCallback, useContext, useEffect, useRef, useState } from 'react'
import { DialogHost } from '../../components/chat/dialogs.tsx'
import { showMessage } from '../../components/chat/panel-address.ts'
import { OnDemand } from '../../components/failures/on-demand.tsx'
import { useToasts } from '../../components/notice/toasts.tsx'
import { ConversationView } from '../../features/messaging/conversation/conversation-view.tsx'
import { useMessageLinks } from '../../features/messaging/forward/use-message-links.ts'
import { usePreloadedPopups } from '../../features/messaging/menus/lazy-popups.tsx'
import { NothingOpen } from '../../features/messaging/panes/nothing-open.tsx'
import { AlarmSlotsContext } from '../../features/messaging/slots/alarm-slots.ts'
import { trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { changeQuery, usePageQuery } from '../../lib/navigation/page-query.ts'
import { screenOf } from '../../lib/navigation/screens.ts'
import { paths } from '../../lib/paths.ts'
import { useSilences } from '../../live/alarms/use-silences.ts'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useDutyRoles } from '../../live/duty/use-duty-roles.ts'
import { MessagingContext, useLive } from '../../live/use-messaging.tsx'
import { NewsAnnouncer } from '../news/news-announcer.tsx'
import { TabBar } from '../phone/tab-bar.tsx'
import { useBackStack } from '../phone/use-back-stack.ts'
import { Sidebar } from '../sidebar/sidebar.tsx'
import { alarmSlots } from './alarm-slots.tsx'
import css from './layout.module.css'
import { isPanel, Panel } from './panels.tsx'
import { ChatSkeleton } from './skeleton.tsx'
import { useLastChannel } from './use-last-channel.ts'

const ReportPage = lazy(async () => ({
  default: (await import('../../features/alarms/report/report-page.tsx')).ReportPage,
}))
const AlarmsPage = lazy(async () => ({
  default: (await import('../../features/alarms/list/alarms-page.tsx')).AlarmsPage,
}))
const WallPage = lazy(async () => ({
  default: (await import('../../features/alarms/list/wall/wall-page.tsx')).WallPage,
}))
const DutyPage = lazy(async () => ({
  default: (await import('../../features/alarms/duty-page/duty-page.tsx')).DutyPage,
}))

/** The sidebar, the open conversation and a side panel. */
export function MessagesPage() {
  const messaging = useContext(MessagingContext)
  const query = usePageQuery()
  useBackStack()
  usePreloadedPopups()
  return (
    <AlarmSlotsContext value={alarmSlots}>
      {messaging === null ? (
        <div className={css.layout}>
          <ChatSkeleton />
        </div>
      ) : query.get('view') === 'alarms' && query.has('wall') ? (
        <div className={css.layout}>
          <OnDemand onFailure={showList}>
            <WallPage />
          </OnDemand>
        </div>
      ) : (
        <Chat />
      )}
      {/* Outside the chat, which is mounted again when enrolling this browser replaces the connection. */}
      <DialogHost />
    </AlarmSlotsContext>
  )
}

/** Where the address points: a channel, and a message in it. */
function useAddress() {
  const query = usePageQuery()
  const seq = Number(query.get('seq') ?? Number.NaN)
  return {
    screen: screenOf(query.toString()),
    id: query.get('id'),
    isAlarms: query.get('view') === 'alarms',
    isDuty: query.get('view') === 'duty',
    panel: query.get('panel'),
    person: query.get('person'),
    seq: Number.isSafeInteger(seq) && seq > 0 ? seq : null,
  }
}

/** Opens the direct channel with the person that the address names. */
function useDirectFromAddress(person: string | null): void {
  const toasts = useToasts()
  const { mutate } = useMutation(
    trpc.channels.direct.mutationOptions({
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
  useEffect(() => {
    if (person === null) return
    // Replacing the address lets Back leave the conversation instead of opening it again.
    mutate({ person }, { onSuccess: ({ id }) => changeQuery(paths.messages(id), { replace: true }) })
  }, [person, mutate])
}

const open = (channel: string) => changeQuery(paths.messages(channel))
const showList = () => changeQuery(paths.messages())

function Chat() {
  const { id, isAlarms, isDuty, panel, person, screen, seq } = useAddress()
  const channel = useLive((state) => (id === null ? undefined : state.channels.get(id)))
  const isReport = usePageQuery().has('report')
  /** Opened by the keyboard, which then writes there. */
  const [entered, setEntered] = useState<string | null>(null)
  const conversation = useRef<HTMLElement>(null)
  useDirectFromAddress(person)
  useLastChannel(channel?.id)
  useMessageLinks()
  // Every conversation shows them, so their subscriptions outlast a switch.
  useDutyRoles()
  useSilences()
  const onJump = useCallback(
    (next: number | null) => {
      if (id !== null && (next !== null || seq !== null)) showMessage(id, next)
    },
    [id, seq],
  )
  const enter = useCallback(
    (next: string) => {
      setEntered(next)
      open(next)
      // An open conversation is not mounted again, so its autofocus does not apply.
      if (next === id) conversation.current?.querySelector('textarea')?.focus()
    },
    [id],
  )

  return (
    <>
      <div
        className={css.layout}
        data-screen={screen}
        data-open={id !== null || isAlarms || isDuty}
        data-panel={isPanel(panel)}
      >
        <h1 className="pf-v6-screen-reader">
          <Trans>Messages</Trans>
        </h1>
        <Sidebar className={css.sidebar} selectedId={id} onOpen={open} onEnter={enter} />
        <section
          ref={conversation}
          className={css.conversation}
          data-region={channel === undefined ? (isAlarms ? 'li > [data-state]' : '') : undefined}
          aria-label={
            channel ? channelTitle(channel) : isAlarms ? t`Alarms` : isDuty ? t`Duty` : t`Conversation`
          }
        >
          {channel !== undefined ? (
            <ConversationView
              key={channel.id}
              channel={channel}
              beginsToWrite={entered === channel.id}
              jumpTo={seq}
              onJump={onJump}
              onBack={showList}
            />
          ) : isAlarms ? (
            <OnDemand onFailure={showList}>
              {isReport ? <ReportPage /> : <AlarmsPage onBack={showList} />}
            </OnDemand>
          ) : isDuty ? (
            <OnDemand key="duty" onFailure={showList}>
              <DutyPage onBack={showList} />
            </OnDemand>
          ) : (
            <NothingOpen isMissing={id !== null} onOpen={open} onBack={showList} />
          )}
        </section>
        {isPanel(panel) && <Panel name={panel} channel={channel} />}
        <NewsAnnouncer openChannel={id} />
      </div>
      {(screen === 'list' || screen === 'tab') && <TabBar />}
    </>
  )
}
