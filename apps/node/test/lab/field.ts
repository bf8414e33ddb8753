import type { Lab } from './lab.ts'
import type { LabNode } from './lab-node.ts'

/** Where faults happen. */
export interface Field {
  lab: Lab
  nodes: readonly LabNode[]
  /** The node that leads now; waits until there is one. */
  leader(): Promise<LabNode>
  /** Takes a member that does not run out of the cluster for good. */
  remove(node: LabNode): Promise<void>
  /** Makes a node without data, or one that was removed, a member, and waits until it votes. */
  join(node: LabNode): Promise<void>
  /** Waits until a member votes: while one has lost its log, another loss is for an operator to decide. */
  voting(node: LabNode): Promise<void>
}
