'use client'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Bullseye,
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
  SearchInput,
  Spinner,
} from '@patternfly/react-core'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { useMutation } from '@tanstack/react-query'
import { useCallback, useContext, useEffect, useRef, useState } from 'react'
import { useToasts } from '../../components/toasts.tsx'
import { useSettled } from '../../components/use-settled.ts'
import { trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { changeQuery, usePageQuery } from '../../lib/page-query.ts'
import { paths } from '../../lib/paths.ts'
import { AccountMenuItems } from './account-menu.tsx'
import { BrowserDeviceButton } from './browser-device.tsx'
import { ChannelList } from './channel-list.tsx'
import { channelTitle } from './channel-looks.tsx'
import { ConnectionBanner } from './connection-banner.tsx'
import { ConversationView } from './conversation-view.tsx'
import { isInputMethodKey } from './input-method.ts'
import { LostBanner } from './lost-banner.tsx'
import { MessageSearch } from './message-search.tsx'
import css from './messages.module.css'
import { NewsAnnouncer } from './news-announcer.tsx'
import { isPanel, Panel } from './panels.tsx'
import { SetAsideBanner } from './set-aside.tsx'
import { SidebarLinks } from './sidebar-links.tsx'
import { StartButtons, StartMenu } from './start-menu.tsx'
import { DialogHost } from './ui/dialogs.tsx'
import { IconButton } from './ui/icon-button.tsx'
import { Menu } from './ui/menu.tsx'
import { showMessage } from './ui/panel-address.ts'
import { NoticesButton } from './unread-signs.tsx'
import { MessagingContext, useLive } from './use-messaging.tsx'

/** Talk: channels at the side, the open one beside it. */
export function MessagesPage() {
  const messaging = useContext(MessagingContext)
  useEffect(() => {
    messaging?.watchPresence(true)
    return () => messaging?.watchPresence(false)
  }, [messaging])
  if (messaging === null)
    return (
      <Bullseye>
        <Spinner aria-label={t`Connecting`} />
      </Bullseye>
    )
  return <Talk />
}

/** Where the address points: a channel, and a message in it. */
function useAddress() {
  const query = usePageQuery()
  const seq = Number(query.get('seq') ?? Number.NaN)
  return {
    id: query.get('id'),
    panel: query.get('panel'),
    person: query.get('person'),
    seq: Number.isSafeInteger(seq) && seq > 0 ? seq : null,
    go: changeQuery,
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

/** "/" goes to the search from everywhere on the page where it is not text. */
function useSearchKey(focus: () => void): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const target = event.target instanceof HTMLElement ? event.target : null
      if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return
      if (target?.closest('input, textarea, [contenteditable="true"], [role="dialog"]')) return
      event.preventDefault()
      focus()
    }
    window.addEventListener('keydown', onKey)
    return () => window.removeEventListener('keydown', onKey)
  }, [focus])
}

