/** Who is there: inputs, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import type { PresenceState } from './frames.ts'
import { queryLimits } from './limits.ts'
import { idSchema } from './names.ts'

export const presenceHere = z
  .object({
    /** Nobody has touched the page for a while. */
    away: z.boolean().default(false),
  })
  .prefault({})
export type PresenceHere = z.infer<typeof presenceHere>

export const presenceStates = z.object({ people: z.array(idSchema).max(queryLimits.lookupPeople) })

export interface PresenceApi {
  of(personId: string): PresenceState['state']
  list(): PresenceState[]
  live(signal: AbortSignal): AsyncIterable<PresenceState[]>
  attend(caller: Caller, value: PresenceHere, signal: AbortSignal): AsyncIterable<'here'>
}
