/**
 * The first frame of a courier file, `place`, across releases. A courier has no handshake in which a node that is too old could be
 * refused, so the file may come from any release, and may be imported by any.
 */
import * as z from 'zod'

const frameSchema = z.object({
  place: z.object({ edgeVersion: z.string().optional(), anyKind: z.boolean().optional() }),
})

/** The version of the edge node that wrote the frame. Before 0.4.0 it stated none, and only 0.3.0 wrote `anyKind`. */
export function courierEdgeVersion(frame: unknown): string {
  const { edgeVersion, anyKind } = frameSchema.parse(frame).place
  return edgeVersion ?? (anyKind ? '0.3.0' : '0.2.0')
}

/** Without `anyKind`, a core of 0.3.0 would reply with substitutes for some entries, which the site would keep for good. */
export const placeForAnyCore = <Place extends object>(place: Place): Place & { anyKind: true } => ({
  ...place,
  anyKind: true,
})
