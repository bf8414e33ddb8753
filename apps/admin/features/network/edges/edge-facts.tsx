import type { EdgeView } from '@holdfast/api/contract/edges'
import type { TopologyNode } from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Facts } from '../../../components/details/facts.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'

interface EdgeFactsProps {
  edge: EdgeView
  networks: string
  queued: TopologyNode['waiting'] | undefined
}

export function EdgeFacts({ edge, networks, queued }: EdgeFactsProps) {
  const { name, state, since } = edge
  return (
    <Facts
      label={t`Details of ${name}`}
      facts={[
        { term: t`Channels`, value: scopeText(edge) },
        {
          term: state === 'cut' ? t`Link down` : t`Connected`,
          value: since !== null && <RelativeTime at={since} />,
        },
        { term: t`Expires`, value: state === 'invited' && <RelativeTime at={edge.expiresAt} /> },
        { term: t`Core node`, value: edge.node },
        { term: t`Networks`, value: networks },
        { term: t`Queued at the core`, value: queued?.atHome || null },
        { term: t`Queued at the site`, value: queued?.there || null },
      ]}
    />
  )
}

function scopeText({ isRelay, channels, groups }: EdgeView): string {
  if (isRelay) return t`none (relay)`
  if (channels === null && groups === null) return t`all`
  return [...(channels ?? []), ...(groups ?? []).map((name) => t`channels of group ${name}`)].join(', ')
}
