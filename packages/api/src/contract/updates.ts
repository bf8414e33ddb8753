/** Updates of the machine that a node runs on: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import type { ReceivesUploads } from './upload-receiver.ts'

/** Largest bundle: the image of a slot twice over. */
export const maxBundleBytes = 1024 * 1024 * 1024

/** After so long an update of a cluster that waits for a node stops by itself. */
export const rolloutPatienceMinutes = 20

export const updateInstall = z.object({
  /** SHA-256 of the bundle that was checked, so that what is installed is what was shown. */
  id: z.string().regex(/^[0-9a-f]{64}$/),
  /** Also when this bundle was rolled back before. */
  again: z.boolean().default(false),
  /** Also in a cluster of two, where nobody can write while a node restarts. */
  allowPause: z.boolean().default(false),
})
export type UpdateInstall = z.infer<typeof updateInstall>

export interface UpdateEventView {
  phase: 'installed' | 'trial' | 'confirmed' | 'rolled-back' | 'refused' | 'failed'
  from: string
  to: string
  by: string
  /** Why it failed; null: it did not. */
  reason: string | null
  at: number
}

/** An update of every node of a cluster, one after the other. */
export interface RolloutView {
  id: string
  version: string
  by: string
  startedAt: number
  /** `stopping`: the node that was asked comes to its end, then nothing more is asked. */
  state: 'running' | 'stopping' | 'done' | 'stopped'
  /** Why it stopped; null: it did not. */
  reason: string | null
  /** What it waits for before the next node is updated; null: nothing. */
  waits: string | null
  /** In the order in which they are updated. */
  nodes: {
    nodeId: string
    name: string
    state: 'waiting' | 'asked' | 'updated' | 'failed'
    reason: string | null
  }[]
}

export interface UpdateStatusView {
  version: string
  /** How it was installed. `appliance`: image with two slots; `package`: Debian's; `program`: a checkout. */
  kind: 'appliance' | 'package' | 'container' | 'program'
  /** Whether this node's machine installs bundles by itself: the appliance, and a machine with the Debian package. */
  canInstall: boolean
  /** Nodes of the cluster, this one included. */
  nodes: number
  /** The newest update of the cluster; null: there was none. */
  rollout: RolloutView | null
  slot: 'A' | 'B' | null
  /** Whether an update of this machine was asked for, or is being installed. */
  requested: boolean
  /** Newest first. */
  history: UpdateEventView[]
}

export interface UpdateFindingView {
  check: string
  /** `confirm`: installing it needs `allowPause`. */
  level: 'ok' | 'warn' | 'confirm' | 'stop'
  found: string
  mend: string | null
}

export interface UpdateCheckView {
  id: string
  version: string
  date: string
  /** Release notes, Markdown. */
  notes: string
  findings: UpdateFindingView[]
}

export interface UpdatesApi extends ReceivesUploads {
  status(): UpdateStatusView
  /** Checks what was uploaded, and the machine. @returns null while it is not done: ask again */
  check(caller: Caller): Promise<UpdateCheckView | null>
  /** Installs the bundle that was uploaded and checked: on this machine, or in a cluster on all machines, one after the other. */
  install(value: UpdateInstall, caller: Caller): Promise<void>
  /** Stops the update of the cluster after the node that is being updated. */
  stopRollout(caller: Caller): Promise<void>
}
