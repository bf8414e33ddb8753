'use client'
import type { CoreLinkState } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy } from 'react'
import { showDialog } from '../../components/chat/dialogs.tsx'
import { useNow } from '../../components/hooks/use-now.ts'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { clockOffsetMs } from '../../lib/clock.ts'
import { reachability } from '../../lib/connection/reachability.ts'
import { errorTitles } from '../../lib/errors.ts'
import { formatDateTime, formatTime } from '../../lib/format.ts'
import { useLive } from '../../live/use-messaging.tsx'
import { quietMs } from './not-connected-banner.tsx'

const dayMs = 86_400_000

const BrowserDeviceDialog = lazy(async () => ({
  default: (await import('../../features/devices/browser/browser-device.tsx')).BrowserDeviceDialog,
}))

const enrol = () => showDialog((close) => <BrowserDeviceDialog onClose={close} />)

/** The node that this page is connected to is an edge node without a line. */
function CutOff({ coreLink: { since, waiting, refused, signInUntil } }: { coreLink: CoreLinkState }) {
  const nodeTime = useNow()
  const time = (at: number) => (nodeTime - at < dayMs ? formatTime(at) : formatDateTime(at))
  const queued = plural(waiting, { one: '# message queued', other: '# messages queued' })
  // Why nothing is stored here any more stands above every page.
  if (refused !== undefined)
    return waiting === 0 ? null : (
      <Notice
        kind="outage"
        title={plural(waiting, {
          one: '# message queued at this site',
          other: '# messages queued at this site',
        })}
      >
        <Trans>
          The core no longer accepts this edge node. Queued messages are delivered only if an administrator
          transfers them by courier file.
        </Trans>
      </Notice>
    )
  return (
    <Notice
      kind="outage"
      summary={t`Link to the core is down`}
      title={
        since === undefined
          ? t`Link to the core is down; ${queued}`
          : t`Link to the core is down (since ${{ time: time(since) }}); ${queued}`
      }
    >
      <Trans>
        People at this site see your messages immediately. Everyone else receives them when the link is
        restored.
      </Trans>{' '}
      {signInUntil !== undefined &&
        (signInUntil > nodeTime
          ? t`Offline sign-in is available until ${{ time: formatDateTime(signInUntil) }}.`
          : t`No one can sign in here until then.`)}
    </Notice>
  )
}

/** Says why messages do not arrive live. `NotConnectedBanner` covers a node that does not respond. */
export function LinkNotice() {
  const link = useLive((state) => state.link)
  const coreLink = useLive((state) => state.coreLink)
  const now = useNow() - clockOffsetMs()
  if (link.state === 'live' && coreLink?.isConnected === false) return <CutOff coreLink={coreLink} />
  if (link.state === 'live') return null
  if (link.state === 'stopped') {
    const code = link.reason?.code ?? ''
    const title = Object.entries(errorTitles).find(([known]) => known === code)?.[1]
    return (
      <Notice
        kind="disconnected"
        title={title ?? t`Connection closed`}
        actions={
          code === 'device-required' && <NoticeButton onClick={enrol}>{t`Enrol this device`}</NoticeButton>
        }
      >
        {link.reason?.message}
      </Notice>
    )
  }
  if (link.state === 'waiting' || !reachability().reachable || now - link.since < quietMs) return null
  return <Notice kind="connecting" title={t`Connecting…`} />
}
