/** An edge node's report on its users. It uses numbers, because the whole list crosses the link after each change. */
import { createHash } from 'node:crypto'
import * as z from 'zod'
import { nodeCall } from '../../../../data/calls/definition.ts'

export const maxUsers = 20_000

const count = z.int().min(0).max(0xffff_ffff)
const reportSchema = z.object({
  leaseHours: count,
  /** User number, whether a password is cached (0 or 1), approved devices, whether a second factor is overdue (0 or 1). */
  users: z.array(z.tuple([count, count, count, count])).max(maxUsers),
})
export type Report = z.infer<typeof reportSchema>

/** The result is null if the report has the `known` digest. */
export const reportCall = nodeCall(
  'offlineSignIn.report',
  z.object({ known: z.string().max(64) }),
  reportSchema.nullable(),
  { feature: 'offlineUserReports' },
)

export const digestOf = ({ leaseHours, users }: Report): string =>
  createHash('sha256')
    .update(JSON.stringify([leaseHours, users]))
    .digest('base64url')
    .slice(0, 16)
