'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, List, ListItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { trpc } from '../../lib/api.ts'
import { paths } from '../../lib/paths.ts'
import { DetailPart } from '../details/detail-part.tsx'
import { QueryState } from '../failures/query-state.tsx'
import { Link } from '../link.tsx'
import { RelativeTime } from '../relative-time.tsx'
import { actionText } from './action-text.ts'

const shownAtFirst = 10
const shownMax = 100

/** What the audit log says about one person, device, group or channel, newest first. */
export function TargetHistory({ target }: { target: string }) {
  return (
    <DetailPart title={t`History`}>
      <Events target={target} />
    </DetailPart>
  )
}

function Events({ target }: { target: string }) {
  const [limit, setLimit] = useState(shownAtFirst)
  const query = useQuery(trpc.audit.search.queryOptions({ target, limit }))
  if (query.data === undefined || query.isError)
    return <QueryState query={query} loading={t`Loading the history`} />
  const { rows, total } = query.data
  if (rows.length === 0)
    return (
      <Content component="p">
        <Trans>No audit events yet.</Trans>
      </Content>
    )
  return (
    <>
      <List isPlain isBordered>
        {rows.map((event) => (
          <ListItem key={event.seq}>
            <Link href={paths.audit(event.seq)}>{actionText(event.action)}</Link>
            {event.outcome === 'refused' && <> {t`(refused)`}</>}
            <div className="hf-subtle">
              <RelativeTime at={event.at} /> · <span dir="auto">{event.actorName || event.actor}</span>
            </div>
          </ListItem>
        ))}
      </List>
      {total > rows.length && limit < shownMax && (
        <Button variant="link" isInline onClick={() => setLimit(shownMax)}>
          <Trans>Show more ({total} in total)</Trans>
        </Button>
      )}
    </>
  )
}
