'use client'
import { useEffect } from 'react'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import { linkedMessage } from './message-links.ts'

/** Opens links to messages in place. A click with a modifier key still opens a new tab. */
export function useMessageLinks(): void {
  const messaging = useMessaging()
  useEffect(() => {
    const onClick = (event: MouseEvent) => {
      if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return
      const link = event.target instanceof Element ? event.target.closest('a') : null
      const found =
        link && linkedMessage(link.href, location.origin, (id) => messaging.state.channels.has(id))
      if (!found) return
      event.preventDefault()
      // The address may name the message already, although it has been scrolled away.
      if (new URLSearchParams(location.search).get('id') === found.channel)
        document.getElementById(`message-${found.seq}`)?.focus()
      showMessage(found.channel, found.seq)
    }
    document.addEventListener('click', onClick)
    return () => document.removeEventListener('click', onClick)
  }, [messaging])
}
