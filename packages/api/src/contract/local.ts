/** What programs on the node's own machine may ask without a session: inputs, and the service behind the procedures. */
import * as z from 'zod'
import { limits } from './limits.ts'
import type { Alert } from './overview.ts'

export const localInput = z.object({
  /** What the caller has put into the data folder. */
  proof: z.string().min(1).max(200),
})
export type LocalInput = z.output<typeof localInput>

export const ownerCodeInput = localInput.extend({
  /** Login name; may be left out when there is one owner. */
  name: z.string().min(1).max(limits.nameLength).optional(),
})
export type OwnerCodeInput = z.infer<typeof ownerCodeInput>

export interface CourierImported {
  /** The file now holds what the edge node lacks, and goes back there. */
  isHome: boolean
  /** Entries that the core has decided about, and those of them that it has refused. */
  entries: number
  refused: number
  /** The update that the edge node needs before it gets a reply. */
  tooOld?: string
}

/** Carries in a file what a line to an edge node would; the file is `courier` in the data folder. */
export interface CourierApi {
  /**
   * `withFiles`: queued entries that stay at the site, because a courier carries no files. `tooOld`: the update that the core
   * needs before it gets any entry.
   */
  courierExport(value: LocalInput): Promise<{ entries: number; withFiles?: number; tooOld?: string }>
  courierImport(value: LocalInput): Promise<CourierImported>
}

export interface LocalApi extends CourierApi {
  /** What the node itself says is wrong, the gravest first. */
  alerts(value: LocalInput): Alert[]
  /** A new recovery code for an owner; earlier ones become invalid. */
  ownerCode(value: OwnerCodeInput): Promise<{ owner: string; code: string }>
}
