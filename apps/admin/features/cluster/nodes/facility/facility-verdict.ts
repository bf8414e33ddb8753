import type { ClusterView } from '@holdfast/api/contract/cluster'
import type { SharedAddressView } from '@holdfast/api/contract/shared-address'
import { textOf } from '@holdfast/api/contract/text-fields'
import { plural, t } from '@lingui/core/macro'
import { formatList } from '../../../../lib/format.ts'
import { paths } from '../../../../lib/paths.ts'
import { renderNodeText } from '../../../../lib/text/node-text.ts'
import { faultsOf, type Verdict, verdictOf } from '../../membership/verdict.ts'
import type { FacilityNode } from './facility-nodes.ts'

export interface FacilityVerdict extends Verdict {
  problems: { subject: string; text: string; path: string }[]
}

const severity = { danger: 0, warning: 1, success: 2 }

/**
 * The most severe finding is the headline, and the core wins a tie. All other findings are listed as problems.
 * It ignores alerts, so it never says "Healthy", which is the verdict of Overview.
 */
export function facilityVerdict(
  cluster: ClusterView,
  nodes: readonly FacilityNode[],
  shared?: Pick<SharedAddressView, 'holders' | 'problems' | 'texts'>,
): FacilityVerdict {
  const isCluster = cluster.mode === 'cluster'
  const [availability, network] = [paths.nodesView('availability'), paths.nodesView('network')]
  const core = isCluster ? verdictOf(cluster, shared) : singleVerdict(cluster)
  const findings = [
    { ...core, path: availability },
    ...linkVerdicts(nodes).map((verdict) => ({ ...verdict, path: network })),
  ]
  const [headline = core, ...others] = findings.toSorted((a, b) => severity[a.look] - severity[b.look])
  return {
    ...headline,
    problems: [
      ...others
        .filter(({ look }) => look !== 'success')
        .map(({ title, text, path }) => ({ subject: title, text, path })),
      ...(isCluster ? cluster.members : []).flatMap((member) =>
        faultsOf(cluster, member).map((text) => ({
          subject: member.name,
          text,
          path: paths.nodes(member.name),
        })),
      ),
      ...(shared ? textOf(shared, 'problems') : []).map((text) => ({
        subject: t`Shared address`,
        text: renderNodeText(text),
        path: availability,
      })),
    ],
  }
}

function singleVerdict(view: ClusterView): Verdict {
  return view.writable
    ? { look: 'success', title: t`Online`, text: t`The core is a single node, without failover.` }
    : { look: 'danger', title: t`Read-only`, text: renderNodeText(textOf(view, 'reason') ?? '') }
}

function linkVerdicts(nodes: readonly FacilityNode[]): Verdict[] {
  const down = nodes.filter(({ edge }) => edge?.state === 'cut').map(({ name }) => name)
  const blocked = nodes.filter((node) => node.blocked.length > 0).map(({ name }) => name)
  const verdicts: Verdict[] = []
  if (down.length > 0)
    verdicts.push({
      look: 'danger',
      title: plural({ count: down.length }, { one: '# link is down', other: '# links are down' }),
      text: t`The core cannot exchange messages or alarms with ${{ names: formatList(down) }}.`,
    })
  if (blocked.length > 0)
    verdicts.push({
      look: 'warning',
      title: t`Blocked network paths`,
      text: t`The last port test failed from ${{ names: formatList(blocked) }}. See “Paths and firewall”.`,
    })
  return verdicts
}
