'use client'
import { useEffect, useState } from 'react'
import { useIsAway } from '../components/hooks/use-is-away.ts'
import { useApprovedKey } from '../features/devices/browser/use-browser-device.ts'
import { createPageClient } from './page-client.ts'
import { type Dialled, useChatFailover } from './use-chat-failover.ts'

/** The connection of a role that does not chat, which carries only its queries. */
export function QueryConnection({ onAdmitted }: { onAdmitted: () => void }) {
  const key = useApprovedKey()
  const isAway = useIsAway()
  const [dialled, setDialled] = useState<Dialled | null>(null)
  const failover = useChatFailover(dialled)
  useEffect(() => {
    if (key === undefined) return
    const { client, nodes, end } = createPageClient({
      key,
      failover: () => failover.current,
      onAdmitted,
      queriesOnly: true,
    })
    client.start()
    setDialled({ client, nodes })
    return () => {
      end()
      client.close()
    }
  }, [key, failover, onAdmitted])
  useEffect(() => dialled?.client.setPresence(isAway ? 'away' : 'online'), [dialled, isAway])
  return null
}
