'use client'

import type { DrawingView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  Card,
  CardBody,
  CardTitle,
  PageSection,
  Skeleton,
  Stack,
  StackItem,
} from '@patternfly/react-core'
import { useState } from 'react'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { useAllowed } from '../session/use-session.ts'
import { ArrangeTools } from './arrange-tools.tsx'
import { Drawing } from './drawing.tsx'
import { FirewallCard } from './firewall-card.tsx'
import { startPlaces } from './layout.ts'
import { NodeFacts } from './node-facts.tsx'
import { withOwnAddress } from './node-text.ts'
import { NodesTable } from './nodes-table.tsx'
import { PathsCard } from './paths-card.tsx'
import { useTopology } from './use-topology.ts'

/** Where the nodes of the facility are, how their lines are, and what keeps them from each other. */
export function TopologyPage() {
  const may = useAllowed()
  const { topology, picture } = useTopology()
  const [selected, setSelected] = useState<string | null>(null)
  /** The drawing as it is being changed; null: it is only looked at. */
  const [draft, setDraft] = useState<DrawingView | null>(null)
  const { data, error } = topology
  // What was true before would show a site that is cut off as connected.
  const view =
    data !== undefined && (error === null || draft !== null)
      ? withOwnAddress(data, window.location.hostname)
      : undefined
  const chosen = view?.nodes.find(({ id }) => id === selected)
  const arrange = () => {
    if (view === undefined) return
    const { drawing, nodes } = view
    const isArranged = drawing.picture !== null || Object.keys(drawing.places).length > 0
    setSelected(null)
    setDraft(isArranged ? drawing : { ...drawing, places: startPlaces(nodes) })
  }
  return (
    <>
      <PageHeader
        title={t`Topology`}
        description={t`The facility’s nodes, their networks and the links between them.`}
        actions={
          view !== undefined &&
          draft === null &&
          may('topology.arrange') && (
            <Button variant="secondary" onClick={arrange}>
              <Trans>Arrange</Trans>
            </Button>
          )
        }
      />
      <PageSection hasBodyWrapper={false}>
        <Stack hasGutter>
          {error !== null && view === undefined && (
            <StackItem>
              <FailureAlert error={error} onRetry={() => void topology.refetch()} />
            </StackItem>
          )}
          {view === undefined ? (
            error === null && (
              <StackItem>
                <Skeleton height="24rem" screenreaderText={t`Loading the nodes`} />
              </StackItem>
            )
          ) : (
            <>
              <StackItem>
                <Card isCompact>
                  <CardBody>
                    {draft !== null && (
                      <ArrangeTools
                        view={view}
                        draft={draft}
                        onChange={setDraft}
                        onEnd={() => setDraft(null)}
                      />
                    )}
                    <Drawing
                      view={
                        draft === null
                          ? view
                          : { ...view, drawing: { ...draft, picture: view.drawing.picture } }
                      }
                      picture={picture}
                      selected={selected}
                      onSelect={(id) => setSelected(draft !== null || id === selected ? null : id)}
                      onMove={
                        draft === null
                          ? undefined
                          : (id, place) => setDraft({ ...draft, places: { ...draft.places, [id]: place } })
                      }
                    />
                    {chosen !== undefined && <NodeFacts node={chosen} view={view} />}
                  </CardBody>
                </Card>
              </StackItem>
              {view.paths.length > 0 && (
                <StackItem>
                  <PathsCard view={view} />
                </StackItem>
              )}
              {view.passages.length > 0 && (
                <StackItem>
                  <FirewallCard view={view} />
                </StackItem>
              )}
              <StackItem>
                <Card isCompact>
                  <CardTitle component="h2">
                    <Trans>All nodes</Trans>
                  </CardTitle>
                  <CardBody>
                    <NodesTable view={view} />
                  </CardBody>
                </Card>
              </StackItem>
            </>
          )}
        </Stack>
      </PageSection>
    </>
  )
}
