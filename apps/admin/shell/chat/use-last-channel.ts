'use client'
import { useEffect, useRef } from 'react'
import { phoneQuery } from '../../components/hooks/use-media.ts'
import { changeQuery } from '../../lib/navigation/page-query.ts'
import { paths } from '../../lib/paths.ts'
import { browserItems } from '../../lib/storage/items.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { useSession } from '../../session/use-session.ts'

/** On a wide screen, the chat opens with the user's last or only channel, unless the address asks for something else. */
export function useLastChannel(openChannel: string | undefined): void {
  const key = `holdfast-last-channel:${useSession().personId}`
  const isDecided = useRef(false)
  const channels = useLive((state) => (state.me === null || isDecided.current ? null : state.channels))
  useEffect(() => {
    if (channels === null || isDecided.current) return
    isDecided.current = true
    if (window.location.search !== '' || matchMedia(phoneQuery).matches) return
    const [id = ''] = channels.size === 1 ? channels.keys() : [browserItems.read(key) ?? '']
    if (channels.has(id)) changeQuery(paths.messages(id), { replace: true })
  }, [channels, key])
  useEffect(() => {
    if (openChannel !== undefined) browserItems.write(key, openChannel)
  }, [key, openChannel])
}
