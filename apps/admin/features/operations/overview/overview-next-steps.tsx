'use client'

import type { StatusView } from '@holdfast/api/contract/overview'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, List, ListItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Link } from '../../../components/link.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { trpc } from '../../../lib/api.ts'
import { urlOf } from '../../../lib/navigation/url-of.ts'
import { browserItems } from '../../../lib/storage/items.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { nextSteps } from './next-steps.ts'

const storageKey = 'holdfast-steps-done'

/** A page cannot tell whether its browser trusts the CA, so the user says so, and the browser remembers. */
function useMarkedSteps(): [string[], (key: string) => void] {
  const [marked, setMarked] = useState(() => browserItems.read(storageKey)?.split(' ') ?? [])
  const mark = (key: string): void => {
    setMarked([...marked, key])
    browserItems.write(storageKey, [...marked, key].join(' '))
  }
  return [marked, mark]
}

/** The open tasks of the signed-in person; nothing when there are none. */
export function OverviewNextSteps({ status }: { status: StatusView }) {
  const may = useAllowed()
  const [marked, mark] = useMarkedSteps()
  const { host = null, isSiteName = false } = useQuery(trpc.setup.state.queryOptions()).data ?? {}
  const enabled = status.mode === 'cluster' && may('sharedAddress.set')
  const shared = useQuery(trpc.sharedAddress.get.queryOptions(undefined, { enabled })).data
  const backups = useQuery(trpc.backups.status.queryOptions()).data
  const pageHost = window.location.hostname
  const steps = nextSteps({
    status,
    may,
    marked,
    host,
    pageHost,
    isSiteName,
    lacksSharedAddress: shared?.address === null,
    lacksBackupTest: backups?.isKeySaved === false && backups.last.length > 0,
  })
  if (steps.length === 0) return null
  return (
    <TitledCard title={t`Next steps`} isCompact>
      <List isPlain isBordered>
        {steps.map(({ title, text, path, markAs }) => (
          <ListItem key={title}>
            <Link href={path}>{title}</Link>
            <div className="hf-subtle">
              {text}{' '}
              {markAs === 'dns' && host !== null && (
                <>
                  <a href={urlOf(host)} target="_blank" rel="noreferrer">{t`Test ${host}`}</a>
                  {' · '}
                </>
              )}
              {markAs !== undefined && (
                <Button
                  variant="link"
                  isInline
                  aria-label={t`Mark as done: ${title}`}
                  onClick={() => mark(markAs)}
                >
                  <Trans>Mark as done</Trans>
                </Button>
              )}
            </div>
          </ListItem>
        ))}
      </List>
    </TitledCard>
  )
}
