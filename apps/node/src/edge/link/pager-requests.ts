/** An edge node's requests for its pagers; see services/alarms/pagers/forwarding/DESIGN.md. */
import { clientIdSchema, idSchema } from '@holdfast/api/contract/names'
import * as z from 'zod'
import type { LinkSource } from './paced-link.ts'

export const maxKnownAlarms = 5000

export const pagerRequestSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('subscribe'),
    device: idSchema,
    login: z.object({ user: z.string(), password: z.string() }),
    /** The alarms that the edge node has from the previous link. */
    known: z.array(z.string().max(200)).max(maxKnownAlarms),
  }),
  z.object({ type: z.literal('unsubscribe'), device: idSchema }),
  z.object({ type: z.literal('missed'), device: idSchema, from: z.number() }),
  z.object({
    type: z.literal('answer'),
    device: idSchema,
    answer: z.object({
      channel: idSchema,
      from: idSchema,
      id: clientIdSchema,
      shown: clientIdSchema,
      answer: z
        .union([
          z.enum(['safe', 'help', 'clear', 'handBack', 'shelve']),
          z.templateLiteral(['escalate:', z.int()]),
        ])
        .exactOptional(),
    }),
  }),
])
export type PagerRequest = z.infer<typeof pagerRequestSchema>

export interface PagerLinkOptions {
  edgeId: string
  wake(): void
  isTextUsedUp(): boolean
}

/** The core's end for 1 link. */
export interface PagerLink extends LinkSource {
  /** @throws HoldfastError */
  handle(request: unknown): Promise<unknown>
  /** The numbers of the users with a subscribed pager that is still valid. */
  subscribers(): number[]
  close(): void
}
