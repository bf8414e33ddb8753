import { t } from '@lingui/core/macro'
import type { NodeRow } from './node-rows.ts'

export const nodeKinds: Record<NodeRow['kind'], string> = {
  single: t`Single node`,
  member: t`Cluster member`,
  edge: t`Edge node`,
  relay: t`Relay`,
  gateway: t`Gateway`,
}
