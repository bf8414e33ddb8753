'use client'

import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Card, CardBody, CardHeader, CardTitle } from '@patternfly/react-core'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import css from '../cluster.module.css'
import type { FoundNode } from './waiting-nodes.ts'

/** Nodes on the network that could be added. */
export function FoundNodes({ nodes, onAdd }: { nodes: FoundNode[]; onAdd: (node: FoundNode) => void }) {
  return (
    <Card isCompact>
      <CardHeader>
        <CardTitle component="h2">
          {plural(
            { count: nodes.length },
            { one: '# discovered node awaiting set-up', other: '# discovered nodes awaiting set-up' },
          )}
        </CardTitle>
      </CardHeader>
      <CardBody>
        <ul className={css.found} aria-label={t`Nodes awaiting set-up`}>
          {nodes.map((node) => (
            <li key={node.key}>
              <div className={css.grow}>
                <strong dir="auto">{node.name}</strong>
                <div className="hf-subtle hf-code-wrap">
                  {node.addresses.join(' · ')} · {t`port ${{ port: node.port }}`}
                </div>
              </div>
              <span className="hf-subtle">
                <Trans>
                  last seen <RelativeTime at={node.lastSeenAt} />
                </Trans>
              </span>
              <Button
                size="sm"
                variant="secondary"
                aria-label={t`Add ${{ name: node.name }}`}
                onClick={() => onAdd(node)}
              >
                <Trans>Add…</Trans>
              </Button>
            </li>
          ))}
        </ul>
      </CardBody>
    </Card>
  )
}
