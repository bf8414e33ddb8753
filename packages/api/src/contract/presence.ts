/** Who is there: inputs, and the service behind the procedures. */
import * as z from 'zod'
import type { PresenceState } from './frames.ts'
import { queryLimits } from './limits.ts'
import { idSchema } from './names.ts'

export const presenceStates = z.object({ people: z.array(idSchema).max(queryLimits.lookupPeople) })

export interface PresenceApi {
  of(personId: string): PresenceState['state']
  list(): PresenceState[]
}
