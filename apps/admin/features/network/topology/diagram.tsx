'use client'

import type { DrawingView, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useState } from 'react'
import { useAllowed } from '../../../session/use-session.ts'
import { ArrangeTools } from './arrange-tools.tsx'
import { type Caption, Drawing } from './drawing.tsx'
import { initialPositions } from './layout.ts'
import css from './topology.module.css'

const legend = { open: t`Connected`, closed: t`Link down` }

interface DiagramProps {
  view: TopologyView
  picture: string | null
  captions: ReadonlyMap<string, Caption>
  isStale: boolean
  isWritable: boolean
}

/** The drawing with its legend and its editor. */
export function Diagram({ view, picture, captions, isStale, isWritable }: DiagramProps) {
  const may = useAllowed()
  const [draft, setDraft] = useState<DrawingView | null>(null)
  const { drawing, nodes } = view
  if (draft !== null)
    return (
      <div>
        <ArrangeTools view={view} draft={draft} onChange={setDraft} onEnd={() => setDraft(null)} />
        <Drawing
          view={{ ...view, drawing: { ...draft, picture: drawing.picture } }}
          picture={picture}
          captions={captions}
          onMove={(id, place) => setDraft({ ...draft, places: { ...draft.places, [id]: place } })}
        />
      </div>
    )
  // Stale data would show a disconnected site as connected.
  if (isStale) return null
  const hasFault =
    nodes.some(({ state }) => state !== 'online') || view.paths.some(({ state }) => state === 'closed')
  const isArranged = drawing.picture !== null || Object.keys(drawing.places).length > 0
  return (
    <div>
      <Drawing view={view} picture={picture} captions={captions} />
      <div className={css.legend}>
        {hasFault &&
          Object.entries(legend).map(([state, text]) => (
            <span key={state} aria-hidden="true">
              <svg width={20} height={2} aria-hidden="true">
                <path className={css.link} data-state={state} d="M0 1H20" />
              </svg>
              {text}
            </span>
          ))}
        {isWritable && may('topology.arrange') && (
          <Button
            variant="link"
            size="sm"
            onClick={() => setDraft(isArranged ? drawing : { ...drawing, places: initialPositions(nodes) })}
          >
            {t`Arrange`}
          </Button>
        )}
      </div>
    </div>
  )
}
