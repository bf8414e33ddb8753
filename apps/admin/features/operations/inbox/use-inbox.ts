'use client'

import { allowed } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { useOverlay } from '../../../components/dialogs/overlays.ts'
import { confirmLeave } from '../../../components/dialogs/unsaved-changes.ts'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { useSession } from '../../../session/use-session.ts'
import { useAlerts } from '../alerts/use-alerts.ts'

/** An unseen account notice counts on the bell for this long. */
const freshMs = 3 * 24 * 3_600_000

/** The inbox of alerts, approvals and account notices: the state of its bell and the content of its drawer. */
export function useInbox() {
  const router = useRouter()
  const session = useSession()
  // Null while the session may only enrol a device or add a second factor.
  const role = session.deviceMissing || session.factorDue?.isOver ? null : session.role
  const [isOpen, setIsOpen] = useState(false)
  const list = useQuery({
    ...trpc.notices.list.queryOptions(),
    enabled: !session.mustChange,
  })
  const isStaff = !session.mustChange && allowed('alerts.list', role)
  const inbox = useAlerts({ enabled: isStaff })
  const alerts = inbox.data?.alerts.filter(({ mutedUntil }) => mutedUntil === null) ?? []
  const approvals = inbox.data?.approvals ?? []
  const notices = list.data ?? []
  const unseen = notices.filter(({ isSeen }) => !isSeen).length
  const fresh = notices.filter(({ isSeen, at }) => !isSeen && list.dataUpdatedAt - at < freshMs).length
  const count = fresh + approvals.length + alerts.filter(({ level }) => level !== 'info').length
  const isSevere = alerts.some(({ level }) => level === 'alert')
  const close = () => {
    setIsOpen(false)
    const [newest] = notices
    if (newest === undefined || unseen === 0) return
    // A notice that could not be marked is shown again, which does no harm.
    void api.notices.seen
      .mutate({ upTo: newest.id })
      .then(() => queryClient.invalidateQueries(trpc.notices.list.pathFilter()))
      .catch(() => {})
  }
  const show = () => setIsOpen(true)
  const open = (path: string) => {
    close()
    confirmLeave(() => router.push(path))
  }
  useOverlay(isOpen, close)
  const label = count > 0 ? t`Inbox, ${count} new` : t`Inbox`
  const toggle = () => (isOpen ? close() : show())
  return {
    label,
    count,
    isSevere,
    isOpen,
    toggle,
    close,
    open,
    role,
    isStaff,
    notices,
    alerts,
    approvals,
    error: inbox.error,
  }
}
