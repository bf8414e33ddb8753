'use client'

import type { CarriedOut, ClusterView } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Content } from '@patternfly/react-core'
import { doneBy } from '../refresh.ts'
import { Steps } from '../steps.tsx'
import { joinStep, joinSteps } from './join-steps.ts'

/** The steps of a node that joins, live. */
export function AddProgress({ view, name, by }: { view: ClusterView; name: string; by: CarriedOut }) {
  const at = joinStep(view, name)
  const isDone = at === joinSteps.length
  return (
    <>
      <Steps isVertical aria-label={t`Join progress of ${name}`} steps={joinSteps} at={at} />
      <div aria-live="polite" className="hf-gap-above">
        {isDone ? (
          <Alert variant="success" isInline title={t`${name} has joined the cluster`}>
            <Trans>Clients and browsers can now connect to it.</Trans> {doneBy(by)}
          </Alert>
        ) : (
          <Content component="p" className="hf-subtle">
            <Trans>The node continues to join if you close this dialog.</Trans> {doneBy(by)}
          </Content>
        )}
      </div>
    </>
  )
}
