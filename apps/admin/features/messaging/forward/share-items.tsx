'use client'
import { t } from '@lingui/core/macro'
import { LinkIcon } from '@patternfly/react-icons/dist/esm/icons/link-icon'
import { ShareIcon } from '@patternfly/react-icons/dist/esm/icons/share-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import type { AnyMessage } from '../messages/queued.tsx'
import type { Forwardable } from './forward-draft.ts'
import { messageLink } from './message-links.ts'

const ForwardDialog = lazy(async () => ({ default: (await import('./forward-dialog.tsx')).ForwardDialog }))

/** "Forward" and "Copy link" in a message's menu. A queued message has no link yet. */
export function ShareItems({ entry }: { entry: AnyMessage & Partial<Forwardable> }) {
  const toasts = useToasts()
  const { channel, seq, at = 0 } = entry
  const copy = async (link: string) => {
    try {
      await navigator.clipboard.writeText(link)
      toasts.success(t`Link copied`)
    } catch {
      toasts.failure({
        code: 'forbidden',
        title: t`The browser did not allow copying`,
        text: link,
        retryAfterMs: null,
      })
    }
  }
  return (
    <>
      <MenuItem
        icon={<ShareIcon />}
        onSelect={() => showDialog((close) => <ForwardDialog message={{ ...entry, at }} onClose={close} />)}
      >
        {t`Forward`}
      </MenuItem>
      {seq !== undefined && (
        <MenuItem icon={<LinkIcon />} onSelect={() => void copy(messageLink(location.origin, channel, seq))}>
          {t`Copy link`}
        </MenuItem>
      )}
    </>
  )
}
