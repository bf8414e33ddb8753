'use client'

import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { probeNow, useReachability } from '../../lib/connection/reachability.ts'
import { formatDuration } from '../../lib/format.ts'
import { useNow } from '../hooks/use-now.ts'
import { Notice, NoticeButton } from '../notice/notice.tsx'
import { OtherNodesLinks } from './other-nodes-links.tsx'

/** Says that the node does not answer, since when, and that the page goes on by itself once it does. */
export function UnreachableBanner() {
  const state = useReachability()
  return <div aria-live="assertive">{!state.reachable && <Message since={state.since ?? 0} />}</div>
}

function Message({ since }: { since: number }) {
  useNow()
  return (
    <Notice
      kind="disconnected"
      summary={t`Node unreachable`}
      actions={<NoticeButton onClick={probeNow}>{t`Retry now`}</NoticeButton>}
    >
      <Trans>
        The node has not responded for {ph({ duration: formatDuration(Date.now() - since) })}. This page may
        be out of date. Retrying every few seconds.
      </Trans>{' '}
      <OtherNodesLinks reason="away" />
    </Notice>
  )
}
