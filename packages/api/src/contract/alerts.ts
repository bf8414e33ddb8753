/** The alerts of all nodes of the facility. */
import type { Alert } from './overview.ts'

export interface NodeAlert extends Alert {
  /** Name of the node that the alert is about. */
  node: string
  mutedUntil: number | null
}

export interface AlertList {
  /** Open alerts, the most severe first. */
  alerts: NodeAlert[]
  /** Connected nodes whose alerts are unknown, because they did not answer or run a version before 0.3.0. */
  unknownNodes: string[]
}

export interface AlertsApi {
  list(): Promise<AlertList>
}
