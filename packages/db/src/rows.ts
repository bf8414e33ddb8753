import type { Tables as Cluster } from '../cluster/rows.generated.ts'
import type { Tables as Node } from '../node/rows.generated.ts'
import type { Tables as Outbox } from '../outbox/rows.generated.ts'

export type ClusterTable = keyof Cluster
/** A row of cluster.db, or some of its columns: `Row<'channel', 'id' | 'head'>`. */
export type Row<T extends ClusterTable, C extends keyof Cluster[T] = keyof Cluster[T]> = Pick<Cluster[T], C>
export type NodeDbRow<T extends keyof Node> = Node[T]
export type OutboxRow<T extends keyof Outbox> = Outbox[T]