function Talk() {
  const { id, panel, person, seq, go } = useAddress()
  const channels = useLive((state) => state.channels)
  const isConnected = useLive((state) => state.me !== null)
  const [text, setText] = useState('')
  const settled = useSettled(text.trim())
  const search = useRef<HTMLInputElement>(null)
  const found = useRef<HTMLElement>(null)
  /** Opened by the keyboard, which then writes there. */
  const [entered, setEntered] = useState<string | null>(null)
  const channel = id === null ? undefined : channels.get(id)

  const open = useCallback((next: string) => go(paths.messages(next)), [go])
  useDirectFromAddress(person)
  useSearchKey(useCallback(() => search.current?.focus(), []))
  const onJump = useCallback(
    (next: number | null) => {
      if (id === null || next === seq) return
      showMessage(id, next)
    },
    [id, seq],
  )
  const wanted = text.trim().toLocaleLowerCase()
  const shown = [...channels.values()].filter((each) =>
    `${channelTitle(each)} ${each.peer?.name ?? ''}`.toLocaleLowerCase().includes(wanted),
  )

  /** The first channel that is found; where there is none, Enter goes on to the messages. */
  const openFirst = () => {
    const first = found.current?.querySelector('button')
    const next = first?.dataset.channel
    if (next === undefined) first?.focus()
    else {
      setText('')
      setEntered(next)
      open(next)
    }
  }

  return (
    <div className={css.layout} data-open={id !== null} data-panel={isPanel(panel)}>
      <h1 className="pf-v6-screen-reader">
        <Trans>Messages</Trans>
      </h1>
      <div className={css.sidebar}>
        <div className={css.sidebarTop}>
          <SearchInput
            ref={search}
            aria-label={t`Search channels and messages`}
            placeholder={t`Search  ( / )`}
            value={text}
            onChange={(_event, value) => setText(value)}
            onClear={() => setText('')}
            onKeyDown={(event) => {
              if (isInputMethodKey(event.nativeEvent)) return
              if (event.key === 'Escape') setText('')
              if (event.key === 'Enter' && wanted !== '') openFirst()
            }}
          />
          <NoticesButton />
          <StartMenu onOpen={open} />
        </div>
        <SidebarLinks />
        <nav ref={found} className={css.channels} aria-label={t`Channels`}>
          <ChannelList channels={shown} selectedId={id} onOpen={open} />
          {/* All that a phone shows then. */}
          {isConnected && channels.size === 0 && (
            <p className={css.nothing}>
              <Trans>Select + above to send a direct message or join an open channel.</Trans>
            </p>
          )}
          {wanted !== '' && shown.length === 0 && (
            <p className={css.nothing}>
              <Trans>No channel matches “{ph({ text: text.trim() })}”.</Trans>
            </p>
          )}
          {settled !== '' && wanted !== '' && (
            <MessageSearch
              key={settled}
              text={settled}
              onOpen={(hit, hitSeq) => go(paths.message(hit, hitSeq))}
            />
          )}
        </nav>
        <SetAsideBanner />
        <BrowserDeviceButton />
        <Menu
          label={t`Account menu`}
          align="start"
          trigger={(button) => <IconButton label={t`Chat settings`} icon={<UserIcon />} {...button} />}
        >
          <AccountMenuItems />
        </Menu>
      </div>
      <section className={css.conversation} aria-label={channel ? channelTitle(channel) : t`Conversation`}>
        {channel !== undefined ? (
          <ConversationView
            key={channel.id}
            channel={channel}
            beginsToWrite={entered === channel.id}
            jumpTo={seq}
            onJump={onJump}
            onBack={() => go(paths.messages())}
          />
        ) : (
          <>
            <ConnectionBanner />
            <LostBanner />
            <NothingOpen
              isConnected={isConnected}
              isMissing={id !== null}
              isNew={channels.size === 0}
              onOpen={open}
              onBack={() => go(paths.messages())}
            />
          </>
        )}
      </section>
      {isPanel(panel) && <Panel name={panel} channel={channel} />}
      <DialogHost />
      <NewsAnnouncer openChannel={id} />
    </div>
  )
}

interface NothingOpenProps {
  isConnected: boolean
  /** The address names a channel that the person is not in. */
  isMissing: boolean
  /** The person is in no channel at all. */
  isNew: boolean
  onOpen: (channel: string) => void
  onBack: () => void
}

function NothingOpen({ isConnected, isMissing, isNew, onOpen, onBack }: NothingOpenProps) {
  if (!isConnected)
    return (
      <Bullseye>
        <Spinner aria-label={t`Connecting`} />
      </Bullseye>
    )
  if (isNew && !isMissing)
    return (
      <EmptyState
        isFullHeight
        headingLevel="h2"
        icon={CommentsIcon}
        titleText={t`You are not in any channels yet`}
      >
        <EmptyStateBody>
          <Trans>
            Join an open channel or send a direct message. Channels that you are added to appear here
            immediately.
          </Trans>
        </EmptyStateBody>
        <EmptyStateFooter>
          <EmptyStateActions>
            <StartButtons onOpen={onOpen} />
          </EmptyStateActions>
        </EmptyStateFooter>
      </EmptyState>
    )
  return (
    <EmptyState
      isFullHeight
      headingLevel="h2"
      icon={CommentsIcon}
      titleText={isMissing ? t`You are not in this channel` : t`Choose a channel`}
    >
      <EmptyStateBody>
        {isMissing
          ? t`You may have left it or been removed from it. Choose another channel from the list.`
          : t`Press / to search all messages, or select + to start a conversation.`}
      </EmptyStateBody>
      {isMissing && (
        <Button variant="link" onClick={onBack}>
          <Trans>Show my channels</Trans>
        </Button>
      )}
    </EmptyState>
  )
}
