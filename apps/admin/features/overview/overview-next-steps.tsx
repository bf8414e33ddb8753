'use client'

import type { StatusView } from '@holdfast/api/contract/overview'
import { Trans } from '@lingui/react/macro'
import { Card, CardBody, CardTitle, List, ListItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import Link from 'next/link'
import { trpc } from '../../lib/api.ts'
import { useAllowed } from '../session/use-session.ts'
import { nextSteps } from './next-steps.ts'

/** What waits for the signed-in person, above everything that only informs; nothing when there is nothing to do. */
export function OverviewNextSteps({ status }: { status: StatusView }) {
  const may = useAllowed()
  const backups = useQuery(trpc.backups.status.queryOptions())
  const steps = nextSteps({ status, backups: backups.data, may })
  if (steps.length === 0) return null
  return (
    <Card isCompact>
      <CardTitle component="h2">
        <Trans>Next steps</Trans>
      </CardTitle>
      <CardBody>
        <List isPlain isBordered>
          {steps.map(({ title, text, path }) => (
            <ListItem key={title}>
              <Link href={path}>{title}</Link>
              <div className="hf-subtle">{text}</div>
            </ListItem>
          ))}
        </List>
      </CardBody>
    </Card>
  )
}
