'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Card, CardBody, Title } from '@patternfly/react-core'
import { useEffect, useState } from 'react'
import { useNow } from '../../../components/hooks/use-now.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { useReachability } from '../../../lib/connection/reachability.ts'
import { Steps } from './steps.tsx'

/** Longer than any restart seen; from then on somebody should look. */
const lateMs = 90_000

interface RestartProgressProps {
  title: string
  /** The first step, which the node did before it went. */
  first: string
  last: string
  /** Whether the node is back and as it should be. */
  isDone: boolean
  onDone: () => void
  /** Gives up waiting and shows the page as it is. */
  onLeave: () => void
}

/** Watches a node that restarts; the page finds it again by itself. */
export function RestartProgress(props: RestartProgressProps) {
  const { isDone, onDone } = props
  const [startedAt] = useState(nodeNow)
  const now = useNow()
  const { reachable } = useReachability()
  const [wasGone, setWasGone] = useState(false)
  useEffect(() => {
    if (!reachable) setWasGone(true)
  }, [reachable])
  useEffect(() => {
    if (isDone) onDone()
  }, [isDone, onDone])

  const at = !reachable ? 1 : wasGone ? 2 : 1
  const steps = [{ title: props.first }, { title: t`The node restarts` }, { title: props.last }]
  return (
    <Card>
      <CardBody>
        <Title headingLevel="h2" size="lg" className="hf-gap-below">
          {props.title}
        </Title>
        <Steps isVertical aria-label={props.title} steps={steps} at={at} />
        {now - startedAt > lateMs && (
          <Alert
            variant="warning"
            isInline
            className="hf-gap-above"
            title={t`This is taking longer than usual`}
            actionLinks={
              <Button variant="link" isInline onClick={props.onLeave}>
                <Trans>Stop waiting</Trans>
              </Button>
            }
          >
            <Trans>
              Check the node’s log for the cause. If the node’s address has changed, open the new address.
            </Trans>
          </Alert>
        )}
      </CardBody>
    </Card>
  )
}
