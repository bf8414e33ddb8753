'use client'
import { t } from '@lingui/core/macro'
import { EllipsisVIcon } from '@patternfly/react-icons/dist/esm/icons/ellipsis-v-icon'
import { useEffect, useEffectEvent } from 'react'
import { IconButton } from '../../components/chat/icon-button.tsx'
import { Menu } from '../../components/chat/menu.tsx'
import { useToasts } from '../../components/notice/toasts.tsx'
import { LazyPopup } from '../../features/messaging/menus/lazy-popups.tsx'
import { useMessaging } from '../../live/use-messaging.tsx'

/** The menu above the conversation list, and the shortcut for Mark all as read. */
export function ListMenu() {
  const messaging = useMessaging()
  const toasts = useToasts()
  const markAllRead = () => {
    messaging.reading.markEverythingRead()
    toasts.info(
      t`Marked as read`,
      messaging.state.link.state === 'live'
        ? t`Alarms and unseen urgent messages are not affected.`
        : t`Your other devices will follow when the connection returns.`,
    )
  }
  const onKey = useEffectEvent((event: KeyboardEvent) => {
    if (event.key !== 'Escape' || !event.shiftKey || event.repeat) return
    if (event.target instanceof Element && event.target.closest('dialog, [role="dialog"]')) return
    event.preventDefault()
    // Other handlers of Escape would close a panel or cancel an edit.
    event.stopPropagation()
    markAllRead()
  })
  useEffect(() => {
    const listening = new AbortController()
    window.addEventListener('keydown', (event) => onKey(event), { capture: true, signal: listening.signal })
    return () => listening.abort()
  }, [])
  const label = t`Chat menu`
  return (
    <Menu
      label={label}
      trigger={(button) => <IconButton label={label} icon={<EllipsisVIcon />} {...button} />}
    >
      <LazyPopup>{(popups) => <popups.ListMenuItems onAllRead={markAllRead} />}</LazyPopup>
    </Menu>
  )
}
