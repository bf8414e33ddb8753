'use client'
import { closeOverlays } from '../../../components/dialogs/overlays.ts'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'

/** Opens an address of the chat from a banner or notification. Within the chat, this needs no connection. */
export function useOpen() {
  const router = useRouter()
  return (url: string, onOpen?: () => void) =>
    confirmLeave(() => {
      closeOverlays()
      onOpen?.()
      if (window.location.pathname === paths.messages()) changeQuery(url)
      else router.push(url)
    })
}
