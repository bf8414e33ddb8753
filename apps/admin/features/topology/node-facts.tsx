'use client'

import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Facts } from '../../components/facts.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { useNow } from '../../components/use-now.ts'
import { describeNode } from './node-text.ts'
import css from './topology.module.css'

/** What is known of the node that was chosen in the drawing. */
export function NodeFacts({ node, view }: { node: TopologyNode; view: TopologyView }) {
  const now = useNow()
  const { networks } = view.drawing
  const closed = view.paths.filter(({ from, state }) => from === node.id && state === 'closed')
  const nameOf = (id: string | null) => view.nodes.find((each) => each.id === id)?.name ?? null
  return (
    <section className={css.faults} aria-live="polite">
      <Facts
        label={node.name}
        facts={[
          { term: t`State`, value: describeNode(node, view, now).text },
          { term: t`Since`, value: node.since !== null && <RelativeTime at={node.since} /> },
          { term: t`Address`, value: node.address },
          {
            term: t`Networks`,
            value: node.networks
              .map((each) => (networks[each] ? `${networks[each]} (${each})` : each))
              .join(', '),
          },
          { term: t`Core node`, value: nameOf(node.follows) },
          { term: t`Queued at the core`, value: node.waiting.atHome || null },
          { term: t`Queued at the site`, value: node.waiting.there || null },
          { term: t`Version`, value: node.version },
          {
            term: t`Cannot reach`,
            value: closed
              .map(
                ({ to, number, problem }) =>
                  t`${{ name: nameOf(to) ?? to }}, port ${{ port: number }}: ${{ problem: problem ?? '' }}`,
              )
              .join(' · '),
          },
        ]}
      />
    </section>
  )
}
