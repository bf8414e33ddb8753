/** The files through which the daemon, root and keepalived cooperate. All are in /run, so a boot starts without the address. */
import { join } from 'node:path'
import { sharedAddressSchema } from '@holdfast/api/contract/shared-address'
import * as z from 'zod'
import type { AppliancePaths } from '../paths.ts'

export const addressRequestSchema = z.strictObject({
  ...sharedAddressSchema.shape,
  /** This member's cluster address, which selects the interface. */
  own: z.ipv4(),
  peers: z.array(z.ipv4()).max(16),
})
export type AddressRequest = z.infer<typeof addressRequestSchema>

export const addressFiles = ({ sharedAddress: daemon, keepalived: root }: AppliancePaths) => ({
  /** From the daemon: an `AddressRequest`, or `null`. */
  request: join(daemon, 'request.json'),
  /** From the daemon: the amount to add to keepalived's base priority of 1. */
  priority: join(daemon, 'priority'),
  /**
   * From the daemon: 1 puts keepalived into its fault state, in which it gives up the address at once. A priority of -254 does
   * the same, but keepalived 2.2.7 then ignores the next priority.
   */
  withdrawn: join(daemon, 'withdrawn'),
  /** From the daemon: its process ID, and the uptime in centiseconds until which it counts as alive. */
  heartbeat: join(daemon, 'heartbeat'),
  /** From keepalived's check: the uptime of its latest run. */
  checked: join(daemon, 'checked'),
  /** From the daemon: not empty while it needs ARP probes. */
  probing: join(daemon, 'probing'),
  /** From the latest ARP probe: the uptime at its start, and a status, which is 1 if another machine replied. */
  probed: join(root, 'probed'),
  probe: join(root, 'probe.sh'),
  config: join(root, 'keepalived.conf'),
  check: join(root, 'check.sh'),
  /** From root: the reason why it could not apply the request; empty otherwise. */
  problem: join(root, 'problem'),
})
export type AddressFiles = ReturnType<typeof addressFiles>
